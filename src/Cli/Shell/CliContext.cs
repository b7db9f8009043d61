using System.Text;
using QuilActors.Hocon;
using QuilActors.Host.Hosts;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;
using Spectre.Console;

namespace QuilActors.Cli.Shell;

/// <summary>A command's environment: global options, standard streams, the home folder and admin clients. Tests create
/// one with string writers.</summary>
sealed class CliContext(TextWriter output, TextWriter error, Func<string, string?> environment)
{
    /// <summary>The variable that holds the access key (ID:SECRET) for graph queries and updates.</summary>
    public const string KeyVariable = "QUIL_ACCESS_KEY";

    public const string TokenVariable = "QUIL_TOKEN", ContextVariable = "QUIL_CONTEXT";

    /// <summary>With the value 1, credentials may go over plain HTTP beyond loopback.</summary>
    public const string AllowHttpVariable = "QUIL_ALLOW_HTTP";

    /// <summary>What editors and shells put around a secret in a file.</summary>
    static readonly char[] Padding = [' ', '\t', '\r', '\n', '\ufeff'];

    string? _tokenWarning;

    public GlobalOptions Options { get; } = new();

    /// <summary>See <see cref="StopSignals.Extend"/>.</summary>
    public Action? ExtendStop { get; set; }

    /// <summary>Standard input as UTF-8, or as its byte order mark says.</summary>
    public TextReader Input { get => field ??= new StreamReader(Console.OpenStandardInput()); init; }

    /// <summary>A person at a terminal sees questions and can answer them.</summary>
    public bool IsInteractive { get; init; } = ReferenceEquals(error, Console.Error)
        && !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;

    /// <summary>False for commands that share a process, which must leave its static state alone.</summary>
    public bool OwnsProcess { get; private init; }

    /// <summary>Elsewhere, the program is a client of servers.</summary>
    public bool IsOnLinux { get; init; } = OperatingSystem.IsLinux();

    /// <summary>The current width of the terminal; null if standard output is not a terminal.</summary>
    public int? TerminalWidth
    {
        get => field ?? (ReferenceEquals(Output, Console.Out) && !Console.IsOutputRedirected ? ConsoleWidth : null);
        init;
    }

    // A pseudo-terminal whose size was never set reports 0.
    static int ConsoleWidth => Console.WindowWidth is > 0 and var width ? width : 80;

    /// <summary>Standard output: data.</summary>
    public TextWriter Output { get; } = output;

    /// <summary>Standard error: messages and progress.</summary>
    public TextWriter Error { get; } = error;

    public Func<string, string?> Environment { get; } = environment;

    /// <summary>Whether a member runs this command as a build.</summary>
    public bool IsInBuild => Environment(GeneratedVariables.Seed) is not null;

    /// <summary>How messages name the flags of a deploy.</summary>
    public FlagAdvice Advice => FlagAdvice.Parse(Environment(FlagAdvice.Variable));

    /// <summary>The program as the user typed it, such as <c>./quil</c> in a checkout or an unpacked archive.</summary>
    public string Launcher => Environment("QUIL_LAUNCHER") is { Length: > 0 } script ? script
        // Shells set this to the command's path, which is absolute if they found it on the PATH.
        : Environment("_") is { } typed && Path.GetFileName(typed) == "quil" && !Path.IsPathRooted(typed) ? typed
        : "quil";

    /// <summary>$QUIL_HOME; else the home of a server or host, for a user who may read it; else ~/.quil.</summary>
    public string Home => Environment("QUIL_HOME") is null or ""
        && (ServerHome.Is(ServerHome.Folder) || HostHome.Is(ServerHome.Folder)) ? ServerHome.Folder : UserHome;

    string UserHome => Folder(Environment("QUIL_HOME") is { Length: > 0 } home
        ? home
        : Path.Combine(System.Environment.GetFolderPath(System.Environment.SpecialFolder.UserProfile), ".quil"));

    /// <summary>Logins belong to the user, also on a server.</summary>
    public string ContextsHomeOf(ParseResult parsed)
        => parsed.GetValue(Options.Home) is { Length: > 0 } home ? Folder(home) : UserHome;

    /// <summary>The home folder that this command line selects.</summary>
    public string HomeOf(ParseResult parsed)
        => parsed.GetValue(Options.Home) is { Length: > 0 } home ? Folder(home) : Home;

    /// <summary>What a suggested command must end with to reach a home; empty for the default one.</summary>
    public string HomeOption(string home) => home == Home ? "" : $" --home {ShellWord.Quote(home)}";

    // Shells do not expand the tilde in --home=~/x, and service managers do not expand it in variables.
    static string Folder(string path) => Path.GetFullPath(HomePath.Expand(path, Directory.GetCurrentDirectory()));

    public static CliContext ForConsole()
    {
        // The default code page of Windows would turn most of users' text into question marks.
        if (OperatingSystem.IsWindows())
        {
            // Unlike UTF-8, this leaves the terminal's code page as it is.
            Console.OutputEncoding = Encoding.Unicode;
            if (Console.IsOutputRedirected)
                Console.SetOut(Utf8(Console.OpenStandardOutput()));
            if (Console.IsErrorRedirected)
                Console.SetError(Utf8(Console.OpenStandardError()));
        }
        return new(Console.Out, Console.Error, System.Environment.GetEnvironmentVariable) { OwnsProcess = true };

        static StreamWriter Utf8(Stream stream) => new(stream) { AutoFlush = true };
    }

    public Printer Printer(ParseResult parsed) => new(this, parsed.GetValue(Options.Output), Colors(parsed));

    /// <summary>A console for tables and live lines on <paramref name="writer"/>.</summary>
    public static IAnsiConsole TerminalOn(TextWriter writer, bool colors)
    {
        var styled = colors && ReferenceEquals(writer, Console.Out) && !Console.IsOutputRedirected;
        return AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = styled ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = styled ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
        });
    }

    public bool Colors(ParseResult parsed)
        => !parsed.GetValue(Options.NoColor) && Environment("NO_COLOR") is null or "";

    public TimeSpan TimeoutOf(ParseResult parsed) => TimeSpan.FromSeconds(parsed.GetValue(Options.Timeout));

    /// <summary>The context that overrides the current one; null if there is none.</summary>
    public string? NamedContext(ParseResult parsed)
        => parsed.GetValue(Options.Context) ?? (Environment(ContextVariable) is { Length: > 0 } name ? name : null);

    /// <summary>The stored context that the command goes to; null for a node in the home, and with --endpoint.
    /// </summary>
    public RemoteContext? RemoteOf(ParseResult parsed)
    {
        var name = NamedContext(parsed);
        var hasEndpoint = parsed.GetValue(Options.Endpoint) is { Length: > 0 };
        if (name == ContextFile.Local || (hasEndpoint && parsed.GetValue(Options.Context) is null))
            return null;
        var file = ContextFile.Read(ContextsHomeOf(parsed));
        var remote = file.Require(name ?? file.Current);
        return remote is null || (!hasEndpoint && parsed.GetValue(Options.Node) is null) ? remote
            : throw new CliException(ExitCode.Usage, "Usage",
                $"the context '{remote.Name}' names its node, so --node and --endpoint cannot choose another",
                $"run `quil login` with the other node's URL; for a local node, add --context {ContextFile.Local}");
    }

    /// <summary>Whether the command goes to an address, so that the nodes in the home do not concern it.</summary>
    public bool IsRemote(ParseResult parsed)
        => parsed.GetValue(Options.Endpoint) is { Length: > 0 } || RemoteOf(parsed) is not null;

    public AdminClient Admin(ParseResult parsed)
    {
        var client = Connect(parsed);
        client.GraphKey = Environment(KeyVariable)?.Trim(Padding) is { Length: > 0 } key ? key : null;
        client.OnTokenWarning = WarnOfToken;
        return client;
    }

    /// <summary>Prints it once, however many requests a command makes.</summary>
    public void WarnOfToken(string warning)
    {
        if (Interlocked.Exchange(ref _tokenWarning, warning) is null)
            Complain($"warning: {warning}");
    }

    /// <summary>The token in a text; null if the text is blank.</summary>
    public static string? TokenIn(string? text, string source) => text?.Trim(Padding) is not [_, ..] token ? null
        : !token.AsSpan().ContainsAnyExceptInRange('!', '~') ? token : throw NoToken(source);

    public static CliException NoToken(string source) => new(ExitCode.Usage, "Usage", $"{source} is not a token",
        "create one on a member with `quil admin-token create NAME --scope all`");

    /// <exception cref="CliException">Others could read the requests to this URL.</exception>
    public void RequireEncrypted(Uri url)
    {
        if (!IsExposed(url))
            return;
        throw new CliException(ExitCode.Usage, "Usage", "over http://, the token would travel unencrypted",
            $"use https:// and the port of quil.admin.tls-listen; within a VPN, you may set {AllowHttpVariable}=1");
    }

    /// <summary>The node that --node names; by default the home's only member, its only holder, or the first.</summary>
    public string NodeOf(ParseResult parsed)
    {
        if (parsed.GetValue(Options.Node) is { } named)
            return named;
        var home = HomeOf(parsed);
        var members = HomeKeys.Widest(home).Nodes.Where(static node => Directory.Exists(node.Folder)).ToList();
        if (members.Count > 0 || !Directory.Exists(home))
            return members is [var member] ? member.Name : "n1";
        var holders = new DirectoryInfo(home).EnumerateDirectories("*", new EnumerationOptions())
            .Where(static folder => File.Exists(Path.Combine(folder.FullName, "node.conf"))).ToList();
        return holders is [var holder] ? holder.Name : Directory.Exists(Path.Combine(home, "h1")) ? "h1" : "n1";
    }

    bool IsExposed(Uri url)
        => url.Scheme == Uri.UriSchemeHttp && !url.IsLoopback && Environment(AllowHttpVariable) != "1";

    AdminClient Connect(ParseResult parsed)
    {
        var timeout = TimeoutOf(parsed);
        if (RemoteOf(parsed) is { } remote)
            return AdminClient.ForUrl(remote.Url, remote.Token, remote.Roots, timeout);
        if (parsed.GetValue(Options.Endpoint) is { Length: > 0 } endpoint)
        {
            if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.IsFile)
                return AdminClient.ForEndpoint(endpoint, null, timeout);
            var token = TokenIn(Environment(TokenVariable), TokenVariable);
            // Without credentials, the endpoint may be a proxy that adds them.
            if (token is not null || Environment(KeyVariable) is [_, ..])
                RequireEncrypted(url);
            else if (IsExposed(url))
                Complain($"quil: requests to {url.Host} are not encrypted; use https://");
            return AdminClient.ForEndpoint(endpoint, token, timeout);
        }
        var home = HomeOf(parsed);
        var own = Path.Combine(home, "quil.sock");
        var isOwn = parsed.GetValue(Options.Node) is null && File.Exists(own);
        return AdminClient.ForSocket(isOwn ? own : Path.Combine(home, NodeOf(parsed), "quil.sock"), timeout);
    }

    /// <summary>The chosen node, or all of a local network when none is chosen.</summary>
    public IReadOnlyList<AdminClient> Admins(ParseResult parsed)
    {
        var home = HomeOf(parsed);
        var isChosen = IsRemote(parsed) || parsed.GetValue(Options.Node) is not null
            || File.Exists(Path.Combine(home, "quil.sock"));
        return !isChosen && DevnetFile.Read(home) is { } layout
            && layout.Nodes.Count(static node => Directory.Exists(node.Folder)) != 1
            ? [.. layout.Nodes.Select(node => AdminClient.ForSocket(node.AdminSocket, TimeoutOf(parsed)))]
            : [Admin(parsed)];
    }

    /// <summary>The settings that `quil up` wrote for the chosen node; null where there are none.</summary>
    public string? SettingsFile(ParseResult parsed)
    {
        var own = Path.Combine(HomeOf(parsed), NodeOf(parsed), "node.conf");
        return File.Exists(own) ? own : null;
    }

    /// <summary>All of <see cref="Input"/>.</summary>
    /// <exception cref="CliException">It is too long.</exception>
    public async Task<string> ReadInputAsync(int charsMax, CancellationToken cancel)
    {
        var text = new char[charsMax + 1];
        // A read of the console ignores cancellation.
        var length = await Input.ReadBlockAsync(text.AsMemory(), cancel).AsTask().WaitAsync(cancel);
        return length <= charsMax ? new string(text, 0, length)
            : throw new CliException(ExitCode.Usage, "TooLarge", $"standard input has more than {charsMax} characters");
    }

    public void Say(ParseResult parsed, string message)
    {
        if (!parsed.GetValue(Options.Quiet))
            Error.WriteLine(Plain.Lines(message));
    }

    /// <summary>One line of data, or several.</summary>
    public void Print(string line) => Output.WriteLine(Plain.Lines(line));

    /// <summary>Prints a sentence, wrapped at spaces on a terminal.</summary>
    public void PrintWrapped(string text)
        => Print(TerminalWidth is { } width ? string.Join('\n', TerminalText.Wrap(Plain.Line(text), width)) : text);

    /// <summary>Writes an error or a hint to standard error, even with --quiet.</summary>
    public void Complain(string line) => Error.WriteLine(Plain.Lines(line));

    /// <summary>Asks a question whose default answer is no.</summary>
    public async Task<bool> AgreesAsync(string question, CancellationToken cancel)
    {
        await Error.WriteAsync($"{question} [y/N] ", cancel);
        // A read of the console cannot be cancelled.
        return (await Task.Run(Input.ReadLine, cancel).WaitAsync(cancel))?.Trim().ToLowerInvariant() is "y" or "yes";
    }
}
