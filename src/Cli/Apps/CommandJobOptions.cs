using System.CommandLine.Parsing;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What <c>quil app job run</c> takes only with a WASI command.</summary>
sealed class CommandJobOptions
{
    const string Extension = ".wasm";

    /// <summary>A module that is too large is still read, since its size may not be its main problem.</summary>
    const int ReadBytesMax = 2 * TaskLimits.ModuleBytesMax;

    readonly Argument<string[]> _arguments = new("arguments")
    {
        Description = "the command's arguments, after --",
        Arity = ArgumentArity.ZeroOrMore,
    };

    readonly Option<string[]> _with = new("--with")
    {
        Description = "objects that each task sees in /with, as BUCKET[/PREFIX][=/FOLDER]; repeatable",
    };

    readonly Option<double?> _fuel = new("--fuel")
    {
        Description = "about how many instructions a task may run (default: 2e11; at most 2e12)",
    };

    readonly Option<long?> _memory = SizeOption.Create("--memory", "a task's memory (default and at most: 1GiB)");

    readonly Option<TimeSpan?> _time = DurationOption.Create("--time-limit",
        "how long a task may run (default and at most: 15m)", DurationOption.Second, AppLimits.Highest.Time);

    readonly MarketJobOptions _market = new();

    public Symbol[] Symbols => [_arguments, _with, _fuel, _memory, _time, .. _market.Options];

    /// <summary>The name of one of these that the command line has; null if it has none.</summary>
    public string? FindGiven(ParseResult parsed)
        => Array.Find(Symbols, symbol
            => parsed.GetResult(symbol) is { Tokens.Count: > 0 } or OptionResult { Implicit: false })?.Name;

    public async Task<CommandJobRequest> RequestAsync(
        ParseResult parsed, string path, string over, string output, CancellationToken cancel)
    {
        var (name, market) = (Path.GetFileName(path), _market.RequestOf(parsed));
        if (name.EndsWith(Extension, StringComparison.OrdinalIgnoreCase))
            name = name[..^Extension.Length];
        return new(name, await ReadModuleAsync(path, cancel), over, output)
        {
            Arguments = parsed.GetValue(_arguments),
            With = parsed.GetValue(_with),
            Fuel = (long?)parsed.GetValue(_fuel),
            MemoryBytes = parsed.GetValue(_memory),
            Seconds = (int?)parsed.GetValue(_time)?.TotalSeconds,
            Market = market,
        };
    }

    static async Task<byte[]> ReadModuleAsync(string path, CancellationToken cancel)
    {
        if (!File.Exists(path) || new FileInfo(path).Length > ReadBytesMax)
        {
            throw new CliException(ExitCode.Usage, "Usage",
                $"'{path}' is neither an app name nor a file of up to {TaskLimits.ModuleBytesMax >> 20} MiB",
                "name a deployed app, or a .wasm file on this machine");
        }
        var module = await File.ReadAllBytesAsync(path, cancel);
        try
        {
            CommandModule.Check(path, module);
            return module;
        }
        catch (Refusal refusal)
        {
            throw new CliException(ExitCode.Usage, refusal.Code, refusal.Message);
        }
    }
}
