using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The <c>churn</c> workload: clients put, overwrite and delete a few keys through all nodes, and abandon some
/// uploads. It models each key's allowed values: the last acknowledged write, or any concurrent or unacknowledged
/// one.</summary>
sealed class ObjectChurn
{
    const string Bucket = "churn";

    /// <summary>The number of active keys. A key with an unacknowledged write is retired and replaced.</summary>
    const int NamesMax = 12;

    /// <summary>The value of an absent object.</summary>
    const string Nothing = "";

    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(30);

    readonly World _world;
    readonly List<Name> _names = [];
    int _next;

    internal ObjectChurn(World world) => _world = world;

    /// <summary>Changes objects at random times until the given one.</summary>
    internal void Add(WorkloadSettings settings, TimeSpan until)
    {
        while (_names.Count < NamesMax)
            _names.Add(new Name($"object-{++_next}"));
        Arm(settings, until, _world.Stream("workload:churn"));
    }

    /// <summary>Whether every key has an allowed value and reads back intact.</summary>
    internal bool AllAreWhole() => _world.Await(AllAreWholeAsync, TimeSpan.FromMinutes(10));

    /// <summary>Whether each node stores the blocks of the objects that are there, and no others.</summary>
    internal bool NothingIsLeft() => _world.Await(NothingIsLeftAsync, TimeSpan.FromMinutes(2));

    void Arm(WorkloadSettings settings, TimeSpan until, SimRandom random) => _world.After(
        random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            if (_world.Now >= until)
                return;
            _ = ChangeAsync(random.Below(NamesMax), random.Bytes(1 + random.Below(settings.Bytes)), random.Below(10),
                random.Below(_world.Nodes.Count));
            Arm(settings, until, random);
        });

    async Task ChangeAsync(int at, byte[] data, int kind, int index)
    {
        if (_world.Nodes[index] is not { IsUp: true, View: HouseView view })
            return;
        var name = _names[at];
        var files = view.Actors.Files;
        var etag = kind < 3 ? Nothing : Convert.ToHexStringLower(MD5.HashData(data));
        var change = name.Begin(etag);
        var isStored = false;
        try
        {
            await files.Ask<object>(new CreateBucket(Bucket), AskMax);
            isStored = kind < 3
                ? await files.Ask<object>(new DeleteObject(Bucket, name.Key), AskMax) is ObjectDeleted
                : await SimUpload.StoreAsync(
                    files, Bucket, name.Key, data, AskMax, isGivenUp: kind == 9) is not null;
        }
        catch (AskTimeoutException)
        {
            // It may have happened or happen later.
        }
        name.End(change, etag, isStored);
        if (!isStored && _names[at] == name)
            _names[at] = new Name($"object-{++_next}", name);
    }

    async Task<bool> AllAreWholeAsync()
    {
        var files = ((HouseView)_world.Core.First(node => node.IsUp).View!).Actors.Files;
        // Copy the list: a write that began before the horizon may still finish and replace a key.
        foreach (var name in _names.SelectMany(name => name.AndBefore()).ToList())
        {
            try
            {
                var found = await files.Ask<object>(new HeadObject(Bucket, name.Key), AskMax);
                var means = found is ObjectInfo info ? info.ETag
                    : found is FilesFailed { Error: FilesError.NoSuchKey or FilesError.NoSuchBucket } ? Nothing
                    : "no answer";
                if (!name.May(means))
                    return false;
                if (found is ObjectInfo there && await HashAsync(files, there) != means)
                    return false;
            }
            catch (AskTimeoutException)
            {
                return false;
            }
        }
        return true;
    }

    static async Task<string> HashAsync(IActorRef files, ObjectInfo info)
    {
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        for (var number = 0u; number < info.BlockCount; number++)
        {
            if (await files.Ask<object>(new ReadBlock(info, number), AskMax) is not BlockRead read)
                return "not whole";
            md5.AppendData(read.Plaintext.Span);
        }
        return Convert.ToHexStringLower(md5.GetHashAndReset());
    }

    async Task<bool> NothingIsLeftAsync()
    {
        var up = _world.Core.Where(node => node.IsUp).ToList();
        var files = ((HouseView)up[0].View!).Actors.Files;
        try
        {
            return await files.Ask<object>(new ListObjects(Bucket, "", "", "", FilesLimits.ListItemsMax), AskMax)
                    is ObjectPage page
                && up.All(node => node.Blobs.Count == page.Items.Sum(item => (int)item.BlockCount));
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>A key and its allowed values.</summary>
    sealed class Name(string key, Name? before = null)
    {
        readonly SortedSet<string> _possible = new([Nothing], StringComparer.Ordinal);
        int _open;
        int _begun;
        bool _isUnsure;

        public string Key => key;

        public IEnumerable<Name> AndBefore()
        {
            for (var name = this; name is not null; name = name.Before)
                yield return name;
        }

        Name? Before => before;

        public bool May(string etag) => _possible.Contains(etag);

        /// <returns>The write's number; 0 if another write is in progress.</returns>
        public int Begin(string etag)
        {
            _possible.Add(etag);
            _begun++;
            return _open++ == 0 ? _begun : 0;
        }

        public void End(int change, string etag, bool isDone)
        {
            _open--;
            _isUnsure |= !isDone;
            if (_isUnsure || change != _begun)
                return;
            _possible.Clear();
            _possible.Add(etag);
        }
    }
}
