using QuilActors.Storage.Ports;
using QuilActors.Storage.Spread;

namespace QuilActors.Storage.Tests.Spread;

public sealed class BlobSpreaderTests
{
    const int Copies = 2;
    const int Count = 300;

    [Fact]
    public async Task Blobs_of_a_single_machine_spread_when_others_come()
    {
        using var machines = new Machines(1);
        await FillAsync(machines);
        machines.Add("m2");
        machines.Add("m3");
        var moved = await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.Zero, default);
        Assert.Equal(0, moved.Left);
        Assert.True(moved.Copied >= Count);
        await RequireAllAtTheirPlacesAsync(machines);
        Assert.Equal(default, await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.Zero, default));
    }

    [Fact]
    public async Task A_lost_machine_is_replaced_and_gives_back_what_others_took_over()
    {
        using var machines = new Machines(3);
        await FillAsync(machines);
        machines["m2"].IsKnownAway = true;
        await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.Zero, default);
        for (var i = 0; i < Count; i++)
            Assert.Equal(["m1", "m3"], (await machines.HoldersAsync(Machines.Blob(i).Hash)).Except(["m2"]));
        machines["m2"].IsKnownAway = false;
        await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.Zero, default);
        await RequireAllAtTheirPlacesAsync(machines);
    }

    [Fact]
    public async Task Nothing_is_removed_while_a_machine_does_not_answer()
    {
        using var machines = new Machines(1);
        await FillAsync(machines);
        machines.Add("m2");
        machines.Add("m3");
        machines["m3"].Fault = BlobFault.Io;
        var moved = await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.Zero, default);
        Assert.Equal(0, moved.Removed);
        Assert.True(moved.Left > 0);
        for (var i = 0; i < Count; i++)
            Assert.Contains("m1", await machines.HoldersAsync(Machines.Blob(i).Hash));
    }

    [Fact]
    public async Task A_surplus_copy_stays_while_a_wanted_one_is_damaged()
    {
        using var machines = new Machines(2);
        var (hash, data) = Machines.Blob(1);
        var order = MachineDisk.OrderFor(hash, machines.Reachable).ToList();
        await machines[order[0]].Folder.PutOwnAsync(hash, Machines.Blob(2).Data);
        await order[1].Store.PutAsync(hash, data);
        await BlobSpreader.RunAsync(machines.Reachable, 1, TimeSpan.Zero, default);
        Assert.Equal(data, await order[1].Store.GetAsync(hash));
    }

    [Fact]
    public async Task What_was_just_stored_is_left_for_the_next_time()
    {
        using var machines = new Machines(1);
        await FillAsync(machines);
        machines.Add("m2");
        Assert.Equal(new SpreadResult(0, 0, Count),
            await BlobSpreader.RunAsync(machines.Reachable, Copies, TimeSpan.FromDays(1), default));
    }

    static async Task FillAsync(Machines machines)
    {
        var blobs = new SpreadBlobs(() => machines.Reachable, Copies);
        for (var i = 0; i < Count; i++)
            await blobs.PutAsync(Machines.Blob(i).Hash, Machines.Blob(i).Data);
    }

    static async Task RequireAllAtTheirPlacesAsync(Machines machines)
    {
        for (var i = 0; i < Count; i++)
        {
            var hash = Machines.Blob(i).Hash;
            Assert.Equal(
                MachineDisk.OrderFor(hash, machines.Reachable).Take(Copies).Select(disk => disk.Name).Order(),
                await machines.HoldersAsync(hash));
        }
    }
}
