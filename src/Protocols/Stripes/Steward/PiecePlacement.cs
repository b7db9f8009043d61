using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What placement knows about a holder.</summary>
/// <param name="Zone">Null for a zone of its own.</param>
sealed record HolderSpace(Bytes32 Key, string? Zone, long Size, long Free, HolderCondition Condition)
{
    /// <summary>Equal for holders that may fail together.</summary>
    public string Domain { get; } = Zone?.ToUpperInvariant() ?? Key.ToString();

    /// <summary>It answers, and is not being emptied.</summary>
    public bool TakesPieces { get; init; } = true;

    /// <summary>Space at a rented holder that the budget keeps from new data.</summary>
    public long Withheld { get; init; }

    /// <summary>Space that new data leaves free. Freeing space takes rewrites and recovery points, which need some.
    /// </summary>
    public static long ReserveOf(long size, int pieceBytes) => Math.Min(size / 8, Math.Max(size / 32, 2L * pieceBytes));

    public long Reserve(int pieceBytes) => Math.Max(Withheld, ReserveOf(Size, pieceBytes));
}

/// <summary>Why a piece is stored, which decides how much of a holder's reserve it may use.</summary>
enum PiecePurpose
{
    NewData,

    /// <summary>A move or a rewrite.</summary>
    Relocation,

    /// <summary>Only a repair may use a faulty holder, as a doubtful copy is better than none.</summary>
    Repair,
    RecoveryPoint,
}

/// <summary>Chooses holders for a batch of pieces, and counts the space that they take. A holder gets at most one
/// piece of a stripe and a zone at most n - k. Healthy holders come first, then those with the most room.</summary>
sealed class PiecePlacement(IEnumerable<HolderSpace> holders, int pieceBytes)
{
    readonly Dictionary<Bytes32, HolderSpace> _holders = holders.ToDictionary(static holder => holder.Key);

    /// <param name="others">The holders of the stripe's other pieces.</param>
    /// <returns>Null if no holder qualifies.</returns>
    public Bytes32? Take(ErasureCode code, int length, IReadOnlyCollection<Bytes32> others, PiecePurpose purpose)
    {
        var best = Best(code, length, others, purpose);
        if (best is not null)
            Use(best.Key, length);
        return best?.Key;
    }

    /// <summary>Holders for all pieces of a new stripe; null if there are too few.</summary>
    public IReadOnlyList<Bytes32>? TakeAll(ErasureCode code, int length, PiecePurpose purpose)
    {
        var chosen = Fill(code, length, [], purpose);
        if (chosen.Count < code.N)
            return null;
        chosen.ForEach(key => Use(key, length));
        return chosen;
    }

    /// <summary>A healthy holder that has more room than <paramref name="from"/> even after taking its piece, so that
    /// rebalancing never moves a piece back.</summary>
    public Bytes32? TakeEmptier(ErasureCode code, int length, IReadOnlyCollection<Bytes32> others, Bytes32 from)
    {
        if (Best(code, length, others, PiecePurpose.NewData) is not { Condition: HolderCondition.Healthy } best
            || RoomOf(best.Key) - length < RoomOf(from) + length)
            return null;
        Use(best.Key, length);
        Use(from, -length);
        return best.Key;
    }

    /// <summary>The holder's room for new data; negative if its reserve is in use.</summary>
    public long RoomOf(Bytes32 holder) => RoomOf(_holders[holder], PiecePurpose.NewData);

    /// <summary>Says what is missing to place the rest of a stripe; null if nothing is.</summary>
    public Shortfall? Shortage(ErasureCode code, int length, IReadOnlyCollection<Bytes32> others, PiecePurpose purpose)
    {
        var chosen = Fill(code, length, others, purpose);
        var missing = code.N - chosen.Count;
        if (missing <= 0)
            return null;
        string[] zones = [.. FullDomains(code, chosen).Select(static holder => holder.Zone).OfType<string>()
            .Order(StringComparer.Ordinal)];
        var text = $"{missing} more {(missing == 1 ? "holder" : "holders")} with free space"
            + (zones.Length == 0 ? ""
                : $" outside {(zones.Length == 1 ? "zone" : "zones")} {string.Join(", ", zones)}");
        return new(text, IsOfSpace: true);
    }

    /// <summary>The bytes of blocks that fit on these holders when the pieces are distributed ideally.</summary>
    public static long Capacity(ErasureCode code, IEnumerable<HolderSpace> holders, int pieceBytes)
    {
        long[][] zones = [.. holders.GroupBy(static holder => holder.Domain)
            .Select(zone => zone.Select(holder => holder.Size - holder.Reserve(pieceBytes)).ToArray())];
        // Binary search for the total length of one piece of every stripe, which is also the most that a holder gets.
        var (low, high) = (0L, zones.Sum(static zone => zone.Sum()) / code.N);
        while (low < high)
        {
            var share = high - ((high - low) / 2);
            var placed = zones.Select(zone => zone.Sum(size => Math.Min(size, share)))
                .Sum(bytes => Math.Min(bytes, code.ZonePiecesMax * share));
            (low, high) = placed >= code.N * share ? (share, high) : (low, share - 1);
        }
        return low * code.K;
    }

    List<Bytes32> Fill(ErasureCode code, int length, IReadOnlyCollection<Bytes32> others, PiecePurpose purpose)
    {
        List<Bytes32> chosen = [.. others];
        while (chosen.Count < code.N && Best(code, length, chosen, purpose) is { } next)
            chosen.Add(next.Key);
        return chosen;
    }

    HolderSpace? Best(ErasureCode code, int length, IReadOnlyCollection<Bytes32> others, PiecePurpose purpose)
    {
        var full = FullDomains(code, others).Select(static holder => holder.Domain).ToHashSet();
        return _holders.Values
            .Where(holder => holder.TakesPieces && RoomOf(holder, purpose) >= length
                && (holder.Condition != HolderCondition.Faulty || purpose == PiecePurpose.Repair)
                && !others.Contains(holder.Key) && !full.Contains(holder.Domain))
            .MinBy(holder => (holder.Condition == HolderCondition.Faulty, holder.Condition == HolderCondition.Slow,
                -RoomOf(holder, purpose), holder.Key));
    }

    /// <summary>One holder of each zone that may get no further piece.</summary>
    IEnumerable<HolderSpace> FullDomains(ErasureCode code, IEnumerable<Bytes32> chosen)
        => chosen.Select(key => _holders.GetValueOrDefault(key)).OfType<HolderSpace>()
            .GroupBy(static holder => holder.Domain).Where(zone => zone.Count() >= code.ZonePiecesMax)
            .Select(static zone => zone.First());

    long RoomOf(HolderSpace holder, PiecePurpose purpose) => holder.Free - purpose switch
    {
        PiecePurpose.NewData => holder.Reserve(pieceBytes),
        PiecePurpose.RecoveryPoint => 0,
        _ => HolderSpace.ReserveOf(holder.Size, pieceBytes) / 2,
    };

    void Use(Bytes32 key, long bytes) => _holders[key] = _holders[key] with { Free = _holders[key].Free - bytes };
}
