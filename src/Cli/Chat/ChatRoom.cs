using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;

namespace QuilActors.Cli.Chat;

/// <summary>An interactive chat session: sends typed lines and prints incoming ones. It survives a restart of the
/// node.</summary>
sealed class ChatRoom
{
    const int FirstLines = 20;

    internal const string Help = """
          /who                     list the participants and who is online
          /verify [NAME] [NUMBER]  show a safety number, or check their 60 digits
          /add NAME, /remove NAME  change the members of a group
          /heal, /leave            replace the group's keys, or leave the group
          /quit or Ctrl-D          quit
          //TEXT                   send a message that begins with /
        * keys:
          Left, Right              move by a character; with Ctrl, by a word
          Home, End                move to the start or end (also Ctrl-A, Ctrl-E)
          Up, Down                 recall earlier lines
          Ctrl-W, Ctrl-U, Ctrl-K   cut a word, to the start, or to the end
          Ctrl-Y                   paste the last cut
        """;

    readonly CliContext _context;
    readonly Printer _print;
    readonly AdminClient _admin;
    readonly ChatClient _chat;
    readonly Prompt _prompt;
    Route? _route;
    ConversationView _view;
    long _shown;
    bool _isNodeAway, _isWaitTold;

    ChatRoom(CliContext context, Printer print, AdminClient admin, Prompt prompt, ConversationView view, Route? route)
    {
        (_context, _print, _admin, _prompt, _view, _route) = (context, print, admin, prompt, view, route);
        _chat = new ChatClient(admin, $"{view.Id}");
        _shown = Math.Max(0, view.Last - view.Unread - FirstLines);
    }

    public static async Task RunAsync(
        CliContext context, Printer print, AdminClient admin, string with, Route? route, CancellationToken cancel)
    {
        var view = await new ChatClient(admin, with).ShowAsync(cancel);
        using var prompt = new Prompt(context, print.IsTable);
        await new ChatRoom(context, print, admin, prompt, view, route).TalkAsync(cancel);
    }

    async Task TalkAsync(CancellationToken cancel)
    {
        var way = ChatText.Way(_view.IsGroup ? _view.Route : _route ?? _view.Route);
        Note($"{way} with {ChatText.Who(_view)}; /help lists commands");
        if (_view.Trouble is { } trouble)
            Note(trouble);
        var typed = _prompt.Typed.WaitToReadAsync(cancel).AsTask();
        while (true)
        {
            await PollAsync(cancel);
            if (await Task.WhenAny(typed, Task.Delay(ChatClient.PollInterval, cancel)) != typed)
                continue;
            if (!await typed)
                break;
            var line = await _prompt.Typed.ReadAsync(cancel);
            if (line.Trim().ToLowerInvariant() is "/quit" or "/exit" or "/q")
                return;
            await OnTypedAsync(line, cancel);
            typed = _prompt.Typed.WaitToReadAsync(cancel).AsTask();
        }
        await _prompt.Reading;
    }

    async Task OnTypedAsync(string line, CancellationToken cancel)
    {
        try
        {
            if (line is ['/', not '/', ..])
                await OnCommandAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), cancel);
            else if (!string.IsNullOrWhiteSpace(line))
                await _chat.SendAsync(line is ['/', '/', ..] ? line[1..] : line, _route, cancel);
        }
        catch (CliException e) when (_prompt.IsTerminal)
        {
            Note($"failed: {line}\n  {e.Message}{(e.Hint is null || _isNodeAway ? "" : $"; {e.Hint}")}");
        }
    }

    static AdminRoute<ChatRequest, ConversationView>? GroupRoute(string verb, int members) => (verb, members) switch
    {
        ("add", 1) => ChatRoutes.Add,
        ("remove", 1) => ChatRoutes.Remove,
        ("heal", 0) => ChatRoutes.Heal,
        ("leave", 0) => ChatRoutes.Leave,
        _ => null,
    };

    async Task OnCommandAsync(string[] words, CancellationToken cancel)
    {
        var verb = words[0][1..].ToLowerInvariant();
        if (verb == "who")
            Note(ChatText.Who(_view));
        else if (verb == "verify")
            await VerifyAsync(words[1..], cancel);
        else if (GroupRoute(verb, words.Length - 1) is { } route)
            await _chat.OrderAsync(route, new(Members: words[1..]), cancel);
        else
            Note("commands:\n" + Help);
    }

    async Task VerifyAsync(string[] words, CancellationToken cancel)
    {
        var isNamed = words.Length > 0 && !words[0].All(char.IsAsciiDigit);
        var (chat, digits) = isNamed ? (new ChatClient(_admin, words[0]), words[1..]) : (_chat, words);
        var view = await (digits.Length == 0
            ? chat.ShowAsync(cancel)
            : chat.OrderAsync(ChatRoutes.Verify, new(Text: string.Concat(digits)), cancel));
        var others = view.People.Where(static person => person.SafetyNumber is not null).ToList();
        others.ForEach(person => Note(ChatText.SafetyNumber(person)));
        if (others.Find(static person => person.Trust != Trust.Verified) is { } open)
            Note($"ask them to read out their number, then type: /verify {open.Name} NUMBER");
    }

    async Task PollAsync(CancellationToken cancel)
    {
        try
        {
            var view = await _chat.ShowAsync(cancel);
            if (_isNodeAway)
                Note("the node is back");
            _isNodeAway = false;
            if (view.Last > _shown)
                await ShowLinesAsync(view.Last, cancel);
            TellChanges(view);
        }
        catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout && _prompt.IsTerminal)
        {
            if (!_isNodeAway)
                Note("the node does not answer; waiting for it");
            _isNodeAway = true;
        }
    }

    async Task ShowLinesAsync(long last, CancellationToken cancel)
    {
        await foreach (var line in _chat.LinesAsync(_shown, cancel))
        {
            _shown = line.Number;
            if (_print.IsTable)
                _prompt.Print(ChatText.Of(line));
            else
                _print.Line(line, ChatJson.Default.ChatLineView, ChatText.Of);
        }
        _shown = Math.Max(_shown, last);
        await _chat.OrderAsync(ChatRoutes.MarkRead, new(Line: _shown), cancel);
    }

    void TellChanges(ConversationView view)
    {
        foreach (var person in view.People.Where(
            person => _view.People.Any(known => known.Address == person.Address && known.IsHere != person.IsHere)))
            Note($"{Plain.Line(person.Name)} is {ChatText.Presence(person)}");
        if (view.Trouble is { } trouble && trouble != _view.Trouble)
            Note(trouble);
        if (view.Epoch is { } epoch && epoch != _view.Epoch)
            Note($"the group has new keys (epoch {epoch})");
        // --mesh turns the mixnet off only once; the other party may turn it on again.
        if (_route == Route.Mesh && (_view.Route, view.Route) is (Route.Mesh, Route.Mix))
            _route = null;
        if (view.Route != _view.Route && _route is null)
            Note($"messages go {ChatText.Way(view.Route)} now");
        var isWaiting = view.Waiting > 0 && (_isWaitTold || view.People is [{ IsHere: false }]);
        if (isWaiting != _isWaitTold)
            Note(isWaiting ? $"{Plain.Line(view.Name)} gets it when it is back" : "all has arrived");
        (_view, _isWaitTold) = (view, isWaiting);
    }

    void Note(string text)
    {
        if (_print.IsTable)
            _prompt.Print($"* {text}");
        else
            _context.Complain(text);
    }
}
