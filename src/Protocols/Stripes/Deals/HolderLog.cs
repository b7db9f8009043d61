using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A holder's durable state. Each change is appended to a log before it is applied, and a snapshot replaces
/// the log once that has doubled.</summary>
sealed class HolderLog
{
    /// <summary>For the two kept recovery points, and an attempt that failed between them.</summary>
    public const int HeadersMax = 3;

    const int SlackBytes = 256 << 10, BytesPerPiece = Bytes32.Length + 4;

    readonly IHolderDisk _disk;
    readonly SortedSet<Bytes32> _damaged = [], _revoked = [];
    readonly List<((uint, ulong) Version, ReadOnlyMemory<byte> Bytes)> _headers = [];
    HashSet<Bytes32> _dropped = [];
    DealState _state;
    long _bytes;

    /// <exception cref="HolderDiskException">The log cannot be read.</exception>
    public HolderLog(IHolderDisk disk)
    {
        _disk = disk;
        disk.ReadLog(Apply);
        _state = DealState.Decode(disk.State);
        if (Deal.Pieces.Root != (Deal.Manifest?.ListRoot ?? default))
            throw new HolderDiskException("the piece list does not match its manifest");
    }

    enum Kind : byte
    {
        Credential = 1,
        Amendment,
        Header,
        Damage,
        ScrubPosition,

        // Written only for a deal on a chain.
        Retention,
        Standing,

        // Written only after a revocation or rotation.
        Certificate,
        SealedKeys,
        Revoked,

        // Written only for vouchers.
        Bill,
    }

    /// <summary>Names the account and its highest epoch; null until a member has called with the present key.
    /// </summary>
    public HolderCredential? Newest { get; private set; }

    /// <summary>Null while the account has its first key.</summary>
    public KeyCertificate? Certificate { get; private set; }

    /// <summary>What the owner of the <see cref="Certificate"/> needs to read the recovery points.</summary>
    public ReadOnlyMemory<byte> SealedKeys { get; private set; }

    public IReadOnlySet<Bytes32> Revoked => _revoked;

    public Deal Deal { get; private set; } = Deal.None;

    public SignedManifest? Signed { get; private set; }

    public (uint Epoch, ulong Number) HeaderVersion { get; private set; }

    public ReadOnlyMemory<byte> Header { get; private set; }

    public IReadOnlySet<Bytes32> Damaged => _damaged;

    public Bytes32 ScrubPosition { get; private set; }

    public RetainedLists Retained { get; private set; } = RetainedLists.None;

    public DealStanding Standing { get; private set; }

    public DealBill? Bill { get; private set; }

    /// <summary>It has a file of its own.</summary>
    public DealState State
    {
        get => _state;
        set
        {
            if (value != _state)
                _disk.State = value.Encode();
            _state = value;
        }
    }

    /// <summary>The pieces that have left a list since <see cref="SettleDrops"/>.</summary>
    public IReadOnlyCollection<Bytes32> Dropped => _dropped;

    /// <summary>Records that all drops were carried out, so that an old copy of the log cannot repeat them. The record
    /// is an empty list of damage.</summary>
    public void SettleDrops()
    {
        if (_dropped.Count > 0)
            Append(DamageRecord([], isDamaged: false));
    }

    /// <summary>Whether the current list or a retained one has this piece.</summary>
    public bool Keeps(Bytes32 root) => Deal.Pieces.Contains(root) || Retained.Dropped.Contains(root);

    /// <param name="age">How many newer headers there are.</param>
    public ReadOnlyMemory<byte> HeaderAt(int age) => _headers.ElementAtOrDefault(^(age + 1)).Bytes;

    public void Retain(IReadOnlyList<Bytes32> roots) => Append(RetentionRecord(roots));

    public void SetStanding(DealStanding standing)
    {
        if (standing != Standing)
            Append(Record(Kind.Standing, standing.Write));
    }

    public void SetBill(DealBill bill) => Append(Record(Kind.Bill, bill.Write));

    public void SetNewest(HolderCredential credential) => Append(Record(Kind.Credential, credential.Write));

    public void SetCertificate(KeyCertificate certificate) => Append(Record(Kind.Certificate, certificate.Write));

    public void SetSealedKeys(ReadOnlyMemory<byte> keys) => Append(SealedKeysRecord(keys));

    public void Revoke(IReadOnlyList<Bytes32> nodes) => Append(RevokedRecord(nodes));

    public void Amend(SignedManifest signed, PieceChanges changes) => Append(AmendmentRecord(signed, changes));

    public void SetHeader((uint, ulong) version, ReadOnlyMemory<byte> header) => Append(HeaderRecord(version, header));

    public void SetScrubPosition(Bytes32 root) => Append(ScrubRecord(root));

    /// <summary>Ignores unlisted pieces.</summary>
    public void Mark(IEnumerable<Bytes32> roots, bool isDamaged)
    {
        foreach (var batch in roots.Where(root => _damaged.Contains(root) != isDamaged && Deal.Pieces.Contains(root))
            .Chunk(PieceChanges.CountMax))
        {
            // Applied first, because damage must be reported even by a disk that no longer takes writes.
            var record = DamageRecord(batch, isDamaged);
            Apply(record);
            _disk.AppendLog(record);
        }
    }

    public void CompactIfDue()
    {
        var snapshotBytes = SealedKeys.Length
            + BytesPerPiece * (Deal.Pieces.Count + 2L * Retained.Dropped.Count + _damaged.Count);
        if (_bytes <= 2 * snapshotBytes + SlackBytes)
            return;
        // Set first, so that a full disk is not tried again at once.
        _bytes = snapshotBytes;
        _disk.ReplaceLog(Snapshot());
    }

    IEnumerable<byte[]> Snapshot()
    {
        if (Certificate is { } certificate)
            yield return Record(Kind.Certificate, certificate.Write);
        if (!SealedKeys.IsEmpty)
            yield return SealedKeysRecord(SealedKeys);
        if (_revoked.Count > 0)
            yield return RevokedRecord([.. _revoked]);
        if (Newest is { } newest)
            yield return Record(Kind.Credential, newest.Write);
        if (Signed is { } signed)
        {
            // Each list is written as its difference from the one before, and the current one comes last.
            var before = PieceList.Empty;
            foreach (var (index, list) in Retained.Lists.Append(Deal.Pieces).Index())
            {
                foreach (var changes in Difference(before, list))
                    yield return AmendmentRecord(signed, changes);
                if (index < Retained.Lists.Count)
                    yield return RetentionRecord([.. Retained.Roots]);
                before = list;
            }
        }
        if (Standing != default)
            yield return Record(Kind.Standing, Standing.Write);
        if (Bill is { } bill)
            yield return Record(Kind.Bill, bill.Write);
        foreach (var page in _damaged.Chunk(PieceChanges.CountMax))
            yield return DamageRecord(page, isDamaged: true);
        foreach (var (version, header) in _headers.DefaultIfEmpty())
            yield return HeaderRecord(version, header);
        yield return ScrubRecord(ScrubPosition);
    }

    static IEnumerable<PieceChanges> Difference(PieceList before, PieceList after)
    {
        var added = after.Where(piece => !before.Contains(piece.Root)).Chunk(PieceChanges.CountMax).DefaultIfEmpty([]);
        var dropped = before.Select(static piece => piece.Root).Where(root => !after.Contains(root));
        return added.Select(static page => new PieceChanges(page, []))
            .Concat(dropped.Chunk(PieceChanges.CountMax).Select(static page => new PieceChanges([], page)));
    }

    void Append(byte[] record)
    {
        _disk.AppendLog(record);
        Apply(record);
    }

    void Apply(byte[] record)
    {
        _bytes += record.Length;
        var reader = new CanonicalReader(record);
        switch ((Kind)reader.U8())
        {
            case Kind.Credential:
                Newest = HolderCredential.Read(ref reader);
                break;
            case Kind.Amendment:
                Signed = SignedManifest.Read(ref reader);
                var changes = PieceChanges.Read(ref reader);
                _dropped.UnionWith(changes.Dropped.Where(Deal.Pieces.Contains));
                Deal = new Deal(Signed.Manifest, Deal.Pieces.With(changes));
                _damaged.ExceptWith(changes.Dropped);
                Retained = Retained.After(changes, Deal.Pieces);
                break;
            case Kind.Header:
                HeaderVersion = (reader.U32(), reader.U64());
                Header = reader.Bytes(HolderRequest.HeaderBytesMax).ToArray();
                _headers.RemoveAll(old => old.Version == HeaderVersion);
                _headers.Add((HeaderVersion, Header));
                _headers.RemoveRange(0, Math.Max(0, _headers.Count - HeadersMax));
                break;
            case Kind.Damage:
                Action<IEnumerable<Bytes32>> mark = reader.Flag() ? _damaged.UnionWith : _damaged.ExceptWith;
                var roots = Canonical.ReadHashes(ref reader, PieceChanges.CountMax);
                mark(roots);
                if (roots is [])
                    _dropped = [];
                break;
            case Kind.ScrubPosition:
                ScrubPosition = reader.B32();
                break;
            case Kind.Retention:
                var retained = Retained.Dropped.Select(static piece => piece.Root);
                Retained = Retained.Only(Canonical.ReadHashes(ref reader, RetainedLists.CountMax), Deal.Pieces);
                _dropped.UnionWith(retained.Where(root => !Keeps(root)));
                break;
            case Kind.Standing:
                Standing = DealStanding.Read(ref reader);
                break;
            case Kind.Certificate:
                OnCertificate(KeyCertificate.Read(ref reader));
                break;
            case Kind.SealedKeys:
                SealedKeys = reader.Bytes(HolderRequest.SealedKeysBytesMax).ToArray();
                break;
            case Kind.Revoked:
                _revoked.UnionWith(Canonical.ReadHashes(ref reader, HolderRequest.RevokedMax));
                break;
            case Kind.Bill:
                Bill = DealBill.Read(ref reader);
                break;
            default:
                reader.Fail();
                break;
        }
        if (!reader.Complete)
            throw new HolderDiskException("the piece list was written by a newer program");
    }

    /// <summary>Forgets everything with which a thief of the earlier key could keep the members out: revocations, the
    /// account epoch, and the numbers of the headers.</summary>
    void OnCertificate(KeyCertificate certificate)
    {
        (Certificate, SealedKeys, Newest) = (certificate, default, null);
        _revoked.Clear();
        for (var i = 0; i < _headers.Count; i++)
            _headers[i] = (HeaderVersion = (0, (ulong)i), _headers[i].Bytes);
    }

    static byte[] SealedKeysRecord(ReadOnlyMemory<byte> keys)
        => Record(Kind.SealedKeys, writer => writer.Bytes(keys.Span));

    static byte[] RevokedRecord(IReadOnlyList<Bytes32> nodes)
        => Record(Kind.Revoked, writer => Canonical.WriteHashes(writer, nodes));

    static byte[] AmendmentRecord(SignedManifest signed, PieceChanges changes) => Record(Kind.Amendment, writer =>
    {
        signed.Write(writer);
        changes.Write(writer);
    });

    static byte[] HeaderRecord((uint Epoch, ulong Number) version, ReadOnlyMemory<byte> header)
        => Record(Kind.Header, writer =>
        {
            writer.U32(version.Epoch);
            writer.U64(version.Number);
            writer.Bytes(header.Span);
        });

    static byte[] DamageRecord(Bytes32[] roots, bool isDamaged) => Record(Kind.Damage, writer =>
    {
        writer.Flag(isDamaged);
        Canonical.WriteHashes(writer, roots);
    });

    static byte[] RetentionRecord(IReadOnlyList<Bytes32> roots)
        => Record(Kind.Retention, writer => Canonical.WriteHashes(writer, roots));

    static byte[] ScrubRecord(Bytes32 root) => Record(Kind.ScrubPosition, writer => writer.B32(root));

    static byte[] Record(Kind kind, Action<CanonicalWriter> fields)
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        writer.U8((byte)kind);
        fields(writer);
        return Scratch.Finish(output);
    }
}
