namespace QuilActors.Cli.Shard;

/// <summary><c>quil shard</c>: manages the hypergraph's shards and the members that hold them.</summary>
static class ShardCommand
{
    public static Command Build(CliContext context)
        => Verb.Group("shard", "Manage shards and network membership", Ls(context), Show(context), Move(context),
            PlanVerbs.Plan(context), PlanVerbs.Split(context), PlanVerbs.Merge(context),
            MemberVerbs.Members(context), MemberVerbs.Join(context), MemberVerbs.Leave(context),
            MemberVerbs.Pause(context), MemberVerbs.Resume(context), MemberVerbs.Admit(context),
            MemberVerbs.Revoke(context), ReplaceVerb.Build(context), MemberVerbs.Recover(context));

    static Command Ls(CliContext context)
        => Verb.Ask(context, "ls", "List shards", async (_, admin, print, cancel)
            => print.List((await admin.CallAsync(ShardingRoutes.List, cancel)).Items,
                AdminJson.Default.ShardView,
                new("SHARD", s => s.Id.ToString(CultureInfo.InvariantCulture), Right: true),
                new("ATOMS", s => s.Atoms.ToString(CultureInfo.InvariantCulture), Right: true),
                new("SIZE", s => Units.Bytes(s.Bytes), Right: true),
                new("CHUNKS", s => s.Leaves.ToString(CultureInfo.InvariantCulture), Right: true),
                new("EPOCH", s => EpochOf(s), Right: true),
                new("MEMBERS", s => s.Unreachable is [] ? $"{s.Members.Count}"
                    : $"{s.Members.Count - s.Unreachable.Count} of {s.Members.Count}", Right: true),
                new("COVERAGE", s => s.Coverage),
                new("COMMITTED", s => s.CommittedFrame == 0 ? "-" : $"frame {s.CommittedFrame}",
                    Short: s => s.CommittedFrame == 0 ? "-" : $"{s.CommittedFrame}"),
                new("CHUNK ROOT", s => s.ChunkRoot?.ToShortString() ?? "-"),
                new("CONTENT ROOT", s => s.ContentRoot?.ToShortString() ?? "-", WideOnly: true)));

    static Command Move(CliContext context)
    {
        var to = new Option<string?>("--to")
        { Description = "target machine, if several are on standby", HelpName = "machine" };
        const string what = "Hand the node and all its shards over to another of its machines";
        return Verb.Ask(context, "move", what, async (parsed, admin, print, cancel) =>
        {
            var done = await admin.CallAsync(ShardingRoutes.Move, new MoveRequest(parsed.GetValue(to)), cancel);
            if (print.IsTable)
                context.Say(parsed, $"{done.To} takes over; this machine stands by");
            else
                print.One(done, AdminJson.Default.MoveView);
        }, to);
    }

    /// <summary>Epoch 0 means that the shard is not running on the node.</summary>
    static string EpochOf(ShardView shard)
        => shard.Epoch == 0 ? "-" : shard.Epoch.ToString(CultureInfo.InvariantCulture);

    static Command Show(CliContext context)
    {
        var id = new Argument<uint>("shard") { Description = "shard number" };
        return Verb.Ask(context, "show", "Show a shard", async (parsed, admin, print, cancel) =>
        {
            var s = await admin.CallAsync(ShardingRoutes.Get.With(ShardingRoutes.Id, $"{parsed.GetValue(id)}"), cancel);
            print.One(s, AdminJson.Default.ShardView,
            [
                ("shard", s.Id.ToString(CultureInfo.InvariantCulture)), ("address", s.Address?.ToString() ?? "-"),
                ("epoch", EpochOf(s)),
                ("atoms", s.Atoms.ToString(CultureInfo.InvariantCulture)), ("size", Units.Bytes(s.Bytes)),
                ("chunks", s.Leaves.ToString(CultureInfo.InvariantCulture)),
                ("chunk root", s.ChunkRoot?.ToString() ?? "-"), ("content root", s.ContentRoot?.ToString() ?? "-"),
                ("committed", s.CommittedFrame == 0 ? "not yet" : $"frame {s.CommittedFrame}"),
                ("coverage", s.Coverage), .. s.Members.Select(m => ("member", m.ToString())),
            ]);
        }, id);
    }
}
