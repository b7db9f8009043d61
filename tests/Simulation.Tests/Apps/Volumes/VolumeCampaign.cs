using System.Collections.Immutable;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using Files = System.Collections.Immutable.ImmutableSortedDictionary<string, byte[]>;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Random episodes in the life of a volume and its branches. After each, the apps and the retained positions
/// must have the files of a model. At the end, removing the apps must leave no object.</summary>
sealed class VolumeCampaign(VolumeSite site, int seed)
{
    const string Victim = "victim";
    const int ObjectBytes = 70_000;

    readonly Random _random = new(seed);

    /// <summary>By app and sequence.</summary>
    readonly SortedDictionary<string, SortedList<long, Files>> _history = new(StringComparer.Ordinal);
    string _app = "origin";
    int _branches;

    public Files Now => _history[_app].Values[^1];

    public long Head => site.Locate(_app).Database.Head.Sequence;

    public string App => _app;

    public bool HasBranches => _branches > 0;

    public SimInstance Primary => site.InApp(_app, _ => { });

    public void Run()
    {
        Action[] episodes =
        [
            Week, Branch, Kill, OpenDeletedFile, LostObject, Restore, SlowTool, DamageBeforeEviction, UnreadableList,
            Crash, LostUpload, StandbyRepairs, Import, Expire, DamageBeforeRestore, LateReport,
            DamageBeforeKill, LostUnderChanges,
        ];
        var process = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        site.Call(AppCalls.Deploy(new() { Name = _app, Process = process })).Open();
        _history[_app] = new() { [0] = ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal) };
        Write("photo", 0, ObjectBytes);
        _history[_app].Remove(0);
        // Each three seeds have every episode.
        new Random(seed / 3).Shuffle(episodes);
        var ofDisks = new DiskEpisodes(this, site, _random).All;
        new Random(seed / 3).Shuffle(ofDisks);
        var bulk = new BulkEpisodes(this, site, new(seed));
        var ofBulk = bulk.All;
        new Random(seed / 3).Shuffle(ofBulk);
        foreach (var episode in episodes.Concat(ofDisks).Concat(ofBulk).Where((_, index) => index % 3 == seed % 3))
        {
            _app = Pick([.. _history.Keys]);
            site.Note($"{episode.Method.Name} of {_app}");
            bulk.Change();
            Change(4);
            if (_random.Next(2) == 0)
                site.Evict(site.World.Nodes.Where(_ => _random.Next(3) > 0));
            episode();
            Verify(withApps: _random.Next(2) == 0);
        }
        Verify(withApps: true);
        // Chance rarely brings these about. Only a site that logs no cuts has gaps.
        if (seed % 4 == 1)
        {
            LostUnderChanges();
            BranchOfLateSnapshot();
            Verify(withApps: false);
        }
        RemoveAll();
    }

    static byte[] Read(VolumeTree tree, Inode file)
    {
        using var content = new MemoryStream();
        tree.CopyTo(file, content);
        return content.ToArray();
    }

    static void Compare(Files expected, VolumeTree tree)
    {
        Assert.Equal(expected.Keys, tree.List(tree.Store.Root).Select(one => one.Name).Order(StringComparer.Ordinal));
        foreach (var (name, content) in expected)
            Assert.True(content.AsSpan().SequenceEqual(Read(tree, tree.Find([name])!)), $"{name} has other content");
    }

    public static Inode Open(VolumeTree tree, string name)
        => tree.Find([name]) ?? tree.Add(tree.Store.Root, name, InodeAttributes.Of(InodeKind.File, 0), Stream.Null);

    T Pick<T>(List<T> items) => items[_random.Next(items.Count)];

    byte[] Resized(string name, Func<int, int> length)
    {
        byte[] content = [.. Now.GetValueOrDefault(name, [])];
        Array.Resize(ref content, length(content.Length));
        return content;
    }

    void Apply(Files result, Action<VolumeTree> operation)
    {
        var written = VolumeSite.FileOf(site.InApp(_app, operation)).Image;
        var head = site.Locate(_app).Database.Head;
        Assert.True(head.Image == written, "a response has preceded the commit of its writes");
        _history[_app][head.Sequence] = result;
    }

    /// <summary>Appends in writes of this size, all within one batch.</summary>
    public void Append(string name, int length, int writeBytes)
    {
        var content = Resized(name, old => old + length);
        _random.NextBytes(content.AsSpan(^length));
        Apply(Now.SetItem(name, content), tree =>
        {
            for (var at = content.Length - length; at < content.Length; at += writeBytes)
            {
                var part = content.AsSpan(at, Math.Min(writeBytes, content.Length - at));
                tree.Require(tree.Files.Write(Open(tree, name), at, part), name);
            }
        });
    }

    public void Write(string name, int offset, int length)
    {
        var content = Resized(name, old => Math.Max(old, offset + length));
        _random.NextBytes(content.AsSpan(offset, length));
        Apply(Now.SetItem(name, content),
            tree => tree.Require(tree.Files.Write(Open(tree, name), offset, content.AsSpan(offset, length)), name));
    }

    public void Truncate(string name, int size)
        => Apply(Now.SetItem(name, Resized(name, _ => size)), tree => tree.Files.Truncate(Open(tree, name), size));

    /// <returns>The process that has read all files.</returns>
    public SimInstance CheckApp() => site.InApp(_app, tree => Compare(Now, tree));

    public void Delete(string name) => Apply(Now.Remove(name), tree => tree.DeleteIfPresent([name]));

    public void Change(int count)
    {
        for (; count > 0; count--)
        {
            var (name, choice) = ($"f{_random.Next(4)}", _random.Next(8));
            var size = Now.GetValueOrDefault(name, []).Length;
            var offset = Pick([0, size, size, _random.Next(size), Extent.BytesMax - _random.Next(ObjectBytes)]);
            if (choice == 0)
                Delete(name);
            else if (choice == 1)
                Truncate(name, offset);
            else
                Write(name, offset, _random.Next(1, 9_000) + (choice % 2 * ObjectBytes));
        }
    }

    List<long> Retained(string app)
        => [.. _history[app].Keys.SkipWhile(one => site.Call(DatabaseCalls.Locate(app, new(one))).IsRefusal)];

    /// <param name="withApps">That fills their caches.</param>
    public void Verify(bool withApps)
    {
        foreach (var (app, states) in _history)
        {
            states[site.Locate(app).Database.Head.Sequence] = states.Values[^1];
            var retained = Retained(app);
            foreach (var at in new[] { retained[0], Pick(retained), retained[^1] }.Distinct())
                site.WithTool(app, at, (file, _) => site.Await(() => file.UseAsync(tree => Compare(states[at], tree))));
            if (withApps)
                site.InApp(app, tree => Compare(states.Values[^1], tree));
            Assert.False(site.Locate(app).HasDamage, $"{app} is reported as damaged");
        }
    }

    /// <summary>The app writes while its primary stores a snapshot.</summary>
    public void Week()
    {
        var before = site.Locate(_app).Snapshot;
        Write("log", 0, 100);
        site.World.LetPass(TimeSpan.FromDays(7.1));
        var hasBegun = false;
        site.OnRequest ??= _ =>
        {
            hasBegun = true;
            return Task.CompletedTask;
        };
        site.World.RunUntil(() => hasBegun, TimeSpan.FromSeconds(3));
        Change(5);
        site.Until("the weekly snapshot", () => site.Locate(_app).Snapshot != before);
        site.OnRequest = null;
    }

    /// <summary>The collector, and not a prune, deletes the oldest part.</summary>
    void Expire()
    {
        site.Compact(_app);
        var oldest = site.Locate(_app).SharesFrom;
        Week();
        site.Until("the history to expire", () => site.Locate(_app).SharesFrom > oldest);
        site.World.LetPass(TimeSpan.FromHours(2));
        site.Net.Run(61);
    }

    /// <summary>Each origin then gives up a file that only its branch still has.</summary>
    void Branch()
    {
        for (var depth = 0; depth < 2; depth++)
        {
            var origin = _app;
            Write($"branch{_branches + 1}", 0, ObjectBytes);
            site.Compact(origin);
            Change(1);
            MoveToBranch();
            site.Prune(_app);
            site.Prune(origin);
        }
        site.Prune("origin");
    }

    /// <summary>The file's object lies in history that the branch does not hold. Only the lists of the held snapshots
    /// keep it.</summary>
    void BranchOfLateSnapshot()
    {
        var origin = _app;
        Write("early", 0, ObjectBytes);
        for (var snapshots = 0; snapshots < 3; snapshots++)
        {
            site.Compact(origin);
            Write("log", 0, 100);
        }
        MoveToBranch();
        site.Prune(origin);
    }

    /// <summary>Goes on with a new branch, whose origin deletes all files.</summary>
    public void MoveToBranch()
    {
        var name = $"branch{++_branches}";
        var point = site.Net.Await(() => new BranchPlanner(site.Store, new byte[8]).PlanAsync(_app, null));
        site.Call(DatabaseToolCalls.Branch(name, point)).Open();
        _history[name] = new() { [point.Head.Sequence] = Now };
        foreach (var file in Now.Keys)
            Delete(file);
        _app = name;
        Write("log", 0, 100);
    }

    public void RestoreTo(long sequence)
    {
        site.WithTool(_app, sequence, (_, extents) => site.Replace(_app, extents));
        _history[_app][Head] = _history[_app][sequence];
    }

    void Kill()
    {
        site.Compact(_app);
        Change(1);
        VolumeSite.FileOf(Primary).Dispose();
        Change(2);
        site.Prune(_app);
    }

    /// <summary>The history moves on while a node is down.</summary>
    void Crash()
    {
        var (node, isClean) = (Pick([Primary.Node, .. site.World.Nodes]), _random.Next(2) == 0);
        site.World.After(TimeSpan.Zero, isClean ? () => node.Stop(null) : () => node.Crash(CrashMode.KeepJournal));
        site.Until("the stop", () => !node.IsUp);
        if (_random.Next(2) == 0)
            site.DropCaches(node);
        Change(4);
        site.Prune(_app);
        site.World.After(TimeSpan.Zero, node.Start);
        site.Net.Run(15);
        VolumeSite.FileOf(Primary).Dispose();
        Change(1);
    }

    /// <summary>It may then be undone by a link.</summary>
    void Restore()
    {
        var (at, head, undone) = (Pick(Retained(_app)), Head, Now);
        RestoreTo(at);
        if (_random.Next(2) == 0)
        {
            Assert.NotNull(site.Net.Await(() => new HistoryUndo(site.Store, _app).TryLinkAsync(head)));
            _history[_app][Head] = undone;
        }
        Change(2);
        site.Await(() => HistoryPruner.PruneAsync(site.Store, _app, null));
    }

    void Import()
    {
        site.Compact(_app);
        Reload(tree => tree.ReplaceFile(["imported"], new MemoryStream([1, 2, 3])));
        _history[_app][Head] = Now.SetItem("imported", [1, 2, 3]);
        Change(1);
        site.Prune(_app);
    }

    void Reload(Action<VolumeTree> change) => site.WithTool(_app, Head, (file, extents) =>
    {
        site.Await(() => file.UseAsync(change));
        site.Replace(_app, extents);
    });

    void OpenDeletedFile()
    {
        AddVictim();
        site.Evict(site.World.Nodes);
        var (content, open) = (Now[Victim], new Inode(0));
        var process = site.InApp(_app, tree => (open = tree.Find([Victim])!).Lookups = 1);
        Delete(Victim);
        site.Prune(_app);
        Assert.Same(process, site.InApp(_app, tree => Assert.Equal(content, Read(tree, open))));
    }

    /// <summary>Its lease has ended, and the state that it restores is pruned before it commits.</summary>
    void SlowTool()
    {
        AddVictim();
        site.WithTool(_app, Head, hasLease: false, use: (_, extents) =>
        {
            var then = Now;
            Delete(Victim);
            site.Prune(_app);
            if (Record.Exception(() => site.Replace(_app, extents)) is not Refusal { Code: AppCalls.Conflict })
                _history[_app][Head] = then;
        });
    }

    void UnreadableList()
    {
        Write("listed", 0, ObjectBytes);
        site.Compact(_app);
        var (plan, garbage) = (site.Locate(_app), new DatabaseGarbage([], null));
        site.Until("a deletion", () => (garbage = DatabaseToolCalls.Read<DatabaseGarbage>(
            site.Call(DatabaseToolCalls.Prune(plan)))) is { Deletions: [_, ..] } or { Next: null });
        var key = plan.Snapshot.Shared!.List.KeyOf(0);
        var list = site.Net.Await(() => site.Store.FetchAsync(key));
        Destroy(key);
        Assert.True(Record.Exception(() => site.Await(() => HistoryEraser.RunAsync(site.Store, garbage.Deletions)))
            is null or DatabaseException);
        site.Await(() => site.Store.PutAsync(key, list));
    }

    /// <summary>An object of a new snapshot is gone before that commits.</summary>
    void LostUpload()
    {
        var (prefix, isLost) = (DatabaseObjects.PrefixOf(site.Locate(_app).Database.Id), false);
        site.OnRequest = request => request is { Part: SnapshotPart.Manifest, Key: var key }
            && key.StartsWith(prefix, StringComparison.Ordinal) && !Interlocked.Exchange(ref isLost, true)
                ? site.Store.DeleteAsync([$"{key}{SharedContent.DataFolder}0000"]) : Task.CompletedTask;
        Week();
    }

    void DamageBeforeEviction()
    {
        var (key, primary) = (AddVictim(), Primary.Node);
        site.Evict(site.World.Nodes.Except([primary]));
        Spoil(key);
        site.Evict([primary]);
        AwaitRepair(key);
    }

    /// <summary>The report names a snapshot that is no longer the newest.</summary>
    void LateReport()
    {
        var (key, plan) = (AddVictim(), site.Locate(_app));
        Destroy(key);
        Write("log", 0, 100);
        site.Compact(_app);
        site.Await(() => site.Store.ReportDamageAsync(plan));
        AwaitRepair(key);
    }

    void DamageBeforeRestore()
    {
        var key = AddVictim();
        Destroy(key);
        Reload(_ => { });
        AwaitRepair(key);
    }

    /// <summary>Only the killed standby's files, which have no names, still have the content.</summary>
    void DamageBeforeKill()
    {
        var key = AddVictim();
        site.Evict([Primary.Node]);
        Spoil(key);
        site.KillStandby(_app);
        Write("log", 0, 100);
        AwaitRepair(key);
    }

    /// <summary>The log changes an extent whose object is lost. A replay loses only that, and a copy has it.</summary>
    void LostUnderChanges()
    {
        var key = AddVictim();
        Write(Victim, _random.Next(ObjectBytes), 100);
        Change(2);
        site.Net.Run(2);
        Destroy(key);
        site.WithTool(_app, Head, (file, extents) =>
        {
            Assert.Throws<DatabaseException>(() => site.Await(() => file.UseAsync(to => Read(to, Open(to, Victim)))));
            site.Await(() => file.UseAsync(tree => tree.DeleteIfPresent([Victim])));
            site.Await(() => file.UseAsync(tree => Compare(Now.Remove(Victim), tree)));
            site.Await(() => extents.ReportDamageAsync(site.Store));
        });
        AwaitRepair(key);
    }

    void StandbyRepairs()
    {
        var key = AddVictim();
        site.Evict([Primary.Node]);
        Spoil(key);
        Assert.Throws<DatabaseException>(() => site.InApp(_app, tree => Read(tree, Open(tree, Victim))));
        AwaitRepair(key);
    }

    /// <summary>No copy has the content, so that file fails, and only that.</summary>
    void LostObject()
    {
        var key = AddVictim();
        site.Evict(site.World.Nodes);
        Spoil(key);
        Assert.Throws<DatabaseException>(() => site.InApp(_app, tree => Read(tree, Open(tree, Victim))));
        site.Until("the report", () => site.Locate(_app).Snapshot.Shared?.LostFiles?.Contains(Victim) == true);
        Assert.Equal(0, site.Net.Await(() => HistoryPruner.PruneAsync(site.Store, _app, null)));
        VolumeSite.FileOf(Primary).Dispose();
        Change(2);
        Delete(Victim);
        site.Prune(_app);
    }

    /// <returns>The key of an object that has only this file, and that no restore replays.</returns>
    string AddVictim()
    {
        site.AwaitStandby(_app);
        Delete(Victim);
        Write(Victim, 0, ObjectBytes);
        site.Net.Run(2);
        site.Prune(_app);
        site.Net.Run(2);
        return site.Objects(DatabaseObjects.PrefixOf(site.Locate(_app).Database.Id) + DatabaseObjects.Batch)[^1].Key;
    }

    public void Destroy(string key) => site.Await(() => site.Store.DeleteAsync([key]));

    /// <summary>Leaves valid records with another byte, which only the extent's sum reveals.</summary>
    void Spoil(string key)
    {
        var records = new RecordChunk().Decode(site.Net.Await(() => site.Store.FetchAsync(key)).Span).ToArray();
        records[ObjectBytes / 2] ^= 1;
        site.Await(() => site.Store.PutAsync(key, new RecordChunk().Encode(records)));
    }

    public void AwaitRepair(string key)
    {
        site.Until("the repair", () => site.Locate(_app) is { HasDamage: false, Snapshot.Shared.List: var list }
            && !site.Net.Await(() => SharedObjects.ReadListAsync(site.Store, list)).Exists(one => one.Key == key));
        site.Prune(_app);
    }

    void RemoveAll()
    {
        site.Note("removal");
        foreach (var app in _history.Keys)
            site.Call(AppCalls.Remove(app, withData: true, purges: true)).Open();
        site.Net.Run(2);
        site.World.LetPass(TimeSpan.FromDays(8));
        site.Net.Run(5);
        while (site.Net.Await(() => site.Store.CallToolAsync<DatabaseGarbage>(DatabaseToolCalls.Collect(null)))
            is { Deletions: [_, ..] due })
            site.Await(() => HistoryEraser.RunAsync(site.Store, due.Where(one => one.Database == due[0].Database)));
        Assert.Empty(site.Objects(DatabaseObjects.Prefix));
    }
}
