using System.Text;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Token;

/// <summary><c>quil import-genesis</c>: validates and totals a file of pre-genesis balances, or describes the mainnet's
/// genesis frame.</summary>
static class ImportGenesisCommand
{
    const string Hint = "name a file of balances, as [{\"peerId\": \"Qm..\", \"reward\": \"123\"}]";

    /// <summary>Enough for several hundred thousand balances; the published files have about a thousand.</summary>
    const int BytesMax = 64 << 20;

    public static Command Build(CliContext context)
    {
        var file = new Argument<string>("file") { Description = "JSON file of peer balances, or the mainnet genesis" };
        return Verb.Plain("import-genesis", "Check and total pre-genesis balances", async (parsed, cancel) =>
        {
            var path = NamedFile.Require(parsed.GetValue(file)!, Hint);
            var json = Encoding.UTF8.GetBytes(TextFile.Read(await NamedFile.ReadAsync(path, BytesMax, cancel)));
            if (MainnetGenesis.TryRead(json) is { } genesis)
            {
                context.Printer(parsed).One(genesis, TokenJson.Default.MainnetGenesis,
                    ("frame", Text(genesis.Frame)),
                    ("time", DateTimeOffset.FromUnixTimeMilliseconds(genesis.TimestampMs)
                        .ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture)),
                    ("difficulty", Text(genesis.Difficulty)),
                    ("archive peers", Text(genesis.ArchivePeers.Count)));
                return ExitCode.Ok;
            }
            if (!GenesisBalances.TryRead(json, out var found, out var fault))
                throw new CliException(ExitCode.Usage, "BadBalances", $"{path}: {fault}", Hint);
            var total = new GenesisTotals(found.Items.Count, found.Quil.ToString(CultureInfo.InvariantCulture),
                (found.Quil * Emission.UnitsPerQuil).ToString(CultureInfo.InvariantCulture), found.Least, found.Most,
                found.Seniority.ToString(CultureInfo.InvariantCulture), found.LedgerRoot.ToString());
            context.Printer(parsed).One(total, TokenJson.Default.GenesisTotals,
                ("peers", Text(total.Peers)),
                ("balances", $"{total.Quil} QUIL"),
                ("in units", total.Units),
                ("smallest", $"{Text(total.Least)} QUIL"),
                ("largest", $"{Text(total.Most)} QUIL"),
                ("seniority", total.Seniority),
                ("ledger root", total.LedgerRoot));
            return ExitCode.Ok;
        }, file);
    }

    static string Text(IFormattable number) => number.ToString(null, CultureInfo.InvariantCulture);
}
