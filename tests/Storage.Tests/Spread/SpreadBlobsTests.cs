using QuilActors.Storage.Ports;
using QuilActors.Storage.Spread;

namespace QuilActors.Storage.Tests.Spread;

public sealed class SpreadBlobsTests
{
    const int Copies = 2;

    [Fact]
    public async Task Each_blob_is_on_two_machines_and_all_machines_get_their_part()
    {
        using var machines = new Machines(4);
        var blobs = Of(machines);
        var parts = machines.Reachable.ToDictionary(disk => disk.Name, _ => 0);
        for (var i = 0; i < 400; i++)
        {
            var (hash, data) = Machines.Blob(i);
            await blobs.PutAsync(hash, data);
            var holders = await machines.HoldersAsync(hash);
            Assert.Equal(Copies, holders.Length);
            foreach (var holder in holders)
                parts[holder]++;
        }
        Assert.All(parts.Values, part => Assert.InRange(part, 150, 250));
        Assert.Equal(400, Enumerable.Range(0, 256).Sum(first => blobs.ListAsync((byte)first).AsTask().Result.Count));
        Assert.Equal(400, (await blobs.SpaceAsync()).Blobs);
    }

    [Fact]
    public async Task One_machine_may_be_lost()
    {
        using var machines = new Machines(3);
        var blobs = Of(machines);
        for (var i = 0; i < 50; i++)
            await blobs.PutAsync(Machines.Blob(i).Hash, Machines.Blob(i).Data);
        machines["m2"].Fault = BlobFault.Io;
        for (var i = 0; i < 50; i++)
        {
            var (hash, data) = Machines.Blob(i);
            Assert.True(await blobs.ContainsAsync(hash));
            Assert.Equal(data, await blobs.GetAsync(hash));
            var part = new byte[10];
            Assert.True(await blobs.GetAsync(hash, new byte[data.Length]));
            Assert.Equal(10, await blobs.ReadAsync(hash, 0, part));
            Assert.Equal(data[..10], part);
        }
    }

    [Theory]
    [InlineData(BlobFault.Io)]
    [InlineData(BlobFault.DiskFull)]
    async Task A_machine_that_cannot_take_a_blob_leaves_it_to_the_next(BlobFault fault)
    {
        using var machines = new Machines(3);
        var (hash, data) = Machines.Blob(1);
        var best = MachineDisk.OrderFor(hash, machines.Reachable);
        machines[best[0]].Fault = fault;
        await Of(machines).PutAsync(hash, data);
        Assert.Equal(new[] { best[1].Name, best[2].Name }.Order(), await machines.HoldersAsync(hash));
    }

    [Fact]
    public async Task The_last_machine_that_is_left_takes_all_and_a_full_one_says_so()
    {
        using var machines = new Machines(3);
        machines["m2"].Fault = BlobFault.Io;
        machines["m3"].Fault = BlobFault.Io;
        var (hash, data) = Machines.Blob(1);
        await Of(machines).PutAsync(hash, data);
        Assert.Equal(["m1"], await machines.HoldersAsync(hash));
        foreach (var disk in machines.Reachable)
            machines[disk].Fault = BlobFault.DiskFull;
        var full = await Assert.ThrowsAsync<BlobStoreException>(
            async () => await Of(machines).PutAsync(Machines.Blob(2).Hash, Machines.Blob(2).Data));
        Assert.Equal(BlobFault.DiskFull, full.Fault);
    }

    [Fact]
    public async Task What_is_nowhere_is_missing_and_what_is_deleted_is_nowhere()
    {
        using var machines = new Machines(3);
        var blobs = Of(machines);
        var (hash, data) = Machines.Blob(1);
        Assert.False(await blobs.ContainsAsync(hash));
        Assert.Null(await blobs.GetAsync(hash));
        Assert.False(await blobs.GetAsync(hash, new byte[data.Length]));
        Assert.Equal(-1, await blobs.ReadAsync(hash, 0, new byte[1]));
        await blobs.PutAsync(hash, data);
        Assert.Equal(0, await blobs.ReadAsync(hash, data.Length, new byte[1]));
        await blobs.DeleteAsync(hash);
        Assert.Empty(await machines.HoldersAsync(hash));
    }

    [Fact]
    public async Task Each_machine_has_the_notes()
    {
        using var machines = new Machines(3);
        machines["m3"].Fault = BlobFault.Io;
        await Of(machines).KeepNoteAsync("trees-1", new byte[] { 1, 2 });
        Assert.Equal([1, 2], await machines["m2"].NoteAsync("trees-1"));
        Assert.Equal([1, 2], await Of(machines).NoteAsync("trees-1"));
        Assert.Null(await Of(machines).NoteAsync("none"));
    }

    [Fact]
    public async Task A_blob_is_not_missing_while_a_machine_fails_to_read()
    {
        using var machines = new Machines(3);
        machines["m3"].Fault = BlobFault.Io;
        var failure = await Assert.ThrowsAsync<BlobStoreException>(
            async () => await Of(machines).GetAsync(Machines.Blob(1).Hash));
        Assert.Equal(BlobFault.Io, failure.Fault);
    }

    static SpreadBlobs Of(Machines machines) => new(() => machines.Reachable, Copies);
}
