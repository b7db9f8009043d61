using System.Security.Cryptography;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>One attempt at Pedersen's distributed key generation. A first attempt confirms as early as possible, in two
/// hops. A retry waits out every phase, so that all members see the same complaints and answers.</summary>
sealed class Dkg : IWritten
{
    const byte FailuresMax = 32;

    /// <summary>Others may begin a phase later and need one more for answers.</summary>
    const int ConfirmPhases = 3;

    readonly GroupContext _group;
    readonly IdentityAddress[] _seats;
    readonly ushort _own;
    readonly Polynomial _polynomial;
    readonly SortedDictionary<ushort, Round1> _rounds = [];
    readonly SortedDictionary<ushort, (Scalar Share, byte[] Seed)> _dealt = [];
    readonly SortedDictionary<ushort, Confirm> _confirms = [];
    readonly SortedSet<(ushort Dealer, ushort Accuser)> _complaints = [], _answers = [];
    readonly SortedSet<ushort> _leftOut = [], _shown = [];
    Phase _phase;

    Dkg(GroupContext group, DkgId id, Polynomial polynomial)
    {
        (_group, Id, _polynomial, _seats) = (group, id, polynomial, group.Roster.Seats());
        _own = _seats.SeatOf(group.Self);
    }

    enum Phase : byte
    {
        Dealings,

        /// <summary>No majority has dealt in time. Trying again would not bring it, so there is no deadline.</summary>
        TooFew,
        Complaints,
        Answers,
        Confirms,
        Aborted,
    }

    public DkgId Id { get; }

    public Instant? Deadline { get; private set; }

    public byte Failures => _rounds[_own].Failures;

    public bool IsAborted => _phase == Phase.Aborted;

    /// <summary>Who has not dealt, once that holds the group up.</summary>
    public IEnumerable<IdentityAddress> Awaited
        => _phase == Phase.TooFew ? Missing.Select(index => _seats[index - 1]) : [];

    int Threshold => Roster.MajorityOf(_seats.Length);

    IEnumerable<ushort> Indices => Enumerable.Range(1, _seats.Length).Select(static index => (ushort)index);

    IEnumerable<ushort> Missing => Indices.Where(index => !_dealt.ContainsKey(index) && !_leftOut.Contains(index));

    public static Dkg Begin(GroupContext group, uint attempt, int failures, uint epoch, Instant now)
    {
        var seats = group.Roster.Seats();
        var id = new DkgId(group.Roster.HashOf(group.Roster.Version, seats), attempt);
        var (secret, seed) = (Scalar.Draw(group.Entropy), group.Entropy(Kdf.KeyBytes));
        var polynomial = Polynomial.Draw(secret, Roster.MajorityOf(seats.Length), group.Entropy);
        var dkg = new Dkg(group, id, polynomial);
        var own = dkg._own;
        dkg._dealt[own] = (polynomial.At(own), seed);
        dkg._rounds[own] = new Round1(
            id, own, (byte)Math.Min(failures, FailuresMax), epoch, polynomial.Commit(),
            KnowledgeProof.Of(secret, Round1.ProofContext(id, own), group.Entropy), Round1.HashOfSeed(id, own, seed),
            []).SignedBy(group.Keys);
        foreach (var index in dkg.Indices)
        {
            group.Post(seats[index - 1], dkg.DealingFor(index, isAnswer: false));
            if (failures > 0 && group.HasEquivocated(seats[index - 1]))
                dkg.LeaveOut(index);
        }
        dkg.Enter(Phase.Dealings, now);
        return dkg;
    }

    public CommsError? On(IdentityAddress from, DkgMessage letter) => letter switch
    {
        Round1 round => OnRound1(round),
        Dealing dealing => OnDealing(_seats.SeatOf(from), dealing),
        Complaint complaint => OnComplaint(complaint),
        _ => OnConfirm(_seats.SeatOf(from), (Confirm)letter),
    };

    public void OnDeadline(Instant now)
    {
        switch (_phase)
        {
            case Phase.Dealings when _rounds.Count < Threshold:
                (_phase, Deadline) = (Phase.TooFew, null);
                break;
            case Phase.Dealings when Failures > 0:
                foreach (var dealer in Missing)
                    Complain(dealer);
                Enter(Phase.Complaints, now);
                break;
            case Phase.Complaints when _complaints.Except(_answers).Any(open => _rounds.ContainsKey(open.Dealer)):
                Enter(Phase.Answers, now);
                break;
            case not Phase.Confirms when Qualified() is var dealers && dealers.Length >= Threshold:
                Sign(dealers, now);
                break;
            default:
                _phase = Phase.Aborted;
                break;
        }
    }

    /// <summary>Advances as far as the received messages allow.</summary>
    /// <returns>The key's first epoch, once a majority has confirmed the same result.</returns>
    public EpochStart? Advance(Instant now)
    {
        if (Failures == 0 && _phase < Phase.Confirms)
        {
            // Whoever has confirmed has waited for the rest already.
            if (_confirms.Values.FirstOrDefault(CanFollow) is { } first)
                Sign(first.Dealers, now);
            else if (!Missing.Any() && _complaints.IsSubsetOf(_answers))
                OnDeadline(now);
        }
        if (_phase == Phase.TooFew && _rounds.Count >= Threshold)
            Enter(Phase.Dealings, now);
        ShowDifferences();
        var agreed = _confirms.Values.GroupBy(static confirm => confirm.Claim)
            .FirstOrDefault(equal => equal.Count() >= Threshold);
        return agreed?.FirstOrDefault(CanFollow) is { } one ? Finish(one.Dealers, [.. agreed.Take(Threshold)]) : null;
    }

    public static Dkg Read(ref CanonicalReader reader, GroupContext group)
    {
        var dkg = new Dkg(group, DkgId.Read(ref reader), Polynomial.Read(ref reader))
        {
            _phase = (Phase)reader.U8(),
            Deadline = reader.Time(),
        };
        foreach (var round in reader.Stored(Round1.Read))
            dkg._rounds[round.Dealer] = round;
        foreach (var dealer in reader.Indices())
            dkg._dealt[dealer] = (Scalar.Read(ref reader), reader.Key());
        foreach (var confirm in reader.Stored(Confirm.Read))
            dkg._confirms[confirm.Member] = confirm;
        dkg._complaints.UnionWith(reader.Stored(ReadPair));
        dkg._answers.UnionWith(reader.Stored(ReadPair));
        dkg._leftOut.UnionWith(reader.Indices());
        dkg._shown.UnionWith(reader.Indices());
        return dkg;

        static (ushort, ushort) ReadPair(ref CanonicalReader reader) => (reader.U16(), reader.U16());
    }

    public void Write(CanonicalWriter writer)
    {
        Id.Write(writer);
        _polynomial.Write(writer);
        writer.U8((byte)_phase);
        writer.Time(Deadline);
        writer.Each(_rounds.Values);
        writer.Indices(_dealt.Keys);
        foreach (var (share, seed) in _dealt.Values)
        {
            share.Write(writer);
            writer.Raw(seed);
        }
        writer.Each(_confirms.Values);
        writer.Each(_complaints, WritePair);
        writer.Each(_answers, WritePair);
        writer.Indices(_leftOut);
        writer.Indices(_shown);

        static void WritePair(CanonicalWriter writer, (ushort Dealer, ushort Accuser) pair)
        {
            writer.U16(pair.Dealer);
            writer.U16(pair.Accuser);
        }
    }

    CommsError? OnRound1(Round1 round)
    {
        if (_rounds.TryGetValue(round.Dealer, out var known) && known.Hash == round.Hash)
            return null;
        if (RecordAt(round.Dealer) is not { } dealer || !round.IsOf(dealer, Threshold))
            return CommsError.BadSignature;
        if (known is null)
            _rounds[round.Dealer] = round;
        else
            Convict(round.Dealer, Offence.TwoDealings, known, round);
        return null;
    }

    CommsError? OnDealing(ushort from, Dealing dealing)
    {
        var dealer = dealing.Round1.Dealer;
        if (dealing.IsAnswer ? RecordAt(dealing.For) is null : from != dealer || dealing.For != _own)
            return CommsError.BadHeader;
        if (OnRound1(dealing.Round1) is { } error)
            return error;
        if (_rounds[dealer].Hash != dealing.Round1.Hash || _answers.Contains((dealer, dealing.For)))
            return null;
        if (!dealing.IsRight)
        {
            _group.Blame(_seats[from - 1], Offence.WrongShare);
            if (!dealing.IsAnswer)
                Complain(dealer);
            return null;
        }
        if (dealing.For == _own)
            _dealt.TryAdd(dealer, (dealing.Share, dealing.Seed));
        // Rebroadcast, or a dealer could answer some members and remain accused at others.
        if (dealing.IsAnswer && _answers.Add((dealer, dealing.For)))
            _group.Post(_seats, dealing);
        return null;
    }

    CommsError? OnComplaint(Complaint complaint)
    {
        var (_, dealer, accuser, signature) = complaint;
        if (RecordAt(dealer) is null || RecordAt(accuser)?.HasSigned([], complaint.Text, signature) != true)
            return CommsError.BadSignature;
        // A complaint this late could not be answered in time.
        if (dealer != _own && _phase >= Phase.Answers || !_complaints.Add((dealer, accuser)))
            return null;
        if (dealer == _own && ComplaintsOf(dealer).Count < Threshold && _answers.Add((dealer, accuser)))
            _group.Post(_seats, DealingFor(accuser, isAnswer: true));
        // The accuser may have told everyone but the dealer.
        else if (_dealt.ContainsKey(dealer) || _phase == Phase.Dealings)
            _group.Post(_seats[dealer - 1], complaint);
        return null;
    }

    CommsError? OnConfirm(ushort from, Confirm confirm)
    {
        if (RecordAt(confirm.Member)?.HasSigned([], confirm.Claim.Text, confirm.Signature) != true)
            return CommsError.BadSignature;
        if (_confirms.TryGetValue(confirm.Member, out var known) && known.Claim != confirm.Claim)
            Convict(confirm.Member, Offence.TwoConfirms, known, confirm);
        else if (known is null || from == confirm.Member)
            _confirms[confirm.Member] = confirm;
        return null;
    }

    /// <summary>If confirmations differ, forwards the evidence, so that any equivocation can be detected.</summary>
    void ShowDifferences()
    {
        if (!_confirms.TryGetValue(_own, out var own))
            return;
        foreach (var other in _confirms.Values.Where(other => other.Claim != own.Claim && _shown.Add(other.Member)))
        {
            if (_shown.Count == 1)
                _group.Post(_seats, other);
            if (!other.Dealers.SequenceEqual(own.Dealers))
                continue;
            foreach (var round in _rounds.Values)
                _group.Post(_seats[other.Member - 1], round);
        }
    }

    void Convict(ushort member, Offence offence, DkgMessage one, DkgMessage other)
    {
        LeaveOut(member);
        if (_group.HasEquivocated(_seats[member - 1]))
            return;
        _group.Blame(_seats[member - 1], offence);
        _group.Post(_seats, one);
        _group.Post(_seats, other);
    }

    void LeaveOut(ushort dealer)
    {
        if (_seats.Length - _leftOut.Count > Threshold)
            _leftOut.Add(dealer);
    }

    void Complain(ushort dealer)
    {
        if (_complaints.Add((dealer, _own)))
            _group.Post(_seats, new Complaint(Id, dealer, _own, []).SignedBy(_group.Keys));
    }

    void Sign(ushort[] dealers, Instant now)
    {
        var claim = ClaimOf(dealers);
        _group.Post(_seats, _confirms[_own] = new Confirm(claim, dealers, _own, _group.Keys.Sign([], claim.Text)));
        Enter(Phase.Confirms, now);
    }

    void Enter(Phase phase, Instant now)
    {
        _phase = phase;
        Deadline = now + _group.Phase * Math.Max(1, (int)Failures) * (phase == Phase.Confirms ? ConfirmPhases : 1);
    }

    EpochStart Finish(ushort[] dealers, Confirm[] confirms)
    {
        var claim = confirms[0].Claim;
        var rounds = Array.ConvertAll(dealers, dealer => _rounds[dealer]);
        // A dealer must not be able to exhaust the epoch numbers.
        var number = rounds.Max(static round => round.Epoch < int.MaxValue ? round.Epoch : 0) + 1;
        var header = new EpochHeader(
            claim.RosterVersion, number, claim.Transcript, _seats,
            rounds.Select(static round => round.Sharing).Aggregate(static (sum, next) => sum.Plus(next)),
            new(claim, [.. confirms.Select(one => one.Member)], [.. confirms.Select(one => one.Signature)]));
        byte[] seeds = [.. dealers.SelectMany(dealer => _dealt[dealer].Seed)];
        var secret = Kdf.Derive(seeds, claim.Transcript.ToArray(), "qa/qtr/epoch0/v1\0"u8);
        CryptographicOperations.ZeroMemory(seeds);
        foreach (var (_, seed) in _dealt.Values)
            CryptographicOperations.ZeroMemory(seed);
        return new(header, secret, Scalar.Sum(dealers.Select(dealer => _dealt[dealer].Share)));
    }

    ushort[] Qualified() =>
    [
        .. from dealer in _dealt.Keys.Except(_leftOut)
           let complaints = ComplaintsOf(dealer)
           where complaints.Count < Threshold && complaints.All(_answers.Contains)
           select dealer,
    ];

    bool CanFollow(Confirm confirm) => confirm.Dealers.Length >= Threshold && confirm.Dealers.All(_dealt.ContainsKey)
        && ClaimOf(confirm.Dealers) == confirm.Claim;

    KeyClaim ClaimOf(ushort[] dealers)
    {
        var rounds = dealers.SelectMany(dealer => _rounds[dealer].Hash.ToArray());
        return new(
            Id, _group.Roster.Version, Kdf.Hash([], [.. Id.Context("qa/dkg/tr/v1\0"u8, dealers), .. rounds]),
            Point.Sum(dealers.Select(dealer => _rounds[dealer].Sharing.Key)));
    }

    SortedSet<(ushort, ushort)> ComplaintsOf(ushort dealer)
        => _complaints.GetViewBetween((dealer, 0), (dealer, ushort.MaxValue));

    Dealing DealingFor(ushort member, bool isAnswer)
        => new(_rounds[_own], member, _polynomial.At(member), _dealt[_own].Seed, isAnswer);

    IdentityRecord? RecordAt(ushort index)
        => index >= 1 && index <= _seats.Length ? _group.Roster.RecordOf(_seats[index - 1]) : null;
}
