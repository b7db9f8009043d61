using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class DatabaseBranchTests : ProcessTest
{
    SimAppObjects Objects => new(() => Net.Os());

    DatabaseStore Store => new(Net.Os(), Objects, default);

    int ObjectCount => Net.Await(
        () => Objects.ListAsync(IAppObjects.Root, AppNames.Bucket, DatabaseObjects.Prefix, null, default)).Count;

    [Fact]
    public void A_branch_of_any_time_has_its_records_and_outlives_its_origin()
    {
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
        RollOut(Deploy(Web with { HasDatabase = true }));
        var (file, history) = (Net.Apps.DatabaseOf(Find("serve")), new List<(long Time, string Records)>());
        for (var step = 0; step < 9; step++)
        {
            // Large batches, a snapshot, a segment after a minute, and rows at the end.
            file.Fill(pages: step < 6 ? 100 : 1, randomBytes: 16, World.Stream("pages"));
            file.Append($"{step}");
            Net.Run(step == 6 ? 61 : 2);
            history.Add((Locate(App).Database.Head.Time, file.Records));
        }
        Assert.True(Locate(App) is { Snapshot.Position.Sequence: > 0, RowBytes: > 0 });

        var names = history.ConvertAll(then => Branch(App, $"at{then.Time}", then.Time + 1));
        names.Add(Branch(names[7], "nested", time: null));
        Remove([App]);

        Assert.Equal([.. history.Select(then => then.Records), history[7].Records], names.Select(RecordsOf));
        Remove(names);
        Assert.Equal(0, ObjectCount);
    }

    RestorePlan Locate(string app) => Net.Await(() => Store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new())));

    string Branch(string origin, string name, long? time)
    {
        var planner = new BranchPlanner(Store, World.Stream(name).Bytes(8));
        var sequence = Net.Await(() => new HistoryLookup(Store, origin).ResolveAsync(new(Time: time), now: 1L << 50));
        Net.Call(DatabaseToolCalls.Branch(name, Net.Await(() => planner.PlanAsync(origin, sequence)))).Open();
        Net.Call(AppCalls.SetDisabled(name, true)).Open();
        return name;
    }

    void Remove(List<string> apps)
    {
        apps.ForEach(app => Net.Call(AppCalls.Remove(app, withData: true, purges: true)).Open());
        Net.Run(110);
    }

    string RecordsOf(string app)
    {
        var file = new SimPages();
        using var writer = new SimDatabaseFiles.Writer(file, new());
        Net.Await(() => DatabaseRestore.RunAsync(Store, app, new(), writer));
        return file.Records;
    }
}
