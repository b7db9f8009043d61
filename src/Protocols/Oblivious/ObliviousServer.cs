using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The current records and lists that an oblivious server offers.</summary>
public interface IRecordSource
{
    /// <summary>One record of 1 to 2,032 bytes per key; null if there are more than the given maximum.</summary>
    IEnumerable<KeyedRecord>? Records(Func<ulong, bool> isWanted, int countMax);

    /// <summary>1 to 16,384 items of at most 63 bytes; null if no list has that name.</summary>
    IReadOnlyList<byte[]>? ListOf(string name);
}

public sealed record ObliviousLimits
{
    /// <summary>With more changed keys a new epoch begins.</summary>
    public const int StashKeysMax = 2048;

    /// <summary>The total size of all main tables and their hints.</summary>
    public int TableBytesMax { get; init; } = 128 << 20;

    /// <summary>A table of more slots is scanned and not fetched whole.</summary>
    public int WholeSlotsMax { get; init; } = 1 << 14;

    /// <summary>Lookups and transfers of all clients together.</summary>
    public int LookupsPerHour { get; init; } = 4096;

    public int LookupsAtOnce { get; init; } = 256;
}

/// <summary>Answers <see cref="KeyedClient"/> and <see cref="PositionalClient"/>. A table is built when it is first
/// asked for, one at a time, by calls of <see cref="Work"/>.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class ObliviousServer(IRecordSource source, ObliviousLimits limits, Entropy entropy)
{
    internal const int EpochsMax = 8;
    internal const int ListsMax = 8;

    /// <summary>A table or list is protected from eviction for this long after a request.</summary>
    static readonly TimeSpan InUse = TimeSpan.FromSeconds(5);

    /// <summary>It bounds how long a deleted record stays in a main table.</summary>
    static readonly TimeSpan EpochMax = TimeSpan.FromHours(1);

    readonly List<Epoch> _epochs = [];
    readonly List<PositionalTable> _lists = [];
    TokenBucket? _lookups;

    public byte[] Answer(ReadOnlySpan<byte> request, Instant now)
    {
        var reader = new CanonicalReader(request);
        var (version, kind, expected, subject) = (reader.U8(), (RequestKind)reader.U8(), reader.U32(), reader.B32());
        if (!request.IsEmpty && version != Exchange.Version)
            return Exchange.Refusal(ObliviousStatus.OtherVersion);
        if (reader.Failed || expected > Exchange.ExpectedBytesMax)
            return Exchange.Refusal(ObliviousStatus.Malformed);
        _epochs.RemoveAll(epoch => now - epoch.Begun > EpochMax);
        var body = request[Exchange.HeadBytes..];
        var outcome = kind switch
        {
            RequestKind.Hello => Greet(body, now),
            RequestKind.Fetch => Fetch(TableOf(subject, now), body),
            RequestKind.Lookup => LookUp(TableOf(subject, now), body, now),
            RequestKind.OpenList => OpenList(subject, body, now),
            RequestKind.Extend or RequestKind.Transfer => GoOnWithList(kind, subject, body, now),
            _ => ObliviousStatus.Malformed,
        };
        return outcome.Body is { } reply ? Exchange.Reply(reply) : Exchange.Refusal(outcome.Status, expected);
    }

    /// <summary>The records with these keys have changed; null means that any may have.</summary>
    public void OnChanged(IReadOnlyCollection<ulong>? keys) => _epochs.ForEach(epoch => epoch.OnChanged(keys));

    /// <summary>A short step of building. False when there is nothing to do before the next request.</summary>
    public bool Work(Instant now)
    {
        if (_epochs.Find(static epoch => epoch.Main is null) is not { } next)
            return false;
        while (_epochs.Count > EpochsMax || _epochs.Sum(static epoch => epoch.Bytes) > limits.TableBytesMax)
        {
            var oldest = _epochs.Where(epoch => epoch != next).MinBy(static epoch => epoch.LastAsked)!;
            // The wait is bounded, or a table in constant use would block all others for an hour.
            if (now - oldest.LastAsked < InUse && now - next.Begun < 6 * InUse)
                return false;
            _epochs.Remove(oldest);
        }
        next.BuildOn();
        next.LastAsked = now;
        return true;
    }

    internal void Add(Epoch epoch) => _epochs.Add(epoch);

    Outcome Greet(ReadOnlySpan<byte> body, Instant now)
    {
        var reader = new CanonicalReader(body);
        var (bits, first) = (reader.U8(), reader.U64());
        if (!reader.Complete || bits > KeyRange.BitsMax)
            return ObliviousStatus.Malformed;
        var range = KeyRange.Around(first, bits);
        if (_epochs.Find(epoch => epoch.Range == range && !epoch.IsOutdated) is { Main: not null } ready)
        {
            ready.LastAsked = now;
            return ready.Offer(source);
        }
        if (_epochs.Exists(static epoch => epoch.Main is null))
            return ObliviousStatus.Busy;
        if (Plan(range, now) is not { } planned || planned.Bytes > limits.TableBytesMax)
            return ObliviousStatus.TooLarge;
        Add(planned);
        return ObliviousStatus.Busy;
    }

    Epoch? Plan(KeyRange range, Instant now)
    {
        // Free slots and the hint take two thirds of a large table at least.
        var (records, slotsLeft) = (new List<KeyedRecord>(), limits.TableBytesMax / Slots.SlotBytes / 3);
        if (source.Records(range.Has, slotsLeft) is not { } found)
            return null;
        foreach (var record in found)
        {
            if ((slotsLeft -= Slots.CountFor(record.Bytes.Length)) < 0)
                return null;
            records.Add(record);
        }
        var layout = TableLayout.For(new Bytes32(entropy(Bytes32.Length)), records, limits.WholeSlotsMax);
        return new Epoch(range, layout, records, entropy, now);
    }

    KeyedTable? TableOf(Bytes32 id, Instant now)
    {
        var epoch = _epochs.Find(epoch => epoch.Layout.Id == id);
        epoch?.LastAsked = now;
        return epoch?.Main;
    }

    static Outcome Fetch(KeyedTable? table, ReadOnlySpan<byte> body)
        => table is null ? ObliviousStatus.Stale
            : Exchange.Part(table.Download, body) is { } part ? part
            : ObliviousStatus.Malformed;

    Outcome LookUp(KeyedTable? table, ReadOnlySpan<byte> body, Instant now)
        => table is null ? ObliviousStatus.Stale
            : !TryPay(now) ? ObliviousStatus.OverQuota
            : table.Answer(body, entropy) is { } answer ? answer
            : ObliviousStatus.Malformed;

    Outcome OpenList(Bytes32 point, ReadOnlySpan<byte> body, Instant now)
    {
        var reader = new CanonicalReader(body);
        var name = reader.Text(PositionalTable.NameBytesMax);
        if (!reader.Complete || !Voprf.IsElement(point.ToArray()))
            return ObliviousStatus.Malformed;
        if (_lists.Count == ListsMax && _lists.RemoveAll(list => now - list.LastAsked >= InUse) == 0)
            return ObliviousStatus.Busy;
        if (source.ListOf(name) is not { } items)
            return ObliviousStatus.NoSuchList;
        _lists.Add(new PositionalTable(items, point, entropy) { LastAsked = now });
        return _lists[^1].Offer;
    }

    Outcome GoOnWithList(RequestKind kind, Bytes32 session, ReadOnlySpan<byte> body, Instant now)
    {
        if (_lists.Find(list => list.Session == session) is not { } list)
            return ObliviousStatus.Stale;
        list.LastAsked = now;
        if (kind == RequestKind.Extend && list.Extend(body) is { } challenge)
            return challenge;
        // Each further attempt at the check would leak a bit of the sender's secret.
        _lists.Remove(list);
        return kind == RequestKind.Extend ? ObliviousStatus.CheckFailed
            : !TryPay(now) ? ObliviousStatus.OverQuota
            : list.Transfer(body) is { } sealedPages ? sealedPages
            : ObliviousStatus.CheckFailed;
    }

    bool TryPay(Instant now)
    {
        var price = TimeSpan.FromHours(1) / limits.LookupsPerHour;
        _lookups ??= TokenBucket.OfTicks(price * limits.LookupsAtOnce);
        return _lookups.TryTake(price.Ticks, now.SinceOrigin);
    }

    readonly record struct Outcome(ObliviousStatus Status, byte[]? Body)
    {
        public static implicit operator Outcome(ObliviousStatus refusal) => new(refusal, null);

        public static implicit operator Outcome(byte[] body) => new(ObliviousStatus.Ok, body);
    }
}
