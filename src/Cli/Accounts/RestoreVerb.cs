using System.Text.Json.Serialization;
using QuilActors.Host.Accounts;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Accounts;

/// <summary><c>quil account restore</c>: creates a home from a recovery phrase and the account's holders.</summary>
static class RestoreVerb
{
    public const string Held = "its apps and backups wait for `quil backup resume`, since the original may still run";

    const string AddressHint = "use --holder /ip4/HOST/tcp/PORT/p2p/ID, which a holder prints when it starts";

    public static Command Build(CliContext context)
    {
        var holders = new Option<string[]>("--holder")
        { Description = "the address of any holder; repeat it for holders that have moved", HelpName = "address" };
        var market = new Option<string>("--market")
        { Description = "find the holders by their deals on this market; a path or URL", HelpName = "market.json" };
        var file = PhraseInput.FileOption();
        var dryRun = new Option<bool>("--dry-run")
        { Description = "only check that the account can be restored; changes nothing" };
        var force = new Option<bool>("--force")
        { Description = "restore although too many holders or pieces are missing" };
        var point = new Option<ulong?>("--point")
        { Description = "restore this recovery point instead of the newest", HelpName = "number" };
        var list = new Option<bool>("--list") { Description = "only list the kept recovery points; changes nothing" };
        var verb = Verb.Plain("restore", "Restore the account into a new --home, superseding its old members",
            async (parsed, cancel) =>
        {
            PhraseInput.RequireNoArguments(parsed, "name a holder with --holder");
            var joined = parsed.GetValue(market) is { } path ? await MarketSource.ReadAsync(path, cancel) : null;
            var addresses = AddressesOf(parsed.GetValue(holders) ?? [], areOptional: joined is not null);
            if (parsed.GetValue(list) && parsed.GetValue(point) is not null)
                throw new CliException(ExitCode.Usage, "Usage", "--list takes no --point", "test one with --dry-run");
            var home = parsed.GetValue(dryRun) || parsed.GetValue(list) ? null : context.HomeOf(parsed);
            if (home is not null)
            {
                RestoredHome.RequireUnused(home);
                context.Say(parsed, "A restore supersedes the account's old members. To only test it, use --dry-run.");
            }
            var key = await PhraseInput.ReadKeyAsync(context, parsed.GetValue(file), cancel);
            var request = new RestoreRequest(key, addresses)
            { Force = parsed.GetValue(force), Market = joined, Point = parsed.GetValue(point) };
            var line = new ProgressLine(context, parsed);
            try
            {
                return parsed.GetValue(list)
                    ? List(context.Printer(parsed),
                        await RunAsync(request, line, one => RestoreRunner.ListAsync(one, cancel)))
                    : Report(context, parsed, home,
                        await RunAsync(request, line, one => RestoreRunner.RunAsync(one, home, cancel)));
            }
            catch (RecoveryException e) when (e.HasNoDeals && !parsed.GetValue(list) && request.Point is null)
            {
                var source = MarketSource.Resolve(parsed.GetValue(market)!);
                return await MoneyVerbs.RestoreAccountAsync(context, parsed, key, (joined!, source), home, cancel);
            }
            catch (RecoveryException e)
            {
                throw ErrorOf(joined is null ? e : new RecoveryException(
                    e.Fault, e.Message, $"{e.Hint}; `quil wallet restore --market FILE` restores only the money"));
            }
        }, holders, market, file, point, list, dryRun, force);
        // The usual error would repeat the words.
        verb.TreatUnmatchedTokensAsErrors = false;
        return verb;
    }

    public static (string, string)[] Describe(Printer printer, RecoveryPointView? point)
        => point is null ? [("recovery point", "none")] :
        [
            ("recovery point", $"{point.Number}, made {printer.Time(point.Time)}"),
            ("contents", ContentsOf(point)),
        ];

    public static string ContentsOf(RecoveryPointView point)
        => $"{Units.Count(point.Objects, "object")}, {Units.Count(point.Statements, "statement")}, "
            + $"{Units.Count(point.Rows, "service row")} ({Units.Bytes(point.Bytes)} of metadata)";

    public static CliException ErrorOf(RecoveryException failure) => new(failure.Fault switch
    {
        RecoveryFault.NotFound => ExitCode.NotFound,
        RecoveryFault.Conflict => ExitCode.Conflict,
        RecoveryFault.Damaged => ExitCode.Integrity,
        _ => ExitCode.Unavailable,
    }, $"{failure.Fault}", failure.Message, failure.Hint);

    static HolderRecord[] AddressesOf(string[] texts, bool areOptional) => texts.Length == 0 && !areOptional
        ? throw new CliException(
            ExitCode.Usage, "Usage", "a restore needs the address of one holder, or --market", AddressHint)
        : [.. texts.Select(static text => RestoreRequest.HolderAt(text)
            ?? throw new CliException(ExitCode.Usage, "Usage", $"'{text}' is not a holder's address", AddressHint))];

    static int List(Printer printer, IReadOnlyList<RecoveryPointView> points)
    {
        printer.List(points, RestoreJson.Default.RecoveryPointView,
            new("POINT", point => $"{point.Number}", Right: true),
            new("MADE", point => printer.Time(point.Time)),
            new("OBJECTS", point => $"{point.Objects}", Right: true),
            new("LEFT OUT", point => $"{point.OmittedObjects}", Right: true),
            new("STATEMENTS", point => $"{point.Statements}", Right: true),
            new("SERVICE ROWS", point => $"{point.Rows}", Right: true));
        return ExitCode.Ok;
    }

    static async Task<T> RunAsync<T>(RestoreRequest request, ProgressLine line, Func<RestoreRequest, Task<T>> run)
    {
        try
        {
            return await run(request with
            {
                Progress = (done, total) => line.Show(
                    () => $"{ProgressLine.Bar(done, total)} {Units.Bytes(done)} of {Units.Bytes(total)} of metadata"),
            });
        }
        finally
        {
            line.Clear();
        }
    }

    static int Report(CliContext context, ParseResult parsed, string? home, RestoreReport report)
    {
        var printer = context.Printer(parsed);
        printer.One(report, RestoreJson.Default.RestoreReport,
        [
            ("account", report.Account), ("epoch", $"{report.Epoch}"), .. Describe(printer, report.RecoveryPoint),
            .. report.KeptPoints.Where(point => point.Number != report.RecoveryPoint.Number)
                .Select(point => ("also kept", $"{point.Number}, made {printer.Time(point.Time)}")),
            ("stripes", $"{report.Stripes}, of which {report.DegradedStripes} lack pieces"),
            .. report.MissingHolders.Select(static name => ("no answer from", name)),
            .. report.Omitted.Select(static name => ("left out", name)),
        ]);
        context.Say(parsed, home is null ? "the recovery point can be read; nothing was changed"
            : $"restored; start it with: quil up --home {ShellWord.Quote(home)}\n{Held}");
        return report is { RecoveryPoint.OmittedObjects: 0, UnreadableStripes: 0 } ? ExitCode.Ok
            : throw new CliException(ExitCode.Integrity, "Incomplete",
                $"the account is usable, with {Units.Count(report.RecoveryPoint.OmittedObjects, "object")} left out "
                + $"or at an earlier version, and {Units.Count(report.UnreadableStripes, "unreadable stripe")}",
                "once it runs, `quil storage check` names the objects that cannot be read");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(RestoreReport))]
[JsonSerializable(typeof(MoneyReport))]
sealed partial class RestoreJson : JsonSerializerContext;
