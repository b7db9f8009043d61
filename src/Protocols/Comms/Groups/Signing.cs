using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The voters for a change sign it by FROST, within one epoch. Each gathers a signature of its own, so none is
/// the one that all wait for. Nonces exist in memory only: any stored state may be an older copy, and a second
/// signature with the same nonces reveals the share.</summary>
sealed class Signing(GroupContext group, EpochRatchet ratchet, Change change, Bytes32 epoch) : IWritten
{
    /// <summary>A stored offer may have nonces here. They are skipped, and written as zeros.</summary>
    const int UnusedBytes = 64;

    readonly SortedSet<ushort> _offeredTo = [];

    /// <summary>For each open offer; null if it was made before a restart.</summary>
    readonly SortedDictionary<ushort, FrostNonces?> _nonces = [];
    readonly List<FrostCommitment> _offers = [];
    readonly SortedDictionary<ushort, Scalar> _parts = [];
    SignRequest? _request;

    public Bytes32 Epoch => epoch;

    /// <summary>A member has asked for a part whose nonces were lost in a restart.</summary>
    public bool IsStalled { get; private set; }

    EpochHeader Header => ratchet.Head!.Header!;

    ushort Own => Header.Seats.SeatOf(group.Self);

    public CommsError? On(IdentityAddress from, SigningMessage letter)
    {
        var sender = Header.Seats.SeatOf(from);
        switch (letter)
        {
            case SignOffer { Commitment: var offer }
                when offer.Signer == sender && !_offers.Exists(known => known.Signer == sender):
                _offers.Add(offer);
                return null;
            case SignRequest request when _nonces.TryGetValue(sender, out var nonces):
                if (nonces is null)
                {
                    IsStalled = true;
                    return null;
                }
                if (!request.Signers.Contains(nonces.Commit(Own))
                    || request.Signers.DistinctBy(static one => one.Signer).Count() != request.Signers.Length)
                    return CommsError.BadHeader;
                _nonces.Remove(sender);
                group.Post(from, new SignPart(change, epoch, PartOf(request, nonces)));
                return null;
            case SignPart { Part: var part } when _request is not null:
                if (FrostOf(_request).IsPart(sender, Header.Sharing.At(sender), part))
                    _parts[sender] = part;
                else
                    group.Blame(from, Offence.WrongShare);
                return null;
            default:
                return CommsError.Replay;
        }
    }

    /// <returns>The signed change, once it is complete.</returns>
    public Act? Advance(IEnumerable<IdentityAddress> voters)
    {
        if (ratchet.Head!.Share is not { } share)
            return null;
        foreach (var voter in voters.Where(voter => ratchet.KeyInHead(voter) is not null))
        {
            var seat = Header.Seats.SeatOf(voter);
            if (!_offeredTo.Add(seat))
                continue;
            var offered = _nonces[seat] = FrostNonces.Draw(share, group.Entropy);
            group.Post(voter, new SignOffer(change, epoch, offered.Commit(Own)));
        }
        var others = Header.Sharing.Threshold - 1;
        if (_request is null && _offers.Count >= others)
        {
            var nonces = FrostNonces.Draw(share, group.Entropy);
            _request = new(
                change, epoch, ratchet.SaidBy(change.Member.Address), [nonces.Commit(Own), .. _offers.Take(others)]);
            _parts[Own] = PartOf(_request, nonces);
            group.Post(_request.Signers.Select(one => Header.Seats[one.Signer - 1]), _request);
        }
        return _parts.Count == _request?.Signers.Length
            ? new Act(change, _request.Said, Header.Key, FrostOf(_request).Join(_parts.Values))
            : null;
    }

    public static Signing Read(ref CanonicalReader reader, GroupContext group, EpochRatchet ratchet, Change change)
    {
        var signing = new Signing(group, ratchet, change, reader.B32()) { _request = reader.Maybe(SignRequest.Read) };
        signing._offeredTo.UnionWith(reader.Indices());
        signing._offers.AddRange(reader.Stored(FrostCommitment.Read));
        foreach (var seat in reader.Indices())
        {
            reader.Raw(UnusedBytes);
            signing._nonces[seat] = null;
        }
        foreach (var seat in reader.Indices())
            signing._parts[seat] = Scalar.Read(ref reader);
        return signing;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(epoch);
        writer.Maybe(_request);
        writer.Indices(_offeredTo);
        writer.Each(_offers, static (w, offer) => offer.Write(w));
        writer.Indices(_nonces.Keys);
        writer.Raw(new byte[_nonces.Count * UnusedBytes]);
        writer.Indices(_parts.Keys);
        foreach (var part in _parts.Values)
            part.Write(writer);
    }

    Scalar PartOf(SignRequest request, FrostNonces nonces)
        => FrostOf(request).SignPart(Own, ratchet.Head!.Share!.Value, nonces);

    Frost FrostOf(SignRequest request)
        => new(Header.Sharing.Key, request.Signers, Act.TextOf(group.Roster.Group, change, request.Said));
}
