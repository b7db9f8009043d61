using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The seats at one state. It is immutable, and replaced only when a seat changes.</summary>
sealed class Committee : ICanonical<Committee>
{
    static readonly TaggedHash Tag = new("qa/val/committee");

    public Committee(ImmutableArray<Seat> seats)
    {
        Seats = seats;
        Voters = Weighted(seats.Select(static seat => new Voter(seat.Address, seat.Key)));
        FounderSeats = seats.Count(static seat => seat.IsFounder);
        Root = Tag.Of(Canonical.ToArray(this));
    }

    /// <summary>Before consensus opens.</summary>
    public static Committee None { get; } = new([]);

    public ImmutableArray<Seat> Seats { get; }

    /// <summary>Each signing key with the number of its seats, by ascending address.</summary>
    public ImmutableArray<Voter> Voters { get; }

    /// <summary>The signing key of each seat.</summary>
    public IReadOnlyList<Bytes32> Keys => field ??= [.. Seats.Select(static seat => seat.Key)];

    public int FounderSeats { get; }

    public Bytes32 Root { get; }

    /// <summary>The Active members take the seats in turn, so the handover takes from all of them evenly.</summary>
    public static Committee OfFounders(ProverRing ring, int seats)
    {
        var founders = ring.Active(Bytes32.Zero);
        return new([.. Enumerable.Range(0, seats).Select(index => Seat.Of(founders[index % founders.Count].Member))]);
    }

    /// <param name="keys">One for each seat.</param>
    public static ImmutableArray<Voter> VotersOf(IEnumerable<Bytes32> keys)
        => Weighted(keys.Select(static key => new Voter(ChainHashes.AddressOf(key), key)));

    /// <summary>A seat of this signing address; null if it has none.</summary>
    public Seat? Find(Bytes32 address) => Seats.FirstOrDefault(seat => seat.Address == address);

    public Committee With(int index, Seat seat) => new(Seats.SetItem(index, seat));

    /// <summary>What a frame of this leader pays for; null before consensus opens.</summary>
    public SeatWork? WorkOf(Bytes32 leader) => Seats.IsEmpty ? null
        : new SeatWork(Seats.Length, Seats.Length - FounderSeats, Find(leader) is not { IsFounder: false });

    public void Write(CanonicalWriter writer) => Canonical.WriteList(writer, Seats);

    public static Committee Read(ref CanonicalReader reader)
        => new([.. Canonical.ReadList<Seat>(ref reader, ValidatorTerms.SeatsMax, Seat.BytesExact)]);

    static ImmutableArray<Voter> Weighted(IEnumerable<Voter> seats) => [.. seats.CountBy(static voter => voter)
        .Select(static pair => pair.Key with { Weight = pair.Value }).OrderBy(static voter => voter.Address)];
}
