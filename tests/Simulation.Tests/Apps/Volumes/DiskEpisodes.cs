using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>The episodes of a campaign in which one node's disk returns wrong bytes or is short of space. None may cost
/// a byte of any file, and damage to a primary's files may not restart its app.</summary>
sealed class DiskEpisodes(VolumeCampaign campaign, VolumeSite site, Random random)
{
    const string Table = "table";
    const int Block = VolumeState.BlockBytes, TableBytes = 60_000;

    public Action[] All =>
    [
        DamagedDirtyBlock, LostWrite, DamagedCache, DamageBeforeSnapshot, DamagedStandby, DamageWhileStopped,
        ScatteredWrites, DamageBeforeFailover, DamagedPatch,
    ];

    void DamagedDirtyBlock() => WithoutRestart(disk => DamageAndUse(disk, AddTable()));

    void DamagedCache()
    {
        var inode = AddStoredTable();
        WithoutRestart(disk => DamageAndUse(disk, inode));
    }

    /// <summary>The block is that of a stored object, with later writes.</summary>
    void DamagedPatch()
    {
        var (inode, offset) = (AddStoredTable(), random.Next(TableBytes - 100));
        site.Evict(site.World.Nodes.Where(_ => random.Next(2) == 0));
        campaign.Write(Table, offset, 50);
        campaign.Write(Table, offset + 20, 50);
        WithoutRestart(disk => disk.Damage(inode, offset));
    }

    void LostWrite() => WithoutRestart(disk =>
    {
        var (inode, offset) = (AddTable(), random.Next(TableBytes - 9_000));
        disk.LoseWrite(inode, () => campaign.Write(Table, offset, random.Next(1, 9_000)));
        if (random.Next(2) == 0)
            campaign.Write(Table, offset + 1, 3);
    });

    /// <summary>Only the snapshot reads the block.</summary>
    void DamageBeforeSnapshot() => WithoutRestart(disk =>
    {
        disk.Damage(AddTable(), random.Next(TableBytes));
        campaign.Week();
        site.Prune(campaign.App);
    });

    /// <summary>Its replay builds on the block.</summary>
    void DamagedStandby()
    {
        var (inode, offset) = (random.Next(2) == 0 ? AddTable() : AddStoredTable(), random.Next(TableBytes - 3));
        DamageStandbys(inode, offset);
        campaign.Write(Table, offset, 3);
        site.Net.Run(5);
        FailOver();
    }

    void DamageBeforeFailover()
    {
        var (inode, offset) = (random.Next(2) == 0 ? AddTable() : AddStoredTable(), random.Next(TableBytes - 3));
        DamageStandbys(inode, offset);
        FailOver();
        campaign.Write(Table, offset, 3);
    }

    void DamageWhileStopped()
    {
        AddTable();
        site.Net.Run(2);
        var (node, isClean) = (site.World.Nodes[random.Next(site.World.Nodes.Count)], random.Next(3) > 0);
        site.World.After(TimeSpan.Zero, isClean ? () => node.Stop(null) : () => node.Crash(CrashMode.KeepJournal));
        site.Until("the stop", () => !node.IsUp);
        foreach (var folder in site.FoldersOf(node))
            new FaultyDisk(folder, random).DamageAnywhere();
        site.World.After(TimeSpan.Zero, node.Start);
        site.Net.Run(15);
        FailOver();
        campaign.Change(2);
    }

    /// <summary>No disk has room for a cache, and both copies are killed.</summary>
    void ScatteredWrites()
    {
        const int writes = 12, bytes = 3 * Extent.BytesMax;
        campaign.Write("songs", 0, Extent.BytesMax);
        campaign.Write("songs", Extent.BytesMax, Extent.BytesMax);
        campaign.Write("songs", 2 * Extent.BytesMax, Extent.BytesMax);
        AddStoredTable();
        site.Net.Run(12);
        site.WhileTight(() =>
        {
            var before = DirtyBytes();
            for (var write = 0; write < writes; write++)
                campaign.Write("songs", random.Next(bytes - 15), 15);
            Assert.InRange(DirtyBytes() - before, Block, 2 * writes * Block);
            site.KillStandby(campaign.App);
            VolumeSite.FileOf(campaign.Primary).Dispose();
            Assert.InRange(DirtyBytes(), 0, 2 * writes * Block);
        });
        campaign.Delete("songs");

        long DirtyBytes() => VolumeSite.FileOf(campaign.Primary).Extents.Usage.DirtyBytes;
    }

    /// <returns>The inode of a new file, which is dirty.</returns>
    long AddTable()
    {
        campaign.Delete(Table);
        campaign.Write(Table, 0, TableBytes);
        return InodeOf(Table);
    }

    /// <returns>The inode of a new file, which is cached.</returns>
    long AddStoredTable()
    {
        site.AwaitStandby(campaign.App);
        var inode = AddTable();
        site.Net.Run(2);
        site.Prune(campaign.App);
        site.Net.Run(2);
        return inode;
    }

    long InodeOf(string name)
    {
        var id = 0L;
        site.InApp(campaign.App, tree => id = tree.Find([name])!.Id);
        return id;
    }

    /// <summary>The app then writes beside the damage, cuts the file there, or only reads it.</summary>
    void DamageAndUse(FaultyDisk disk, long inode)
    {
        var (offset, choice) = (random.Next(Block, TableBytes - Block), random.Next(3));
        disk.Damage(inode, offset);
        if (choice == 0)
            campaign.Write(Table, offset ^ 64, 3);
        else if (choice == 1)
            campaign.Truncate(Table, offset + 1);
    }

    void DamageStandbys(long inode, int offset)
    {
        site.AwaitStandby(campaign.App);
        site.Net.Run(3);
        foreach (var standby in site.StandbysOf(campaign.App))
            new FaultyDisk(standby.Folder, random).Damage(inode, offset);
    }

    void FailOver()
    {
        site.AwaitStandby(campaign.App);
        VolumeSite.FileOf(campaign.Primary).Dispose();
        campaign.CheckApp();
    }

    void WithoutRestart(Action<FaultyDisk> episode)
    {
        var process = campaign.Primary;
        episode(new(VolumeSite.FileOf(process).Folder, random));
        Assert.Same(process, campaign.CheckApp());
    }
}
