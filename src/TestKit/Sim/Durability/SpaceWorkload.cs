using QuilActors.Actors.Files;
using QuilActors.Actors.Spaces;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Devices that race to append to two private spaces, trim them and wait for entries, while any node sweeps.
/// After all members are restored, a device that is ahead uploads what is missing.</summary>
sealed class SpaceWorkload(Cluster cluster)
{
    public const string Kind = "spaces";
    public const string OneLog = "spaces-have-one-log", PartsStay = "named-parts-stay", Heals = "restored-spaces-heal";
    public const string Appended = "entry-appended", Conflicted = "entry-conflicted", Trimmed = "space-trimmed",
        Woken = "reader-woken", Healed = "space-healed", PartRead = "part-read";

    readonly SpaceClient _client = new(cluster);
    readonly Model[] _spaces = [new("one"), new("two")];
    readonly Dictionary<Bytes32, SpaceEntry> _written = [];
    readonly Dictionary<Bytes32, byte[]> _parts = [];
    int _restores;

    public void Add(WorkloadSettings settings)
    {
        cluster.SetUp(Kind, async node => await _client.EnableAsync(node)
            && await CreateAsync(node, _spaces[0]) && await CreateAsync(node, _spaces[1]));
        cluster.AddClients(settings, random => (random.Pick(_spaces), random.Below(10)) switch
        {
            ({ IsHealing: true }, _) => Task.CompletedTask,
            (var space, < 5) => WriteAsync(space, random),
            (var space, < 7) => Task.WhenAll(WriteAsync(space, random), WriteAsync(space, random)),
            (var space, < 8) => WaitAsync(space, cluster.Pick(random)),
            (var space, < 9) => FindLossAsync(space, cluster.Pick(random)),
            _ => cluster.FilesAsync(cluster.Pick(random), new SweepSpaces(SpaceClient.Bucket)),
        });
        cluster.RolledBack += OnRestored;
        foreach (var space in _spaces)
            cluster.Audits.Add(() => AuditAsync(space));
    }

    static bool IsTransient(object? answer)
        => answer is null or RelayRefused { Code: RelayCodes.Unavailable or RelayCodes.Limited };

    Task<bool> CreateAsync(SimNode node, Model space) => AppendAsync(node, space, space.Sample.Epoch(null));

    async Task WriteAsync(Model space, SimRandom random)
    {
        var (restores, sample, text) = (_restores, space.Sample, cluster.NewName("entry-"));
        if (await ReadAsync(space, cluster.Pick(random)) is not { Last: var last })
            return;
        var choice = random.Below(10);
        byte[][] parts = choice is 1 or 2 or 3 ? [SampleSpace.BoxOf($"part of {text}")] : [];
        foreach (var part in parts)
        {
            _parts.Add(SpaceParts.HashOf(part), part);
            await cluster.FilesAsync(cluster.Pick(random), sample.Part(last, part));
        }
        var entry = choice == 0 ? sample.Epoch(last, text) : sample.Data(last, text, parts: parts,
            floor: choice is 3 or 4 ? last.Position + 1 - random.Below(8) : 0, bytes: random.Below(8_000));
        // Some writers are late, so that their position has been filled and trimmed meanwhile.
        await cluster.SleepAsync(random.Chance(0.1) ? random.Below(30) : random.Below(30) / 1e3);
        if (restores == _restores)
            await AppendAsync(cluster.Pick(random), space, entry);
    }

    async Task<bool> AppendAsync(SimNode node, Model space, SpaceEntry entry)
    {
        _written[entry.Hash] = entry;
        cluster.OnWrite?.Invoke(node);
        var answer = await cluster.FilesAsync(node, space.Sample.Append(entry));
        Hit(Conflicted, answer is RelayRefused { Code: RelayCodes.Conflict });
        if (answer is not RelayDone)
            return false;
        cluster.World.Hit(Appended);
        See(space, entry);
        return true;
    }

    async Task WaitAsync(Model space, SimNode node)
    {
        var from = space.Log.Count;
        if (await cluster.FilesAsync(node, space.Sample.Read(from, waitSeconds: 20)) is not RelayPage page)
            return;
        Hit(Woken, page.Entries.Count > 0);
        foreach (var bytes in page.Entries)
            See(space, SpaceEntry.Decode(bytes)!);
    }

    /// <summary>A read has all that was seen before it began, apart from the data below its floor.</summary>
    async Task<SpaceLog?> ReadAsync(Model space, SimNode node)
    {
        var (end, restores) = (space.Log.Count, _restores);
        var answer = await _client.ReadAsync(node, space.Sample);
        if (restores != _restores || IsTransient(answer))
            return null;
        if (answer is not SpaceLog log)
        {
            cluster.Check(OneLog, space.Name, $"a read was answered with {answer}");
            return null;
        }
        See(space, log.Last);
        var wanted = space.Log.Take((int)log.Page.End).Where(one => !RelayRules.IsTrimmed(one.Header, log.Page.Floor));
        cluster.Check(OneLog, space.Name, log.Page.End < end ? $"it ends at {log.Page.End}, after {end} was seen"
            : log.Page.Floor != log.Last.Header.Floor ? "its floor is not that of its last entry"
            : wanted.Select(static one => one.Hash).SequenceEqual(log.Entries.Select(static one => one.Hash)) ? null
            : $"it has {string.Join(' ', log.Entries.Select(static one => one.Position))} at floor {log.Page.Floor}");
        Hit(Trimmed, log.Entries.Count < log.Page.End);
        return log;
    }

    /// <summary>An entry that was acknowledged or read is decided, and so are all before it.</summary>
    void See(Model space, SpaceEntry entry)
    {
        if (entry.Position > space.Log.Count)
            See(space, _written[entry.Header.Previous]);
        if (entry.Position == space.Log.Count)
            space.Log.Add(entry);
        var isOne = space.Log[(int)entry.Position].Hash == entry.Hash
            && (entry.Position == 0 || space.Log[(int)entry.Position - 1].Hash == entry.Header.Previous);
        cluster.Check(OneLog, space.Name, isOne ? null : $"position {entry.Position} was filled twice");
    }

    /// <returns>What could not be read, or null.</returns>
    async Task<string?> FindLossAsync(Model space, SimNode node)
    {
        var restores = _restores;
        if (space.IsHealing || await ReadAsync(space, node) is not { } log)
            return $"the space {space.Name} cannot be read at {node}";
        foreach (var (entry, hash) in log.Entries.SelectMany(entry => entry.Header.Parts, (e, hash) => (e, hash)))
        {
            var answer = await _client.ReadPartAsync(node, space.Sample, hash);
            var isIntact = answer is byte[] part && part.SequenceEqual(_parts[hash]);
            Hit(PartRead, isIntact);
            if (isIntact)
                continue;
            if (!IsTransient(answer) && restores == _restores
                && await ReadAsync(space, node) is { } later && later.Page.Floor <= entry.Position)
                cluster.Check(PartsStay, space.Name, $"a part of entry {entry.Position} was answered with {answer}");
            return $"a part of the space {space.Name} cannot be read at {node}";
        }
        return null;
    }

    void OnRestored()
    {
        var restores = ++_restores;
        foreach (var space in _spaces)
        {
            space.IsHealing = true;
            cluster.Spawn(async () =>
            {
                var random = cluster.World.Stream($"heal:{space.Name}:{restores}");
                while (restores == _restores && !await TryHealAsync(space, random, restores))
                    await cluster.SleepAsync(2);
            });
        }
    }

    async Task<bool> TryHealAsync(Model space, SimRandom random, int restores)
    {
        if (await cluster.FilesAsync(cluster.Pick(random), space.Sample.Read(long.MaxValue)) is not RelayPage page)
            return false;
        for (var position = (int)page.End; position < space.Log.Count; position++)
        {
            var entry = space.Log[position];
            var uploads = entry.Header.Parts.Select(hash => space.Sample.Part(entry, _parts[hash]));
            foreach (var request in uploads.Append<RelayRequest>(space.Sample.Append(entry)))
            {
                var answer = await cluster.FilesAsync(cluster.Pick(random), request);
                if (restores != _restores || IsTransient(answer))
                    return false;
                cluster.Check(Heals, space.Name, answer is RelayDone ? null : $"entry {position} got {answer}");
            }
            cluster.World.Hit(Healed);
        }
        space.IsHealing = restores != _restores;
        return true;
    }

    /// <summary>After a sweep, everything reads back, and no trimmed entry or part of one is stored.</summary>
    async Task<string?> AuditAsync(Model space)
    {
        if (await cluster.FilesAsync(cluster.Nodes[0], new SweepSpaces(SpaceClient.Bucket)) is not RelayDone)
            return "the spaces cannot be swept";
        foreach (var node in cluster.Nodes)
        {
            if (await FindLossAsync(space, node) is { } loss)
                return loss;
        }
        var listing = new ListObjects(SpaceClient.Bucket, "", "", "", FilesLimits.ListItemsMax);
        if (await cluster.FilesAsync(cluster.Nodes[0], listing) is not ObjectPage { IsTruncated: false } page)
            return "the relay's objects cannot be listed";
        var (digest, floor) = (RelayKeys.DigestOf(space.Sample.Id), space.Log[^1].Header.Floor);
        var parts = space.Log.Take((int)floor).SelectMany(static entry => entry.Header.Parts)
            .Select(hash => RelayKeys.Parts(digest, hash)).ToHashSet();
        return page.Items.FirstOrDefault(one => RelayKeys.PrefixOf(one.Key) is var prefix && (parts.Contains(prefix)
            || (prefix == RelayKeys.Segments(digest) && RelayFormat.HasDataBelow(one.Metadata, floor))))
            is { } garbage ? $"{garbage.Key} is trimmed, and still stored" : null;
    }

    void Hit(string name, bool hasHappened)
    {
        if (hasHappened)
            cluster.World.Hit(name);
    }

    sealed class Model(string name)
    {
        public string Name => name;

        public SampleSpace Sample { get; } = SampleSpace.Named(SpaceClient.Bucket, name);

        /// <summary>All entries that are known to be decided, including trimmed ones.</summary>
        public List<SpaceEntry> Log { get; } = [];

        public bool IsHealing { get; set; }
    }
}
