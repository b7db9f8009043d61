using System.Text;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app run</c>: connects the standard streams to a command in a new sandbox, and ends with its exit
/// code. <c>quil app stop</c> ends such a command from elsewhere.</summary>
sealed class RunVerb(CliContext context, AdminClient admin, string app)
{
    /// <summary>What a shell reports for a program that SIGPIPE has ended.</summary>
    const int BrokenPipe = 141;

    readonly bool _isConsole = ReferenceEquals(context.Output, Console.Out);

    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var command = new Argument<string[]>("command")
        {
            Description = "after --: a program with its arguments, one shell line, or a task of the Procfile; "
                + "with --tty, by default a shell",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var exclusive = new Option<bool>("--exclusive") { Description = "stop the app, to lock its database" };
        var service = ServiceVerbs.Option("run it inside this service of a stack; by default its web service");
        // No short forms, which would take the -u or -t of a command that does not follow --.
        var user = new Option<string?>("--user")
        { Description = "in a container: run it as this user", HelpName = "user[:group]" };
        var terminal = new Option<bool>("--tty") { Description = "give it a terminal" };
        var detach = new Option<bool>("--detach") { Description = "return once it has started, and log its output" };
        var limit = DurationOption.Create("--time-limit", "stop a detached command after this time; by default 1d",
            DurationOption.Second, ScheduledCommand.TimeoutMax);
        return Verb.Plain("run", "Run a command with a process app's files and settings", async (parsed, cancel) =>
        {
            var (hasTerminal, detaches) = (parsed.GetValue(terminal), parsed.GetValue(detach));
            if (detaches ? hasTerminal : parsed.GetValue(limit) is not null)
            {
                throw new CliException(ExitCode.Usage, "Usage",
                    detaches ? "a detached command has no terminal" : "--time-limit needs --detach");
            }
            var words = WordsOf(parsed.GetValue(command) ?? [], hasTerminal);
            using var admin = context.Admin(parsed);
            AppRunRequest request = new(words, parsed.GetValue(exclusive), HasInput: true, parsed.GetValue(service))
            {
                User = parsed.GetValue(user),
            };
            var verb = new RunVerb(context, admin, parsed.GetValue(app)!);
            return await (detaches ? verb.DetachAsync(parsed, request, parsed.GetValue(limit), cancel)
                : verb.RunAsync(hasTerminal ? WithTerminal(request) : request, cancel));
        }, app, command, exclusive, service, user, terminal, detach, limit);
    }

    public static Command Stop(CliContext context)
    {
        var app = new AppArgument();
        var instance = new Argument<string>("instance") { Description = "as `quil app ps` names it, such as run.1" };
        return Verb.Ask(context, "stop", "Stop a one-off, detached or scheduled command",
            async (parsed, admin, print, cancel) =>
            {
                var stopping = await admin.CallAsync(app.Route(parsed, AppProcessRoutes.Stop)
                    .With(AppProcessRoutes.Instance, parsed.GetValue(instance)), cancel);
                print.One(stopping, AppViewJson.Default.AppCommandView, ("stopping", stopping.Instance));
            }, app, instance);
    }

    static string[] WordsOf(string[] given, bool hasTerminal) => given switch
    {
        [] when hasTerminal => AppProcess.Shell("command -v bash >/dev/null && exec bash; exec sh"),
        [] or ["" or ['-', ..], ..] => throw new CliException(ExitCode.Usage, "Usage",
            given is [] ? "the command is missing" : $"'{given[0]}' is neither an option nor a program",
            "write the command after --, as in `quil app run shop -- ls -l`; --tty alone opens a shell"),
        // A plain word needs no shell, which an image may lack.
        [var line] when ShellWord.Quote(line) != line => AppProcess.Shell(line),
        _ => given,
    };

    public static AppRunRequest WithTerminal(AppRunRequest request)
        => Keyboard.Window is var (columns, rows) ? request with { Columns = columns, Rows = rows }
            : request with { Columns = 80, Rows = 24 };

    async Task<int> DetachAsync(ParseResult parsed, AppRunRequest request, TimeSpan? limit, CancellationToken cancel)
    {
        var started = await admin.CallAsync(AppProcessRoutes.Detach.With(AppRoutes.App, app),
            new(request.Command, request.IsExclusive, request.Service, request.User, (long?)limit?.TotalSeconds),
            cancel);
        var advice = $"`quil app logs {app} --service run` has its output";
        if (started is { ExitCode: > 0 } or { Error: not null })
        {
            throw new CliException(Math.Max(started.ExitCode ?? 0, ExitCode.Failed), "RunFailed",
                started.Error ?? $"the command exited with code {started.ExitCode}", advice);
        }
        context.Printer(parsed).One(started, AppViewJson.Default.AppCommandView, ("started", started.Instance));
        context.Say(parsed, started.ExitCode is null
            ? $"{advice} and its outcome, and `quil app stop {app} {started.Instance}` ends it" : advice);
        return ExitCode.Ok;
    }

    public async Task<int> RunAsync(AppRunRequest request, CancellationToken cancel)
    {
        using var body = JsonContent.Create(request, AppViewJson.Default.AppRunRequest);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await using var stdout = _isConsole ? StandardOutput.Open() : null;
        await using var stderr = _isConsole ? Console.OpenStandardError() : null;
        var input = Task.CompletedTask;
        using var keys = _isConsole && request.Columns is not null ? new Keyboard() : null;
        try
        {
            await foreach (var item in admin.LinesAsync(AppProcessRoutes.Run.With(AppRoutes.App, app), body, cancel))
            {
                if (item.Run is { } id && request.HasInput)
                    input = SendInputAsync(id, keys is null ? Console.OpenStandardInput : keys.Open, ended.Token);
                Write(item.Stdout, stdout, context.Output);
                Write(item.Stderr, stderr, context.Error);
                if (item.Error is { } error)
                    throw new CliException(Math.Max(item.ExitCode ?? 0, ExitCode.Failed), "RunFailed", error);
                if (item.ExitCode is { } exit)
                    return exit;
            }
            throw new CliException(ExitCode.Unavailable, "Broken", "the node stopped before the command ended");
        }
        catch (IOException fault) when (StandardOutput.IsBrokenPipe(fault))
        {
            return BrokenPipe;
        }
        finally
        {
            await ended.CancelAsync();
            // The command need not have read its input.
            await input.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task SendInputAsync(string id, Func<Stream> open, CancellationToken cancel)
    {
        using HttpContent input = _isConsole ? new PushContent(open)
            : new StringContent(await context.Input.ReadToEndAsync(cancel));
        await admin.DoAsync(
            AppProcessRoutes.SendInput.With(AppRoutes.App, app).With(AppProcessRoutes.RunId, id), input, cancel);
    }

    /// <summary>The console gets the bytes unchanged, since the output may be a file.</summary>
    static void Write(byte[]? bytes, Stream? console, TextWriter writer)
    {
        if (console is not null)
            console.Write(bytes);
        else
            writer.Write(Encoding.UTF8.GetString(bytes ?? []));
    }
}
