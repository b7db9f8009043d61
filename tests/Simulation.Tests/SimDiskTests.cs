using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class SimDiskTests : IDisposable
{
    const string Name = "data";

    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    readonly World _world = World.Create(1);
    readonly SimDisk _disk;

    public SimDiskTests() => _disk = _world.AddNode(_ => { }).Disk;

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Rot_flips_one_bit_and_the_read_reports_no_error()
    {
        Write(0, [10, 20, 30]);
        _disk.Rot(Name, 1);
        Assert.Equal(new byte[] { 10, 21, 30 }, Read(0, 3));
    }

    [Fact]
    public void Only_the_next_write_is_misdirected_and_it_lands_one_page_later()
    {
        Write(0, [1, 2]);
        _disk.MisdirectNextWrite();
        Write(0, [3, 4]);
        Write(1, [5]);
        Assert.Equal(new byte[] { 1, 5 }, Read(0, 2));
        Assert.Equal(new byte[] { 3, 4 }, Read(SimDisk.PageBytes, 2));
    }

    void Write(long offset, byte[] bytes) => _world.Await(async () =>
    {
        await _disk.WriteAsync(Name, offset, bytes);
        return true;
    }, Minute);

    byte[] Read(long offset, int count)
    {
        var bytes = new byte[count];
        Assert.Equal(count, _world.Await(() => _disk.ReadAsync(Name, offset, bytes), Minute));
        return bytes;
    }
}
