using QuilActors.Cli.Token;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shard;

/// <summary><c>quil shard members|join|leave|pause|resume|admit|revoke|recover</c>: manages membership.</summary>
static class MemberVerbs
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Command Members(CliContext context)
        => Verb.Ask(context, "members", "List the network's members", async (_, admin, print, cancel) =>
        {
            var members = await admin.CallAsync(MemberRoutes.List, cancel);
            print.List(members.Items, AdminJson.Default.MemberView,
                new("NODE", m => m.Name.Length > 0 ? m.Name : m.Address.ToShortString()),
                new("STATE", m => m.IsRevoked ? $"{m.State}, revoked"
                    : m is { IsReachable: false, State: not (nameof(MemberState.Left) or nameof(MemberState.Kicked)) }
                        ? $"{m.State}, unreachable" : m.State),
                new("SINCE", m => m.Since == 0 ? "-" : $"frame {m.Since}", Short: m => $"{m.Since}"),
                new("LEADS", m => m is { IsReachable: not false, Position: { } place }
                    ? place == 0 ? "next" : $"in {place}" : "-"),
                new("SENIORITY", m => m.Seniority.ToString(CultureInfo.InvariantCulture), Right: true),
                new("SILENT", m => m.Silence == 0 ? "-" : Units.Count((int)m.Silence, "vote"), Right: true),
                new("ADDRESS", m => m.ShownAddress, WideOnly: true),
                new("KEY", m => m.PublicKey.ToString(), WideOnly: true));
        });

    public static Command Join(CliContext context) => StateChangeCommand(context, "join", MemberRoutes.Join,
        "Make the node a member, which holds shards, leads and votes", nameof(MemberState.Active));

    public static Command Resume(CliContext context) => StateChangeCommand(context, "resume", MemberRoutes.Resume,
        "Resume the node's paused membership", nameof(MemberState.Active));

    public static Command Pause(CliContext context) => StateChangeCommand(context, "pause", MemberRoutes.Pause,
        "Pause the node's membership; the others continue without it", nameof(MemberState.Paused));

    public static Command Leave(CliContext context) => StateChangeCommand(context, "leave", MemberRoutes.Leave,
        "End the node's membership", nameof(MemberState.Left));

    public static Command Admit(CliContext context)
    {
        var who = new Argument<string>("who")
        { Description = "the applicant's public key or address; see `quil shard members -o wide`" };
        const string what = "Admit a node that lacks the network key, or any node after a revocation or rotation";
        return Verb.Ask(context, "admit", what, async (parsed, admin, print, cancel) =>
        {
            var text = parsed.GetValue(who)!.Trim();
            if (!CoinAddress.TryParse(text, out _, out var fault))
            {
                throw new CliException(
                    ExitCode.Usage, "BadId", $"'{text}' is not a valid key or address", fault);
            }
            var id = await AddressInput.OnOwnChainAsync(admin, text, cancel);
            var members = await admin.CallAsync(MemberRoutes.Admit, new AdmitRequest(id), cancel);
            if (print.IsTable)
                context.Say(parsed, members.AreInvitationsSuspended
                    ? "the members have sealed the current key to the node; run `quil shard join` on it"
                    : "this member admits the node; it joins once more than two thirds of the members do");
            else
                print.One(members, AdminJson.Default.MembersView);
        }, who);
    }

    public static Command Revoke(CliContext context)
    {
        var node = new Argument<string>("node")
        { Description = "a name, address or key from `quil shard members -o wide`" };
        const string what = "Permanently shut a node's key out of the network, and suspend invitations";
        return Verb.Ask(context, "revoke", what, async (parsed, admin, print, cancel) =>
        {
            var name = parsed.GetValue(node)!.Trim();
            var id = CoinAddress.ChainOf(name) is null ? name
                : $"{await AddressInput.OnOwnChainAsync(admin, name, cancel)}";
            var members = await admin.CallAsync(MemberRoutes.Revoke.With(MemberRoutes.Node, id), cancel);
            if (!print.IsTable)
            {
                print.One(members, AdminJson.Default.MembersView);
                return;
            }
            context.Print($"{name} is revoked, and new members now need `quil shard admit`");
            context.Say(parsed, "its home still holds the account's keys; if it was stolen, run "
                + "`quil account rotate --compromised` now");
            var active = members.Items.Where(static one => one.State == nameof(MemberState.Active)).ToList();
            if (active.Count(static one => !one.IsRevoked) < Voter.QuorumSize(active.Count))
                context.Say(parsed, "nothing becomes final without its votes until you run `quil shard replace`");
        }, node);
    }

    /// <summary>Prints the recovery file for the surviving members, without changing anything.</summary>
    public static Command Recover(CliContext context)
    {
        var who = new Argument<string[]>("nodes")
        {
            Description = "the surviving members: names, addresses or keys from `quil shard members`",
            Arity = ArgumentArity.OneOrMore,
        };
        var after = NumberOption.Of("--in", "frames until the lost members are evicted", 16, 1_000_000, 600);
        const string what = "Print a recovery file that lets members continue after others are permanently lost";
        return Verb.Ask(context, "recover", what, async (parsed, admin, _, cancel) =>
        {
            var members = await admin.CallAsync(MemberRoutes.List, cancel);
            Bytes32[] keys = [.. parsed.GetValue(who)!.Select(text => members.Items.FirstOrDefault(
                one => one.State == nameof(MemberState.Active) && text.Trim() is var name && name.Length > 0
                    && (one.Name == name || CoinAddress.TryParse(name, out var _, out var _)
                        && AddressInput.Parse(name, ChainId.Of(members.Filter)) is var id
                        && (one.Address == id || one.PublicKey == id)))?.PublicKey
                ?? throw new CliException(ExitCode.NotFound, "NoMember", $"'{text}' is not an active member",
                    "see `quil shard members`"))];
            var recovery = Recovery.After(RecoveryOf(members), members.Filter,
                members.Frame + (ulong)parsed.GetValue(after), [.. keys.Distinct().Order()]);
            context.Print(recovery.ToJson().TrimEnd());
            context.Say(parsed, "save this as recovery.json beside genesis.json on every survivor, before frame "
                + $"{recovery.From}; they read it without a restart");
        }, who, after);
    }

    /// <summary>The recoveries that a node follows; null for none.</summary>
    public static Recovery? RecoveryOf(MembersView members) => members.Recoveries.Aggregate(
        (Recovery?)null, (previous, one) => Recovery.After(previous, members.Filter, one.From, one.Members));

    /// <summary>Builds a command that requests a membership state and waits for it. The node continues even if the
    /// command exits.</summary>
    static Command StateChangeCommand(
        CliContext context, string name, AdminRoute<MembersView> route, string description, string state)
    {
        var noWait = new Option<bool>("--no-wait")
        { Description = "return at once; the change continues in the background" };
        return Verb.Ask(context, name, description, (parsed, admin, _, cancel)
            => ReachAsync(context, parsed, admin, route, state, !parsed.GetValue(noWait), cancel), noWait);
    }

    public static async Task ReachAsync(CliContext context, ParseResult parsed, AdminClient admin,
        AdminRoute<MembersView> route, string state, bool wait, CancellationToken cancel)
    {
        var members = await admin.CallAsync(route, cancel);
        var told = "";
        while (wait && !HasReached(members, state))
        {
            if (Step(members) is var step && step != told)
                context.Say(parsed, told = step);
            await Task.Delay(PollInterval, cancel);
            members = await admin.CallAsync(MemberRoutes.List, cancel);
        }
        context.Printer(parsed).One(members, AdminJson.Default.MembersView,
            ("state", members.State), ("frame", members.Frame.ToString(CultureInfo.InvariantCulture)),
            ("members", members.Items.Count(one => one.State == nameof(MemberState.Active))
                .ToString(CultureInfo.InvariantCulture)));
    }

    // A node that never joined or was evicted counts as having left.
    static bool HasReached(MembersView members, string state) => members.State == state
        ? members.WaitsFor is null && (state == nameof(MemberState.Active) || !members.IsVoter)
        : state == nameof(MemberState.Left) && members.State is "None" or nameof(MemberState.Evicted);

    public static string Step(MembersView members) => members.State switch
    {
        "None" or nameof(MemberState.Left) or nameof(MemberState.Evicted) or nameof(MemberState.Kicked)
            => $"{members.WaitsFor ?? "waiting for admission; more than two thirds of the members must agree"} ...",
        _ when members.Copies => "copying data from the members ...",
        _ when members.WaitsFor is { } data => $"{data} ...",
        nameof(MemberState.Joining) => "data copied; waiting for the confirmation to become final ...",
        nameof(MemberState.Paused) when members.IsVoter
            => "paused; keep it running until a checkpoint is final without its vote ...",
        nameof(MemberState.Leaving) => "leaving; waiting until all members know ...",
        _ => "request sent; waiting for it to become final ...",
    };
}
