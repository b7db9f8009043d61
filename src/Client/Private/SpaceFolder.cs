using System.Collections.Immutable;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Client.Private;

/// <summary>The files of one space on a device: its state, its history, its recent ciphertext and its parts. Only parts
/// may be used without the lock.</summary>
sealed class SpaceFolder(DeviceFolder device, string path)
{
    /// <summary>A graph's entries outlive a snapshot, so that a reader who keeps up need not load it.</summary>
    static readonly TimeSpan KeptAfterSnapshot = TimeSpan.FromHours(1);

    static readonly TimeSpan Day = TimeSpan.FromDays(1);

    readonly RecordLog _history = new(device, Path.Combine(path, "history"));
    readonly RecordLog _recent = new(device, Path.Combine(path, "recent"));
    readonly string _state = Path.Combine(path, "state"), _parts = Path.Combine(path, "parts");

    /// <summary>The segment of the history as it was read last, whose records a follower need not read again.</summary>
    Segment _read;

    public bool Exists => File.Exists(_state);

    public long Bytes
        => new DirectoryInfo(path).EnumerateFiles("*", SearchOption.AllDirectories).Sum(one => one.Length);

    public Task<IDisposable> LockAsync(CancellationToken cancel)
    {
        DeviceFolder.CreateDirectory(path);
        return FolderLock.TakeAsync(Path.Combine(path, "lock"), cancel);
    }

    public StoredSpace? Load() => Exists ? StoredSpace.Decode(device.Unwrap(_state, File.ReadAllBytes(_state))) : null;

    /// <summary>Commits a state with the records that it lists, and then erases what it no longer lists.</summary>
    public void Save(StoredSpace stored, StoredSpace? before)
    {
        AtomicFile.Replace(_state, device.Wrap(_state, stored.Encode()), isSecret: true);
        if (before is null || stored.State.Floor != before.State.Floor
            || Differ(stored.History, before.History) || Differ(stored.Recent, before.Recent))
        {
            _history.Sweep(stored.History);
            _recent.Sweep(stored.Recent);
            SweepParts(stored);
        }

        static bool Differ(ImmutableList<Segment> one, ImmutableList<Segment> other)
            => one.Count != other.Count || one.FirstOrDefault().First != other.FirstOrDefault().First;
    }

    public async Task EraseAsync(CancellationToken cancel)
    {
        using (await LockAsync(cancel))
        {
            File.Delete(_state);
            foreach (var folder in Directory.GetDirectories(path))
                Directory.Delete(folder, recursive: true);
        }
        Directory.Delete(path, recursive: true);
    }

    /// <summary>Writes entries to both logs. They count once the result is saved.</summary>
    public StoredSpace Append(StoredSpace stored, IReadOnlyList<(SpaceItem Item, RecentEntry Entry)> entries)
    {
        var now = device.Clock.Stamp;
        var span = stored.State.Settings is { CanBeTrimmed: true } ? Day : TimeSpan.MaxValue;
        return stored with
        {
            History = _history.Append(
                stored.History, [.. entries.Select(one => (one.Item.Position, one.Item.Encode()))], now, span),
            Recent = _recent.Append(
                stored.Recent, [.. entries.Select(one => (one.Item.Position, one.Entry.Encode()))], now, Day),
        };
    }

    /// <summary>The same object if no segment has expired.</summary>
    public StoredSpace WithoutExpired(StoredSpace stored)
    {
        var (now, settings) = (device.Clock.Now, stored.State.Settings);
        var keep = settings is { Keep.Ticks: > 0 } ? settings.Keep : TimeSpan.MaxValue;
        var end = settings?.Use == SpaceUse.Graph ? stored.State.Floor
            : stored.History is [var first, ..] && IsOlder(first, keep) != false ? ExpiredEnd(stored, 0) : 0;
        var history = stored.History.TakeWhile(one => one.End <= end
            && (settings?.Use != SpaceUse.Graph || IsOlder(one, KeptAfterSnapshot) != false)).Count();
        // These are the last days of use, so that a device can still heal a restore after a long absence.
        var recent = TwoClocks.CountExpired(stored.Recent.Select(one => IsOlder(one, SpaceLimits.KeptForRestores)
            is not true and var verdict ? verdict
            : IsOlder(one, keep) == true || stored.Recent[^1].Touched - one.Touched > SpaceLimits.KeptForRestores));
        return history + recent == 0 ? stored : stored with
        {
            History = stored.History.RemoveRange(0, history),
            HistoryStart = Math.Max(stored.HistoryStart, history == 0 ? 0 : stored.History[history - 1].End),
            Recent = stored.Recent.RemoveRange(0, recent),
        };

        bool? IsOlder(Segment one, TimeSpan age)
            => now.HasExpired(one.Touched.ToInstant(), one.Touched.ToInstant(), age);
    }

    /// <summary>The position after the entries of a chat that have expired by both clocks, from a position on.
    /// </summary>
    public long ExpiredEnd(StoredSpace stored, long from)
    {
        if (stored.State.Settings is not { Keep.Ticks: > 0 } settings)
            return 0;
        var (now, end) = (device.Clock.Now, Math.Max(stored.HistoryStart, from));
        foreach (var item in History(stored, end))
        {
            // An entry without a usable date expires with a later one, or with the floor.
            var hasExpired = item.HasExpired(now, settings.Keep);
            if (hasExpired == false)
                break;
            end = hasExpired ?? item.Position < stored.State.Floor ? item.Next : end;
        }
        return end;
    }

    /// <summary>The items from a position to the end of their segment; none at the end of the history.</summary>
    public List<SpaceItem> ReadSegment(StoredSpace stored, long from)
    {
        if (stored.History.FindIndex(one => one.End > from) is not (>= 0 and var index))
            return [];
        var segment = stored.History[index];
        var isContinued = (_read.First, _read.Begun) == (segment.First, segment.Begun) && _read.End <= from;
        var offset = isContinued ? _read.Bytes : 0;
        List<SpaceItem> items =
            [.. _history.Read(segment, offset).Select(SpaceItem.Decode).Where(item => item.Position >= from)];
        _read = segment;
        return items;
    }

    public IEnumerable<SpaceItem> History(StoredSpace stored, long from)
        => stored.History.Where(one => one.End > from).SelectMany(one => _history.Read(one)).Select(SpaceItem.Decode)
            .Where(item => item.Position >= from);

    public IEnumerable<RecentEntry> Recent(StoredSpace stored, long from)
        => stored.Recent.Where(one => one.End > from).SelectMany(one => _recent.Read(one)).Select(RecentEntry.Decode)
            .Where(one => one.Entry.Position >= from);

    /// <summary>Null if the part is not cached, or is damaged.</summary>
    public byte[]? ReadPart(Bytes32 hash)
    {
        try
        {
            var part = File.ReadAllBytes(FileOf(hash));
            return SpaceParts.HashOf(part) == hash ? part : null;
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Two processes may download the same part, so each writes under a name of its own.</summary>
    public void StorePart(Bytes32 hash, byte[] part)
    {
        DeviceFolder.CreateDirectory(_parts);
        var own = Path.Combine(_parts, Path.GetRandomFileName());
        AtomicFile.Replace(own, part, isSecret: true);
        File.SetLastWriteTimeUtc(own, device.Clock.Stamp.UtcDateTime);
        File.Move(own, FileOf(hash), overwrite: true);
    }

    void SweepParts(StoredSpace stored)
    {
        if (!Directory.Exists(_parts))
            return;
        var oldest = device.Clock.Now.Earliest - SpaceLimits.KeptForRestores;
        var old = Directory.GetFiles(_parts)
            .Where(file => File.GetLastWriteTimeUtc(file).Ticks < oldest.Ticks).ToList();
        if (old.Count == 0)
            return;
        var named = History(stored, stored.State.Floor).SelectMany(static item => item.Parts);
        foreach (var file in old.Except(named.Concat(stored.Draft?.Parts ?? []).Select(FileOf)))
            File.Delete(file);
    }

    string FileOf(Bytes32 hash) => Path.Combine(_parts, hash.ToString());
}
