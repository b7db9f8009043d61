using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>The episodes of a campaign with large appends. A miss fetches only the blocks that it needs. Bulk
/// objects are read back within a minute, and their content stays local until then. They live as long as a retained
/// batch names them, and no longer.</summary>
sealed class BulkEpisodes(VolumeCampaign campaign, VolumeSite site, Random random)
{
    const string Film = "film", Clip = "clip";
    const int Block = VolumeState.BlockBytes, ClipBytes = 700_000, WriteBytesMax = 200_000, ReadBackSeconds = 60;

    public Action[] All =>
    [
        Miss, ReadBack, ReadBackAfterFailover, ReadBackAfterStop, LostBeforeReadBack, LostBeforeFailover,
        DamagedAppend, NamedOnlyByLogs, AbandonedBatch,
    ];

    string Batches => DatabaseObjects.PrefixOf(site.Locate(campaign.App).Database.Id) + DatabaseObjects.Batch;

    /// <summary>Lets the other episodes meet bulk objects, and writes into them.</summary>
    public void Change()
    {
        if (!site.HasBulk || random.Next(3) == 0)
            return;
        if (campaign.Now.GetValueOrDefault(Clip, []).Length > ClipBytes)
            campaign.Truncate(Clip, random.Next(ClipBytes));
        campaign.Append(Clip, ClipBytes, random.Next(10_000, WriteBytesMax));
        if (random.Next(2) == 0)
            campaign.Write(Clip, random.Next(ClipBytes), random.Next(1, random.Next(2) == 0 ? 9_000 : ClipBytes));
    }

    /// <summary>A replay reads none of the file, and a read only the two stored blocks with its extent.</summary>
    void Miss()
    {
        // The first object may take one write more, and the rest must still be enough for a bulk object.
        const int bytes = RecordChunk.FullBytes + WriteBytesMax + ClipBytes;
        site.AwaitStandby(campaign.App);
        var keys = AddFilm(bytes);
        site.Net.Run(3);
        Assert.Equal(2, keys.Count);
        // A copy that has lost its role may still be open.
        var (head, current) = (site.Locate(campaign.App).Database.Head.Image, new List<StoreVolumeFile>());
        site.Until("the replay", () => (current = site.StandbysOf(campaign.App).FindAll(one => one.Image == head))
            is not []);
        Assert.All(current, standby => Assert.Equal(site.HasBulk, LocalBlocksOf(standby) <= 2));
        site.WithTool(campaign.App, campaign.Head, (tool, _) =>
        {
            var inner = random.Next(Extent.BytesMax, (3 * Extent.BytesMax) - Block);
            foreach (var (offset, key) in new[] { inner & -Block, bytes - (2 * Block) }.Zip(keys))
            {
                var (read, before) = (new byte[100], tool.FetchedBytes);
                tool.Fetched.Clear();
                site.Await(() => tool.UseAsync(
                    tree => tree.Store.Editor.TryRead(tree.Find([Film])!, offset, read, waits: true)));
                Assert.Equal(campaign.Now[Film][offset..(offset + read.Length)], read);
                Assert.Equal(site.HasBulk ? [key] : Array.Empty<string>(), tool.Fetched);
                Assert.InRange(tool.FetchedBytes - before, 0, 2 * BlockCipher.BlockBytes);
            }
        });
        campaign.Delete(Film);
    }

    /// <summary>The app goes on appending. The standby then needs no object to follow a small write.</summary>
    void ReadBack()
    {
        site.AwaitStandby(campaign.App);
        RequireReadBack(() => campaign.Write("log", 0, 100));
        var standbys = site.StandbysOf(campaign.App);
        standbys.ForEach(static one => one.Fetched.Clear());
        campaign.Write(Film, random.Next(Extent.BytesMax - 15), 15);
        site.Net.Run(3);
        Assert.True(!site.HasBulk || standbys.TrueForAll(static one => one.Fetched is []));
    }

    void ReadBackAfterFailover()
    {
        site.AwaitStandby(campaign.App);
        RequireReadBack(() => VolumeSite.FileOf(campaign.Primary).Dispose());
    }

    void ReadBackAfterStop()
    {
        RequireReadBack(() => site.Call(AppCalls.SetDisabled(campaign.App, true)).Open());
        site.Call(AppCalls.SetDisabled(campaign.App, false)).Open();
    }

    /// <summary>Nothing but the primary's dirty content is left, even on a disk without room for a cache.</summary>
    void LostBeforeReadBack()
    {
        if (!site.HasBulk)
            return;
        var key = AddFilm(ClipBytes).Single();
        campaign.Destroy(key);
        if (random.Next(2) == 0)
            site.Evict(site.World.Nodes);
        campaign.CheckApp();
        site.Net.Run(ReadBackSeconds);
        var plan = site.Locate(campaign.App);
        Assert.True(plan.Snapshot.Position.Sequence >= plan.Database.LastBulk, "the content was not stored again");
        campaign.AwaitRepair(key);
    }

    /// <summary>Only the files of the killed primary still have the content.</summary>
    void LostBeforeFailover()
    {
        if (!site.HasBulk)
            return;
        site.AwaitStandby(campaign.App);
        var key = AddFilm(ClipBytes).Single();
        var (primary, before) = (campaign.Primary, site.Locate(campaign.App).Snapshot);
        campaign.Destroy(key);
        VolumeSite.FileOf(primary).Dispose();
        campaign.Write("log", 0, 100);
        site.Until("a snapshot", () => site.Locate(campaign.App).Snapshot != before);
        // If the third member has become the standby, it must make way, as the warning says.
        var third = site.World.Nodes.Except([primary.Node, campaign.Primary.Node]).Select(site.KeyOf)
            .Where(one => one == AppCalls.ReadApp(site.Call(AppCalls.Get(campaign.App))).Plan?.Standby?.Member)
            .ToList();
        third.ForEach(one => site.Call(DrainCalls.Begin(new(one, [], []))).Open());
        campaign.AwaitRepair(key);
        third.ForEach(one => site.Call(DrainCalls.Resume(one)).Open());
        site.Until("the app to have the file", () => Record.Exception(campaign.CheckApp) is null);
    }

    /// <summary>The block is rebuilt from the bulk object, and from a later write.</summary>
    void DamagedAppend()
    {
        AddFilm(ClipBytes);
        var (offset, inode) = (random.Next(ClipBytes - 3), 0L);
        campaign.Write(Film, offset, 3);
        var process = site.InApp(campaign.App, tree => inode = tree.Find([Film])!.Id);
        new FaultyDisk(VolumeSite.FileOf(process).Folder, random).Damage(inode, offset);
        Assert.Same(process, campaign.CheckApp());
    }

    /// <summary>No snapshot lists the objects when a branch and a restore begin to depend on them.</summary>
    void NamedOnlyByLogs()
    {
        AddFilm(ClipBytes);
        var (origin, sequence) = (campaign.App, campaign.Head);
        campaign.Delete(Film);
        site.Compact(origin);
        campaign.RestoreTo(sequence);
        site.Prune(origin);
        campaign.Append(Film, ClipBytes, 1 << 16);
        campaign.MoveToBranch();
        site.Prune(origin);
        campaign.Verify(withApps: true);
        campaign.Delete(Film);
    }

    /// <summary>The primary's node crashes between the upload of a batch and its commit.</summary>
    void AbandonedBatch()
    {
        var (primary, batches, content) = (campaign.Primary, Batches, new byte[5 * Extent.BytesMax]);
        var before = site.Objects(batches);
        random.NextBytes(content);
        site.Await(() => VolumeSite.FileOf(primary).UseAsync(
            tree => tree.ReplaceFile(["upload"], new MemoryStream(content))));
        List<AppObjectInfo> uploaded;
        while ((uploaded = [.. site.Objects(batches).Except(before)]) is [])
            site.World.Run(TimeSpan.FromMilliseconds(1));
        site.World.After(TimeSpan.Zero, () => primary.Node.Crash(CrashMode.KeepJournal));
        site.Until("the crash", () => !primary.Node.IsUp);
        site.World.After(TimeSpan.Zero, primary.Node.Start);
        site.Net.Run(15);
        campaign.Delete("upload");
        campaign.Write("log", 0, 100);
        site.Prune(campaign.App);
        // A branch holds only the sequences up to its own beginning.
        site.Until("the deletion", () => !site.Objects(batches).Intersect(uploaded).Any() || campaign.HasBranches);
    }

    long LocalBlocksOf(StoreVolumeFile copy)
    {
        var blocks = 0L;
        site.Await(() => copy.UseAsync(tree => blocks = tree.Find([Film])!.LocalBlocks));
        return blocks;
    }

    /// <returns>The keys of its objects.</returns>
    List<string> AddFilm(int bytes)
    {
        campaign.Delete(Film);
        campaign.Append(Film, bytes, random.Next(10_000, WriteBytesMax));
        var batch = $"{Batches}/{TableTransaction.Sorted(site.Locate(campaign.App).Database.Head.Sequence)}/";
        return [.. site.Objects(batch).Select(static one => one.Key)];
    }

    /// <param name="after">What happens right after the append.</param>
    void RequireReadBack(Action after)
    {
        var read = new HashSet<string>();
        site.OnRequest = request => Task.FromResult(request.Verb == ExtentVerb.Index && read.Add(request.Key));
        var (key, start) = (AddFilm(Extent.BytesMax + ClipBytes).Single(), site.World.Now);
        after();
        site.World.RunUntil(() => read.Contains(key), TimeSpan.FromSeconds(ReadBackSeconds) - (site.World.Now - start));
        Assert.True(read.Contains(key) || !site.HasBulk, "a bulk object was not read back within a minute");
        site.OnRequest = null;
        site.Net.Run(1);
    }
}
