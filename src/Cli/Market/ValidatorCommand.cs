using QuilActors.Cli.Holder;
using QuilActors.Cli.Node;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Market;

/// <summary><c>quil validator</c>: a holder's part in its market's open consensus.</summary>
static class ValidatorCommand
{
    public static Command Build(CliContext context) => Verb.Group(
        "validator", "Take part in a market's consensus with a holder's bond (experimental)",
        Choose(context, "init", "Make a holder a validator; signing conflicting votes burns its bond",
            ValidatorChoice.Validate, "the holder registers a signing key, and follows the chain once it is drawn; "
                + "never run two copies of it, and see `quil validator status`"),
        HolderCommand.Call(context, "status", "Show a validator's state, seats, power and missed votes",
            async (parsed, admin, cancel) =>
            {
                var market = (await admin.CallAsync(HolderRoutes.GetStatus, cancel)).Market;
                Print(context.Printer(parsed), market?.Validator ?? new(ValidatorStates.Off, market?.Frame ?? 0));
            }),
        Choose(context, "leave", "Give up a validator's seats; it stays a holder", ValidatorChoice.Leave,
            "keep the holder running until `quil validator status` says that it has left; "
                + "its bond stays locked for a term after its last seat"),
        Order(context, "move", "Stop signing here, so that the holder's folder can move with its key",
            static _ => (KeyOrder.Move, HolderRoutes.MoveKey)),
        Resume(context),
        Order(context, "rekey", "Give up the signing key and the chain for new ones; this never costs the bond",
            static _ => (KeyOrder.Rekey, HolderRoutes.ReplaceKey)),
        Recover(context));

    static Command Choose(CliContext context, string name, string description, ValidatorChoice choice, string advice)
    {
        var config = new ConfigOptions();
        var route = choice == ValidatorChoice.Validate ? HolderRoutes.Validate : HolderRoutes.StopValidating;
        return HolderCommand.Call(context, name, description, async (parsed, chosen, cancel) =>
        {
            var view = await TellAsync(context, parsed, config, chosen, route, settings =>
            {
                new ValidatorFiles(settings.Node.KeyFile).Choice = choice;
                return Task.FromResult(new ValidatorProcessView(ValidatorStates.Connecting, 0));
            }, cancel);
            if (context.Printer(parsed) is { IsTable: false } print)
                Print(print, view);
            context.Say(parsed, advice);
        }, config.All);
    }

    static Command Resume(CliContext context)
    {
        var force = new Option<bool>("--force")
        { Description = "also without `quil validator move`; this can cost the bond" };
        return Order(context, "resume", "Sign again with the key in a folder that was moved", parsed =>
        {
            if (!parsed.GetValue(force))
                return (KeyOrder.Resume, HolderRoutes.ResumeKey);
            context.Say(parsed, "warning: if this key has signed anything since this copy was made, or signs "
                + "elsewhere later, the whole bond can be burned");
            return (KeyOrder.ForceResume, HolderRoutes.ResumeKey.With(HolderRoutes.Force, true));
        }, force);
    }

    static Command Order(CliContext context, string name, string description,
        Func<ParseResult, (KeyOrder, AdminRoute<SigningKeyView>)> choose, params Symbol[] options)
    {
        var config = new ConfigOptions();
        return HolderCommand.Call(context, name, description, async (parsed, chosen, cancel) =>
        {
            var (order, route) = choose(parsed);
            var view = await TellAsync(context, parsed, config, chosen, route,
                async settings => new SigningKeyView(await StoppedValidator.CarryOutAsync(settings, order)), cancel);
            context.Printer(parsed).One(view, MarketJson.Default.SigningKeyView, ("validator", view.Report));
        }, [.. options, .. config.All]);
    }

    static Command Recover(CliContext context)
    {
        var who = new Argument<string[]>("survivors")
        {
            Description = "the first digits of each one's address or signing key, from `quil market seats`",
            Arity = ArgumentArity.OneOrMore,
        };
        var after = NumberOption.Of("--in", "frames until the survivors take all seats",
            SeatRecoveryRequest.FramesMin, SeatRecoveryRequest.FramesMax, 600);
        const string what = "Print a market file with which finality resumes after a third of the seats are lost";
        return HolderCommand.Call(context, "recover", what, async (parsed, admin, cancel) =>
        {
            var request = new SeatRecoveryRequest([.. parsed.GetValue(who)!.SelectMany(
                static names => names.Split(',', StringSplitOptions.RemoveEmptyEntries))], parsed.GetValue(after));
            var text = (await admin.CallAsync(HolderRoutes.PlanRecovery, request, cancel)).Text;
            context.Print(text.TrimEnd());
            context.Say(parsed, "nothing has changed yet: save this as market.json at every survivor, and restart "
                + $"each before frame {MarketFile.Parse(text).Genesis.Recovery!.From}; once finality has resumed, "
                + "give `quil market file` to all holders and accounts");
        }, who, after);
    }

    /// <summary>Tells a running holder, or else changes its folder for its next start.</summary>
    static async Task<T> TellAsync<T>(CliContext context, ParseResult parsed, ConfigOptions config, AdminClient chosen,
        AdminRoute<T> route, Func<NodeSettings, Task<T>> store, CancellationToken cancel)
        where T : class
    {
        var named = config.HasFiles(parsed) ? SettingsLoader.Read(config.LoadTree(context, parsed)) : null;
        using var own = named is null ? null : AdminClient.ForSocket(named.Admin.Socket, context.TimeoutOf(parsed));
        try
        {
            return await (own ?? chosen).CallAsync(route, cancel);
        }
        catch (CliException e) when (e.Code == "NoNode" && !context.IsRemote(parsed))
        {
            var result = await store(RequireSeller(named ?? SettingsInHome(context, parsed)));
            context.Say(parsed, "the holder is not running; this takes effect at its next start");
            return result;
        }
    }

    static NodeSettings? SettingsInHome(CliContext context, ParseResult parsed)
        => Path.Combine(context.HomeOf(parsed), parsed.GetValue(context.Options.Node) ?? "h1", "node.conf") is var file
            && File.Exists(file) ? SettingsLoader.Read(SettingsLoader.LoadTree([file], [])) : null;

    static NodeSettings RequireSeller(NodeSettings? settings) => settings?.Holder.MarketFile is not null ? settings
        : throw new CliException(ExitCode.Usage, "Usage", "a validator needs a holder that sells storage on a market",
            "run `quil holder init --market market.json --size 2TiB --price 3`, or name one with --node NAME");

    static void Print(Printer print, ValidatorProcessView view)
        => print.One(view, HolderProcessJson.Default.ValidatorProcessView, [.. Lines(view)]);

    static IEnumerable<(string, string)> Lines(ValidatorProcessView view)
    {
        yield return ("validator", $"{view.State} (experimental): {SeatViews.Describe(view.State)}");
        if (view.Record is { } record)
        {
            yield return ("owner", record.ChainAddress ?? $"{record.Owner}");
            yield return ("in hex", $"{record.Owner}");
            yield return ("signing key", $"{record.Key}");
            yield return ("address", string.Join(' ', record.Addresses));
            yield return ("seats", record.Draws > 0 ? $"{record.Seats}, and {record.Draws} drawn" : $"{record.Seats}");
            yield return ("power", $"{Units.Quil(record.PowerUnits)}, from a bond of "
                + $"{Units.Quil(record.BondUnits)} and {Units.Bytes(record.ProvedBytes)} proved");
            yield return ("work", $"{record.Votes.Count} votes, {record.MissedVotes} missed; "
                + $"{record.Frames.Count} frames led");
            yield return ("earned", $"{Units.Quil(record.Votes.Units + record.Frames.Units)} by frame {view.Frame}");
            if (record.SlashedUnits > 0)
                yield return ("burned", Units.Quil(record.SlashedUnits));
            else if (record.Seats == 0 && record.LockedUntil > view.Frame)
                yield return ("bond", $"locked until frame {record.LockedUntil}");
        }
        yield return ("chain", view.Ledger is not { } chain ? "not followed; it is a light client"
            : $"{chain.Phase} at frame {chain.Head}, final {chain.Final}, {Units.Count(chain.Peers, "peer")}"
                + (chain.Reason is "" ? "" : $"; {chain.Reason}"));
        if (view.VotesForLevel is { } level)
            yield return ("vote", $"for level {level}");
        if (view.TrustedUntil is { } until)
            yield return ("checkpoint", $"expires at {Units.Time(until)}, unless it reads the market before");
        if (view.Problem is { } problem)
            yield return ("problem", problem);
    }
}
