using QuilActors.Cli.Node;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Accounts;

/// <summary><c>quil account</c>: keys, the recovery phrase, recovery points, and the market that it rents on.</summary>
static class AccountCommand
{
    public static Command Build(CliContext context) => Verb.Group("account",
        "Rotate keys, rent storage on a market, or recover an account from 24 words",
        Status(context), JoinVerb.Build(context), Phrase(context), Backup(context), RestoreVerb.Build(context),
        LeaveVerb.Build(context), Keys(context), new RotateVerb(context).Build());

    static Command Keys(CliContext context) => Verb.Ask(context, "keys",
        "Show the key epoch, the owner, and which members have the key", static async (_, admin, printer, cancel)
            => RotationReport.Print(printer, await admin.CallAsync(AccountRoutes.GetKeys, cancel)));

    static Command Status(CliContext context) => Verb.Ask(context, "status",
        "Show the newest recovery point, and the rent on a market", static async (_, admin, printer, cancel)
            => Print(printer, await admin.CallAsync(AccountRoutes.GetStatus, cancel)));

    static Command Phrase(CliContext context)
    {
        var config = new ConfigOptions();
        var isNew = new Option<bool>("--new")
        { Description = "print new random words for `quil account rotate` instead; changes nothing" };
        return Verb.Plain("phrase", "Print the 24 words that restore an account without an owner", (parsed, _) =>
        {
            var key = parsed.GetValue(isNew) ? NewPhrase.Create() : ReadClusterKey(context, parsed, config);
            PhraseOutput.Print(context, parsed, key, parsed.GetValue(isNew)
                ? "These words become the owner's when you give them to `quil account rotate`. Keep them offline."
                : "Anyone with these words can read and delete all of the account's data.\n"
                    + "Keep them offline, with the holder addresses from `quil account status`.");
            return Task.FromResult(ExitCode.Ok);
        }, [isNew, .. config.All]);
    }

    static Command Backup(CliContext context)
    {
        var force = new Option<bool>("--force")
        { Description = "give up newer data on the holders, and make read-only members writable again" };
        return Verb.Ask(context, "backup", "Store a recovery point on the holders now",
            async (parsed, admin, printer, cancel) =>
        {
            var status = await admin.CallAsync(
                AccountRoutes.MakeRecoveryPoint.With(AccountRoutes.Force, parsed.GetValue(force)), cancel);
            Print(printer, status);
            if (status.RecoveryPoint is { OmittedObjects: > 0 and var omitted })
            {
                throw new CliException(ExitCode.Integrity, "Incomplete",
                    $"the recovery point is usable, but lacks the newest version of {Units.Count(omitted, "object")}",
                    "`quil storage status` and `quil fs check` say why their blocks are not on holders");
            }
        }, force);
    }

    static byte[] ReadClusterKey(CliContext context, ParseResult parsed, ConfigOptions config)
    {
        if (parsed.GetValue(context.Options.Endpoint) is { Length: > 0 })
        {
            throw new CliException(ExitCode.Usage, "NotLocal", "the phrase is never sent over the admin API",
                "run this on a member's machine, without --endpoint");
        }
        var home = HomeKeys.Widest(context.HomeOf(parsed));
        var node = config.HasFiles(parsed) || config.Sets(parsed).Length > 0 || context.SettingsFile(parsed) is not null
            ? SettingsLoader.Read(config.LoadTree(context, parsed)).Node : null;
        var (key, genesis) = (node?.ClusterKeyFile ?? home.ClusterKeyFile, node?.GenesisFile ?? home.GenesisFile);
        if (!File.Exists(key))
        {
            throw new CliException(ExitCode.NotFound, "NoFile", $"there is no cluster key at {key}",
                "name a member's home with --home, or its settings with --config; holders do not have the key");
        }
        if (File.Exists(Path.Combine(Path.GetDirectoryName(key)!, NodeCredentials.EpochFile)))
        {
            throw new CliException(ExitCode.Conflict, "HasOwner", "the account has an owner, whose words no member has",
                "use those from `quil account rotate`; test your copy with `quil account restore --dry-run`");
        }
        RequiredKeys.CheckClusterKey(key, Path.GetDirectoryName(genesis)!);
        return SecretFile.ReadKey(key);
    }

    static void Print(Printer printer, AccountStatusView status)
        => printer.One(status, AccountJson.Default.AccountStatusView,
        [
            ("account", status.Number), ("epoch", $"{status.Epoch}{(status.IsSuperseded ? " (superseded)" : "")}"),
            ("key epoch", $"{status.KeyEpoch}"), .. RestoreVerb.Describe(printer, status.RecoveryPoint),
            .. status.KeptPoints.Where(point => point.Number != status.RecoveryPoint?.Number)
                .Select(point => ("also kept", $"{point.Number}, made {printer.Time(point.Time)}")),
            .. status.RestoreFrom.Select(static address => ("restore from", address)),
            .. JoinVerb.Describe(printer, status.Market),
            .. status.Problems.Select(static problem => ("problem", problem)),
        ]);
}
