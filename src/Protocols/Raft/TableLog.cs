using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>A journal event of the Raft log, encrypted and bound to its sequence number.</summary>
sealed record TableEvent(byte[] Box) : ICanonical<TableEvent>
{
    public const string Manifest = "os.table.v1";

    public void Write(CanonicalWriter writer) => writer.Bytes(Box);

    public static TableEvent Read(ref CanonicalReader reader) => new(reader.Bytes(int.MaxValue).ToArray());
}

/// <summary>Raft's persistent state: currentTerm, votedFor, the last log position and the rows. Changes apply in memory
/// immediately; whatever needs them durable waits for <see cref="WhenStored"/>. Log compaction is incremental, because
/// one large snapshot would stall the replica: when the journal reaches twice the size of the rows, they are rewritten
/// in chunks between other events, and all earlier events can then be deleted.</summary>
sealed class TableLog
{
    internal const int DefaultSlackBytes = 2 << 20;

    const byte Version = 1;
    const int EventOverheadBytes = 256;

    readonly RotatingKey _key;
    readonly Entropy _entropy;
    readonly RowPager? _pager;
    Rows _rows;

    /// <summary>The replayed changes that <see cref="_rows"/> does not have yet.</summary>
    RowBuffer? _replayed;
    List<TableEvent> _unwritten = [];
    List<Action> _waiting = [];
    List<Action>? _writing;
    (Position Of, Rows Rows)? _snapshot;
    (long After, string From)? _compaction;
    long _events, _journalBytes;

    public TableLog(ReadOnlyMemory<byte> key, Entropy entropy)
        : this(RotatingKey.Fixed(key), entropy, null)
    {
    }

    internal TableLog(RotatingKey key, Entropy entropy, RowPager? pager)
        => (_key, _entropy, _pager, _rows, Tail) = (key, entropy, pager, Rows.EmptyWith(pager), new RaftTail(pager));

    enum Kind : byte
    {
        Changes,
        SnapshotBegun,
        SnapshotChunk,
        SnapshotEnded,
    }

    public long Term { get; private set; }

    public Position Position { get; private set; }

    public Rows Rows
    {
        get
        {
            ApplyReplayed();
            return _rows;
        }
    }

    /// <summary>The compaction point: events up to this sequence number can be deleted.</summary>
    public long Needless { get; private set; }

    /// <summary>How far the journal may exceed twice the size of the rows.</summary>
    internal int SlackBytes { get; init; } = DefaultSlackBytes;

    internal Bytes32 VotedFor { get; private set; }

    internal RaftTail Tail { get; private set; }

    internal int SnapshotOffset => _snapshot?.Rows.Count ?? 0;

    /// <exception cref="InvalidDataException">The key, sequence number or format version is wrong.</exception>
    public void Replay(long number, TableEvent stored)
    {
        var reader = new CanonicalReader(_key.Unwrap(stored.Box, AssociatedData(number))
            ?? throw new InvalidDataException($"cannot decrypt service table event {number} with this cluster key"));
        reader.Version(Version);
        var kind = (Kind)reader.U8();
        (Term, VotedFor, _events) = (reader.I64(), reader.B32(), number);
        var (position, rows) = (Position.Read(ref reader), Row.ReadAll(ref reader));
        if (!reader.Complete || !Enum.IsDefined(kind))
            throw new InvalidDataException($"service table event {number} is from a newer version of this program");
        // Without the tail, a follower that lacks a single entry would need a snapshot after a restart.
        if (kind == Kind.Changes && Position != default && position.Index == Position.Index + 1)
            Tail.Add(new RaftEntry(Position, position.Term, rows));
        if (kind == Kind.Changes)
            (_replayed ??= new()).Add(rows);
        if (_pager is null || _replayed?.Bytes > _pager.BufferBytes)
            ApplyReplayed();
        Apply(kind, position, rows, _rows);
    }

    /// <summary>The events to write next, atomically; call <see cref="OnWritten"/> afterwards. Empty while a write is
    /// in progress.</summary>
    public IReadOnlyList<TableEvent> TakeWrite()
    {
        if (_writing is not null)
            return [];
        Compact();
        if (_unwritten.Count == 0)
            return [];
        (var events, _unwritten, _writing, _waiting) = (_unwritten, [], _waiting, []);
        return events;
    }

    public void OnWritten()
    {
        (var done, _writing) = (_writing!, null);
        done.ForEach(static action => action());
    }

    /// <summary>Runs the action once all changes made so far are durable.</summary>
    internal void WhenStored(Action action)
    {
        if ((_unwritten.Count > 0 ? _waiting : _writing) is { } later)
            later.Add(action);
        else
            action();
    }

    internal void SaveTermAndVote(long term, Bytes32 votedFor)
    {
        (Term, VotedFor) = (term, votedFor);
        Store(Kind.Changes, Position, []);
    }

    /// <param name="result">The rows with the entry applied, if the caller already has them.</param>
    internal void Append(RaftEntry entry, Rows? result = null, (long From, long BytesMax) keep = default)
    {
        Invariant.Require(entry.Previous == Position, "an entry follows the newest one");
        Store(Kind.Changes, entry.Position, entry.Changes, result);
        Tail.Add(entry, keep);
    }

    /// <summary>The entries after a follower's position. Null if it needs a snapshot, because it is too far behind or
    /// its log has diverged.</summary>
    internal List<RaftEntry>? EntriesAfter(Position held) => held == Position ? [] : Tail.After(held);

    /// <summary>Stores a snapshot chunk. The current rows stay until the last chunk arrives, so a replica never holds
    /// less than it has acknowledged.</summary>
    internal void InstallSnapshotChunk(TableMessage.InstallSnapshot part)
    {
        if (!Position.IsBehind(part.LastIncluded))
            return;
        if (part.Offset == 0)
            Store(Kind.SnapshotBegun, part.LastIncluded, []);
        if (_snapshot?.Of == part.LastIncluded && SnapshotOffset == part.Offset)
            Store(part.IsLast ? Kind.SnapshotEnded : Kind.SnapshotChunk, part.LastIncluded, part.Rows);
    }

    void Compact()
    {
        if (_compaction is null && _snapshot is null && _journalBytes > (2 * Rows.Bytes) + SlackBytes)
            (_compaction, _journalBytes) = ((_events, ""), 0);
        if (_compaction is not var (after, from) || _snapshot is not null)
            return;
        var place = Rows.PlaceOf(from);
        var part = Rows.PartAt(place);
        Store(Kind.Changes, Position, part, Rows);
        _compaction = place + part.Count < Rows.Count ? (after, part[^1].Key + '\0') : null;
        if (_compaction is null)
            WhenStored(() => Needless = after);
    }

    void Store(Kind kind, Position position, IReadOnlyList<Row> rows, Rows? result = null)
    {
        Apply(kind, position, rows, result);
        var plain = Fields.Join(writer =>
        {
            writer.U8(Version);
            writer.U8((byte)kind);
            writer.I64(Term);
            writer.B32(VotedFor);
            position.Write(writer);
            Row.WriteAll(writer, rows);
        });
        _unwritten.Add(new TableEvent(_key.Wrap(plain, AssociatedData(++_events), _entropy)));
        Array.Clear(plain);
    }

    void Apply(Kind kind, Position position, IReadOnlyList<Row> rows, Rows? result)
    {
        _journalBytes += EventOverheadBytes + rows.Sum(row => row.Bytes);
        if (kind == Kind.Changes)
        {
            (_rows, Position, _snapshot) = (result ?? Rows.With(rows), position, null);
            return;
        }
        // Compaction may have deleted the start of a snapshot; a full rewrite of the rows then follows in the journal.
        var copied = ((kind == Kind.SnapshotBegun ? null : _snapshot?.Rows) ?? Rows.EmptyWith(_pager)).With(rows);
        _snapshot = (position, copied);
        if (kind != Kind.SnapshotEnded)
            return;
        (_rows, _replayed, Position, _snapshot, Tail) = (copied, null, position, null, new RaftTail(_pager));
    }

    void ApplyReplayed()
    {
        if (_replayed is not null)
            (_rows, _replayed) = (_rows.With(_replayed), null);
    }

    static byte[] AssociatedData(long number) => Fields.Join(writer => writer.I64(number));
}
