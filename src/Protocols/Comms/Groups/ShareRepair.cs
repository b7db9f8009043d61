using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A share repair message: the request, a summand between helpers, or a helper's sum for the
/// requester.</summary>
sealed record ShareHelp(Bytes32 Epoch, ushort Asker, ushort[] Givers, Scalar Value) : QtrMessage
{
    public static ShareHelp Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.U16(), reader.Indices(), Scalar.Read(ref reader));

    public override void Write(CanonicalWriter writer)
    {
        writer.B32(Epoch);
        writer.U16(Asker);
        writer.Indices(Givers);
        Value.Write(writer);
    }
}

/// <summary>Share repair for a member that is new or was offline. Each of a threshold of helpers splits its Lagrange
/// term of the share among all helpers, and the requester sees only their sums. Messages never wait for this.</summary>
sealed class ShareRepair(GroupContext group, EpochRatchet ratchet) : IWritten
{
    readonly List<Tally> _tallies = [];

    public CommsError? On(IdentityAddress from, ShareHelp help)
    {
        if (!ratchet.HasKey || ratchet.Head is not { Header: { } header } head || head.Id.Hash != help.Epoch)
            return CommsError.EpochExpired;
        var (own, sender) = (header.Seats.SeatOf(group.Self), header.Seats.SeatOf(from));
        var (_, asker, givers, _) = help;
        if (givers.Length != header.Sharing.Threshold || givers[^1] > header.Seats.Length || givers.Contains(asker)
            || asker == 0 || asker > header.Seats.Length || sender != asker && !givers.Contains(sender))
            return CommsError.BadHeader;
        var tally = TallyOf(asker);
        if (tally is null && givers.Contains(own) && head.Share is { } share)
            tally = Split(help, own, share);
        if (tally is null || !tally.Sum.Givers.SequenceEqual(givers))
            return CommsError.NotAllowed;
        if (sender != asker)
            Count(tally, sender, help.Value);
        return null;
    }

    /// <summary>Asks for this member's share if it has none.</summary>
    /// <returns>False if no share of this key can be obtained.</returns>
    public bool Advance()
    {
        _tallies.RemoveAll(tally => tally.Sum.Epoch != ratchet.Head?.Id.Hash);
        if (!ratchet.HasKey || ratchet.Head is not { Share: null, Header: { } header } head)
            return true;
        var own = header.Seats.SeatOf(group.Self);
        if (TallyOf(own) is { } asked)
            return !asked.IsComplete;
        var givers = header.Seats.Where(member => ratchet.KeyInHead(member) is { HasShare: true })
            .Take(header.Sharing.Threshold).ToList();
        if (givers.Count < header.Sharing.Threshold)
            return ratchet.Absent.Any();
        var request = new ShareHelp(head.Id.Hash, own, [.. givers.Select(header.Seats.SeatOf)], default);
        _tallies.Add(new Tally(request, []));
        group.Post(givers, request);
        return true;
    }

    public void Write(CanonicalWriter writer) => writer.Each(_tallies, static (w, tally) =>
    {
        tally.Sum.Write(w);
        w.Indices(tally.Counted);
    });

    public void Restore(ref CanonicalReader reader)
        => _tallies.AddRange(reader.Stored(static (ref r) => new Tally(ShareHelp.Read(ref r), [.. r.Indices()])));

    Tally? TallyOf(ushort asker)
        => _tallies.Find(tally => tally.Sum.Asker == asker && tally.Sum.Epoch == ratchet.Head!.Id.Hash);

    Tally Split(ShareHelp help, ushort own, Scalar share)
    {
        var rest = Polynomial.Weight(own, help.Givers, help.Asker) * share;
        foreach (var giver in help.Givers.Where(giver => giver != own))
        {
            var summand = Scalar.Draw(group.Entropy);
            rest -= summand;
            group.Post(ratchet.Head!.Header!.Seats[giver - 1], help with { Value = summand });
        }
        var tally = new Tally(help with { Value = default }, []);
        _tallies.Add(tally);
        Count(tally, own, rest);
        return tally;
    }

    void Count(Tally tally, ushort giver, Scalar value)
    {
        if (!tally.Counted.Add(giver))
            return;
        var sum = tally.Sum = tally.Sum with { Value = tally.Sum.Value + value };
        if (!tally.IsComplete)
            return;
        var header = ratchet.Head!.Header!;
        if (header.Seats[sum.Asker - 1] != group.Self)
            group.Post(header.Seats[sum.Asker - 1], sum);
        else if (header.Sharing.HasShare(sum.Asker, sum.Value))
            ratchet.Head.Share = sum.Value;
        tally.Sum = sum with { Value = default };
    }

    sealed class Tally(ShareHelp sum, SortedSet<ushort> counted)
    {
        public ShareHelp Sum { get; set; } = sum;

        public SortedSet<ushort> Counted => counted;

        public bool IsComplete => counted.Count == Sum.Givers.Length;
    }
}
