using QuilActors.Cli.Chat;
using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Cli.Private;

/// <summary>The verbs of <c>quil private</c> that send and read a chat's messages.</summary>
sealed class MessageVerbs(CliContext context, PrivateVerbs verbs)
{
    const int FirstLines = 20;

    const string Help = "* /who lists the members, /quit or Ctrl-D quits, and //TEXT sends text that begins with /";

    public Command[] Build() => [Send(), Read(), Talk()];

    static string TextOf(PrivateMessage message) => ChatText.Of(message.Time.UtcDateTime,
        message.IsNotice ? null : SpaceNames.Show(message.From),
        message.Text ?? $"({Units.Count(message.Bytes.Length, "byte")}; -o json shows them)");

    static string NamesOf(SpaceInfo info)
        => Plain.Line($"* {string.Join(", ", info.Members.Select(static one => SpaceNames.Show(one.Name)))}");

    /// <summary>The position of the last so many lines.</summary>
    static async Task<long> StartOfAsync(PrivateChat chat, int last, CancellationToken cancel) => last == 0
        ? chat.Space.Progress.Next
        : await chat.CachedAsync(0, cancel).Select(static one => one.Position).TakeLast(last)
            .FirstOrDefaultAsync(cancel);

    Command Send()
    {
        var words = new MessageArgument();
        return verbs.OnSpace<PrivateChat>("send", "Send one message", async (call, chat) =>
        {
            var text = string.Join(' ', call.Parsed.GetValue(words)!);
            if (text == "-")
                text = (await context.ReadInputAsync(SpaceLimits.MessageBytesMax + 2, call.Cancel)).TrimEnd('\r', '\n');
            if (string.IsNullOrWhiteSpace(text))
                throw new CliException(ExitCode.Usage, "Usage", "the message is empty");
            var position = await chat.SendAsync(text, call.Cancel);
            verbs.Done(call, "sent", new() { ["position"] = position });
        }, words);
    }

    Command Read()
    {
        var last = NumberOption.Of("--last", "how many of the newest lines to show", 0, int.MaxValue, 1_000, "-n");
        var follow = new Option<bool>("--follow", "-f") { Description = "keep printing new messages" };
        return verbs.OnCopy<PrivateChat>("read", "Print messages, and changes of members", async (call, chat) =>
        {
            var (follows, next) = (call.Parsed.GetValue(follow), 0L);
            await PrivateVerbs.AfterSyncAsync(chat, async () =>
            {
                next = await StartOfAsync(chat, call.Parsed.GetValue(last), call.Cancel);
                var messages = chat.CachedAsync(next, call.Cancel);
                if (!follows && !call.Print.IsTable)
                {
                    await call.Print.Stream(
                        messages.Select(static one => one.ToJson()), PrivateJson.Default.JsonObject, static _ => "");
                    return;
                }
                await foreach (var message in messages)
                    next = Show(call, message, context.Print);
            }, call.Cancel);
            if (!follows)
                return;
            await foreach (var message in chat.FollowAllAsync(next, call.Cancel))
                Show(call, message, context.Print);
        }, last, follow);
    }

    Command Talk() => verbs.OnSpace<PrivateChat>("chat", "Type and read messages", async (call, chat) =>
    {
        await chat.SyncAsync(call.Cancel);
        var start = await StartOfAsync(chat, FirstLines, call.Cancel);
        using var prompt = new Prompt(context, call.Print.IsTable);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancel);
        if (prompt.IsTerminal)
            prompt.Print(Help);
        Task[] tasks = [FollowAsync(), TypeAsync(chat, prompt, stop.Token)];
        var first = await Task.WhenAny(tasks);
        await stop.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;

        async Task FollowAsync()
        {
            await foreach (var message in chat.FollowAllAsync(start, stop.Token))
                Show(call, message, prompt.Print);
        }
    });

    async Task TypeAsync(PrivateChat chat, Prompt prompt, CancellationToken cancel)
    {
        Action<string> note = prompt.IsTerminal ? prompt.Print : context.Complain;
        await foreach (var line in prompt.Typed.ReadAllAsync(cancel))
        {
            try
            {
                var command = line is ['/', not '/', ..] ? line.Trim().ToLowerInvariant() : null;
                if (command is "/quit" or "/exit" or "/q")
                    return;
                if (command == "/who")
                    note(NamesOf(await chat.WhoAsync(cancel)));
                else if (command is not null)
                    note(Help);
                else if (!string.IsNullOrWhiteSpace(line))
                    await chat.SendAsync(line is ['/', '/', ..] ? line[1..] : line, cancel);
            }
            catch (PrivateException e) when (prompt.IsTerminal)
            {
                note($"* {(e.Error == PrivateError.OutcomeUnknown ? "not confirmed" : "failed")}: {line}\n"
                    + $"  {Plain.Line(e.Message)}{(e.Hint is null ? "" : $"; {e.Hint}")}");
            }
        }
        await prompt.Reading;
    }

    /// <returns>The position after the message.</returns>
    static long Show(PrivateCall call, PrivateMessage message, Action<string> print)
    {
        if (call.Print.IsTable)
            print(TextOf(message));
        else
            call.Print.Line(message.ToJson(), PrivateJson.Default.JsonObject, static _ => "");
        return message.Position + 1;
    }
}
