namespace QuilActors.Cli.Journal;

/// <summary><c>quil snapshot</c>: manages the snapshots that persistent actors recover from.</summary>
static class SnapshotCommand
{
    public static Command Build(CliContext context) => Verb.Group("snapshot", "Manage actor snapshots",
        List(context), Create(context), Delete(context));

    static Command List(CliContext context)
    {
        var id = new Argument<string?>("id")
        { Description = "persistence id; defaults to all streams", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "ls", "List snapshots, oldest first", async (parsed, admin, print, cancel) =>
        {
            var stream = parsed.GetValue(id) ?? "";
            var snapshots = await admin.CallAsync(
                JournalRoutes.ListSnapshots.With(JournalRoutes.OnlyId, stream), cancel);
            // An empty list is valid, but an unknown stream is an error, which only the events route reports.
            if (snapshots.Items.Count == 0 && stream.Length > 0)
                await admin.CallAsync(
                    JournalRoutes.ListEvents.With(JournalRoutes.Id, stream).With(JournalRoutes.Limit, 1), cancel);
            print.List(snapshots.Items, AdminJson.Default.SnapshotView, new("STREAM", s => s.Id),
                new("EVENT", s => s.Number.ToString(CultureInfo.InvariantCulture), Right: true),
                new("SIZE", s => Units.Bytes((ulong)s.Bytes), Right: true),
                new("MADE", s => s.At), new("TYPE", s => s.Manifest));
        }, id);
    }

    static Command Create(CliContext context)
    {
        var id = JournalCommand.IdArgument();
        return Verb.Ask(context, "create", "Snapshot an actor's current state", async (parsed, admin, print, cancel)
            =>
        {
            var made = await admin.CallAsync(
                JournalRoutes.CreateSnapshot.With(JournalRoutes.Id, parsed.GetValue(id)), cancel);
            print.One(made, AdminJson.Default.SnapshotView, ("stream", made.Id),
                ("event", made.Number.ToString(CultureInfo.InvariantCulture)),
                ("size", Units.Bytes((ulong)made.Bytes)));
        }, id);
    }

    static Command Delete(CliContext context)
    {
        var id = JournalCommand.IdArgument();
        var number = new Argument<long>("event")
        { Description = "sequence number of the snapshot, the second column of `quil snapshot ls`" };
        return Verb.Ask(context, "delete", "Delete a snapshot", async (parsed, admin, _, cancel) =>
        {
            await admin.DoAsync(JournalRoutes.DeleteSnapshot.With(JournalRoutes.Id, parsed.GetValue(id))
                .With(JournalRoutes.Number, parsed.GetValue(number)), null, cancel);
            context.Say(parsed, $"snapshot {parsed.GetValue(number)} of {parsed.GetValue(id)} is deleted");
        }, id, number);
    }
}
