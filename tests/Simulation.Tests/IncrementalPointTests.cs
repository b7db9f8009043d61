using QuilActors.Protocols.Wire;
using Xunit.Abstractions;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class IncrementalPointTests(ITestOutputHelper output) : IDisposable
{
    readonly RecoveryWorld _sim = new(intervalSeconds: 86_400, holders: 4);

    List<Bytes32> Pieces => [.. _sim.Holders.SelectMany(holder => holder.Disk.Pieces.Keys)];

    public void Dispose() => _sim.Dispose();

    [Fact]
    public void A_point_writes_only_the_changes_and_outlives_the_point_that_it_extends()
    {
        var full = Fill(200);
        _sim.Put("0", "new");
        _sim.Delete("1");
        var changes = Backup();
        output.WriteLine($"pieces: {full.Count} for the full point, {changes.Count} for the next");
        Assert.InRange(changes.Count, 1, full.Count / 10);
        _sim.Backup();
        _sim.Backup();
        AwaitDeletions();
        Assert.Empty(full.Except(Pieces));
        _sim.KillMembers();

        Assert.Equal(199, _sim.Restore().RecoveryPoint.Objects);
        Assert.Equal(("new", null, "2"), (_sim.Get("0"), _sim.Get("1"), _sim.Get("2")));
    }

    [Fact]
    public void Segments_that_lack_a_piece_are_replaced_and_then_freed()
    {
        var full = Fill(10);
        _sim.Backup();
        var pieces = _sim.Holders[0].Disk.Pieces;
        pieces.Remove(full.First(pieces.ContainsKey));
        _sim.Backup();
        _sim.Backup();
        AwaitDeletions();
        Assert.Empty(full.Intersect(Pieces));
        _sim.KillMembers();

        _sim.Restore();
        Assert.Equal("2", _sim.Get("2"));
    }

    [Fact]
    public void The_loss_of_the_full_point_is_reported_and_an_idle_account_replaces_it()
    {
        var full = Fill(10);
        _sim.Backup();
        var lost = _sim.Backup().Number;
        foreach (var holder in _sim.Holders)
            full.ForEach(root => holder.Disk.Pieces.Remove(root));
        Assert.Contains(_sim.Status.Problems, problem => problem.Contains("the phrase would not"));
        _sim.Run(60);
        _sim.KillMembers();

        Assert.True(_sim.Restore().RecoveryPoint.Number > lost);
        Assert.Equal("2", _sim.Get("2"));
    }

    List<Bytes32> Fill(int objects)
    {
        for (var i = 0; i < objects; i++)
            _sim.Put($"{i}", $"{i}");
        return Backup();
    }

    /// <returns>The pieces of the new segments.</returns>
    List<Bytes32> Backup()
    {
        _sim.Run(30);
        var before = Pieces;
        _sim.Backup();
        return [.. Pieces.Except(before)];
    }

    // A holder retains dropped pieces for up to three periods.
    void AwaitDeletions()
    {
        _sim.Run(200);
        _sim.Holders.ToList().ForEach(holder => holder.Disk.Trash.Clear());
    }
}
