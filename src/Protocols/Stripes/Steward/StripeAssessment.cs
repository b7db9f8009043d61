using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A piece on a holder that the stripe does not name for it.</summary>
/// <param name="Named">The holder that the stripe names, which has the piece too.</param>
sealed record SurplusCopy(HolderMonitor Holder, Bytes32 Root, HolderMonitor Named);

/// <summary>Compares a confirmed stripe with the holders' piece lists, and decides what its pieces need.</summary>
sealed class StripeAssessment
{
    readonly HolderRoster _roster;
    readonly List<int> _missing = [], _awaited = [];
    bool _isUrgent;

    public StripeAssessment(Stripe stripe, HolderRoster roster)
    {
        (Stripe, _roster, Locations) = (stripe, roster, [.. stripe.Holders!]);
        for (var index = 0; index < Locations.Length; index++)
            Locate(index);
        FindMisplaced();
    }

    public Stripe Stripe { get; }

    /// <summary>The holders register, corrected where only another holder serves a piece.</summary>
    public Bytes32[] Locations { get; }

    public bool NeedsCorrection => !Locations.SequenceEqual(Stripe.Holders!);

    /// <summary>The pieces that can be read now.</summary>
    public List<int> Available { get; } = [];

    /// <summary>How many more pieces may fail; negative if the stripe is unreadable.</summary>
    public int Spare => Available.Count - Stripe.K;

    /// <summary>Available pieces whose holder is being emptied, or that break a placement rule.</summary>
    public List<int> Misplaced { get; } = [];

    public List<SurplusCopy> Surplus { get; } = [];

    /// <summary>The pieces to rebuild now. A wide stripe is repaired lazily, since one read of k pieces rebuilds any
    /// number. Silent holders are awaited only while a piece can be spared.</summary>
    public IReadOnlyList<int> ToRebuild => Spare switch
    {
        < 0 => [],
        0 => [.. _missing, .. _awaited],
        _ => _isUrgent || Misplaced.Count > 0 || _missing.Count >= Math.Max(1, Stripe.Code.Parity / 3) ? _missing : [],
    };

    public bool MayReclaim => Available.Count < Locations.Length && _roster.All.Any(holder => ToReclaim(holder).Any());

    /// <summary>The unavailable pieces that this holder may have without listing them.</summary>
    public IEnumerable<PieceEntry> ToReclaim(HolderMonitor holder) => _missing.Concat(_awaited)
        .Where(index => holder.IsReachable && (Spare < 0 || Locations[index] == holder.Key))
        .Select(index => new PieceEntry(Stripe.Roots[index], Stripe.PieceLength)).Where(one => !holder.Lists(one.Root));

    void Locate(int index)
    {
        var (root, named) = (Stripe.Roots[index], _roster.Find(Locations[index]));
        var others = _roster.All.Where(holder => holder != named && holder.Lists(root));
        if (named?.Serves(root) == true)
        {
            Available.Add(index);
            Surplus.AddRange(others.Select(holder => new SurplusCopy(holder, root, named)));
        }
        else if (others.FirstOrDefault(holder => holder.Serves(root)) is { } other)
        {
            Available.Add(index);
            Locations[index] = other.Key;
        }
        else if (named is { IsReachable: false, IsLost: false, IsDraining: false })
            _awaited.Add(index);
        else
        {
            _missing.Add(index);
            _isUrgent |= named is null || named.IsDraining || named.Lists(root);
        }
    }

    void FindMisplaced()
    {
        var staying = new List<HolderRecord>();
        foreach (var index in Available)
        {
            var holder = _roster.Find(Locations[index])!;
            var inZone = holder.Record.Zone is not { } zone ? 0
                : staying.Count(other => zone.Equals(other.Zone, StringComparison.OrdinalIgnoreCase));
            if (holder.IsLeaving || inZone >= Stripe.Code.ZonePiecesMax
                || staying.Exists(other => other.Key == holder.Key))
                Misplaced.Add(index);
            else
                staying.Add(holder.Record);
        }
    }
}
