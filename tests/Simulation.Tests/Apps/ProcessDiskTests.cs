using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class ProcessDiskTests : ProcessTest
{
    [Fact]
    public void Uploads_leave_room_for_a_deployed_app_and_its_database_may_use_it()
    {
        RollOut(Deploy(Web with { Archives = [new("app", "", 40 << 20)] }));
        Net.Run(2);
        var (ports, free) = (Runtime.Scope.Ports, 328L << 20);
        var room = new UploadRoom(() => ports.FootprintBytes, () => (free, 1L << 40));
        Assert.Null(room.Refuse(To("photos")));

        free--;
        Assert.Equal(FilesError.DiskFull, room.Refuse(To("photos"))?.Error);
        Assert.Null(room.Refuse(To(AppNames.Bucket)));

        static UploadGoal.Whole To(string bucket)
            => new(new(bucket, "db/1", "", new Dictionary<string, string>(), default, default),
                ObjectCondition.None, null);
    }

    [Fact]
    public void An_app_with_files_outside_its_volumes_does_not_sleep()
    {
        RollOut(Deploy(Web with { Idle = TimeSpan.FromSeconds(5), Scratch = ["/app/var"] }));
        var process = Find("serve");
        process.Written.AddRange(new("/app/uploads", "/app/uploads/a"), new("/app/var", "/app/var/b"));

        Net.Run(20);
        Assert.True(process.IsRunning);
        process.Written.RemoveAt(0);
        Net.Run(10);
        Assert.False(process.IsRunning);
    }

    [Fact]
    public void A_primary_moves_to_the_member_with_room_and_settles_if_there_is_none()
    {
        RollOut(Deploy(Web with { HasDatabase = true }));
        var first = Find("serve").Node;
        var roomy = World.Nodes.First(node => node != first);
        Processes.FullDisks.UnionWith(World.Nodes.Except([roomy]));
        Net.Run(6);
        Assert.Equal([first, roomy], Processes.Started.Select(one => one.Node));

        Processes.FullDisks.Add(roomy);
        Net.Run(45);
        Assert.Equal(3, Processes.Started.Count);
        Assert.True(Get(0).IsOk);
    }
}
