using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The root of a recovery point, which every holder keeps in encrypted form. That of a scheduled backup
/// has no fingerprint, code, holders or segments.</summary>
sealed record RecoveryHeader
{
    /// <summary>The space for all holders' addresses.</summary>
    const int AddressBytesMax = 24 << 10;

    public required RecoveryPointView Point { get; init; }

    /// <summary>The writer's genesis, with the current number of shards and the level of its formats, at which a
    /// restored chain begins.</summary>
    public required string GenesisJson { get; init; }

    public required uint Epoch { get; init; }

    /// <summary>That of the key which encrypts the header. It is not stored.</summary>
    public uint KeyEpoch { get; init; }

    /// <summary>The contents of the root access key's file.</summary>
    public required ReadOnlyMemory<byte> RootAccessKey { get; init; }

    /// <summary>The Raft term of the service table's rows.</summary>
    public required long TableTerm { get; init; }

    /// <summary>See <see cref="AccountFingerprint"/>.</summary>
    public UInt128 Fingerprint { get; init; }

    public ErasureCode Code { get; init; }

    public IReadOnlyList<HolderRecord> Holders { get; init; } = [];

    public SegmentLink Last { get; init; } = new([], []);

    /// <exception cref="GenesisException">It needs a newer program.</exception>
    public Genesis Genesis => field ??= GenesisFile.Parse(GenesisJson);

    /// <summary>Orders headers. The time only orders those of one recovery point; see <see cref="For"/>.</summary>
    public (uint KeyEpoch, uint Epoch, ulong Number, Instant Time) Rank => (KeyEpoch, Epoch, Point.Number, Point.Time);

    /// <summary>The holders that count towards its quorum.</summary>
    public IReadOnlyList<HolderRecord> Voters => VotersOf(Code, Holders);

    public int Quorum => QuorumOf(Code, Voters.Count);

    /// <summary>Draining holders do not count, since they will be stopped, unless too few others are left.</summary>
    public static IReadOnlyList<HolderRecord> VotersOf(ErasureCode code, IReadOnlyList<HolderRecord> holders)
        => holders.Where(static holder => holder.State == HolderState.InUse).ToList() is var staying
            && staying.Count > code.Parity ? staying : holders;

    /// <summary>How many holders must store a header before it counts. A restore that misses fewer has seen it.
    /// </summary>
    public static int QuorumOf(ErasureCode code, int holders)
        => Math.Min(holders, Math.Max(code.Parity + 1, (holders + 1) / 2));

    public static RecoveryHeader Read(ref CanonicalReader reader) => new()
    {
        Point = new RecoveryPointView(reader.U64(), new Instant(reader.I64()), reader.I64(), reader.I64(), reader.I64(),
            reader.I64(), reader.I64()),
        GenesisJson = reader.Text(HolderRequest.HeaderBytesMax),
        Epoch = reader.U32(),
        RootAccessKey = reader.Bytes(HolderRequest.HeaderBytesMax).ToArray(),
        TableTerm = reader.I64(),
        Fingerprint = reader.U128(),
        Code = new ErasureCode(reader.U8(), reader.U8()),
        Holders = reader.List(int.MaxValue, Bytes32.Length, HolderRecord.Read),
        Last = SegmentLink.Read(ref reader),
    };

    /// <summary>The same recovery point for these holders. If they differ, its time is one tick later, which ranks it
    /// higher without a further field.</summary>
    public RecoveryHeader For(IReadOnlyList<HolderRecord> holders) => Names(holders) ? this
        : this with { Holders = holders, Point = Point with { Time = Point.Time + TimeSpan.FromTicks(1) } };

    public bool Names(IReadOnlyList<HolderRecord> holders) => Fields.Join(writer => Write(writer, holders))
        .SequenceEqual(Fields.Join(writer => Write(writer, Holders)));

    /// <summary>Leaves out the access key.</summary>
    public override string ToString() => $"recovery point {Point.Number}";

    /// <summary>The genesis of the network that continues the account with one member.</summary>
    public Genesis Successor(Bytes32 member, uint epoch, Instant now, Entropy random) => Genesis with
    {
        FirstFilter = Genesis.FirstFilter,
        Filter = new Bytes32(random(Bytes32.Length)),
        Seed = random(Bytes32.Length),
        TimeMs = now.UnixMilliseconds,
        MemberKeys = [member],
        AccountEpoch = epoch,
    };

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Point.Number);
        writer.I64(Point.Time.Ticks);
        foreach (var count in (long[])[Point.Bytes, Point.Objects, Point.Statements, Point.Rows, Point.OmittedObjects])
            writer.I64(count);
        writer.Text(GenesisJson);
        writer.U32(Epoch);
        writer.Bytes(RootAccessKey.Span);
        writer.I64(TableTerm);
        writer.U128(Fingerprint);
        writer.U8((byte)Code.K);
        writer.U8((byte)Code.N);
        Write(writer, Holders);
        Last.Write(writer);
    }

    static void Write(CanonicalWriter writer, IReadOnlyList<HolderRecord> holders)
    {
        writer.Count(holders.Count);
        foreach (var holder in holders)
            Shorten(holder, AddressBytesMax / holders.Count).Write(writer);
    }

    static HolderRecord Shorten(HolderRecord holder, int bytes) => holder with
    {
        Addresses = [.. holder.Addresses.TakeWhile((address, at) => (bytes -= address.Length) >= 0 || at == 0)],
    };
}
