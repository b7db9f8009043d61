using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The open votes on membership changes in a group with the majority policy.</summary>
sealed class Ballots(GroupContext group, EpochRatchet ratchet) : IWritten
{
    /// <summary>Open votes per member; a further vote replaces that member's oldest.</summary>
    const int VotesMax = 8;

    readonly List<Ballot> _open = [];

    public IEnumerable<(Change Change, int Votes)> Open => _open.Select(static one => (one.Change, one.Voters.Count));

    /// <summary>A signature cannot be completed in this epoch; the next one starts it again.</summary>
    public bool IsStalled
        => _open.Exists(one => one.Signing is { IsStalled: true } signing && signing.Epoch == ratchet.Head?.Id.Hash);

    public void Propose(Change change)
    {
        Count(group.Self, change);
        group.Post(group.Roster.Seats(), new Vote(change));
    }

    public void RepeatTo(IdentityAddress newcomer)
    {
        foreach (var ballot in _open.Where(one => one.Voters.Contains(group.Self) && group.Roster.IsNext(one.Change)))
            group.Post(newcomer, new Vote(ballot.Change));
    }

    /// <param name="crossed">A signed change that the voter accepted but this member cannot verify, because a
    /// concurrent change gave it a different roster. It takes effect once a majority supports it.</param>
    public CommsError? Count(IdentityAddress voter, Change change, Act? crossed = null)
    {
        if (group.Roster.Charter.Policy != GroupPolicy.Majority || !group.Roster.Has(voter))
            return CommsError.NotAllowed;
        if (!group.Roster.IsNext(change))
            return CommsError.Replay;
        if (_open.Find(one => one.Change == change) is not { } ballot)
            _open.Add(ballot = new Ballot(change, []));
        ballot.Crossed ??= crossed;
        if (_open.FindAll(one => one != ballot && one.Voters.Contains(voter)) is { Count: >= VotesMax } earlier)
            earlier[0].Voters.Remove(voter);
        ballot.Voters.Add(voter);
        return null;
    }

    public CommsError? On(IdentityAddress from, SigningMessage letter)
        => _open.Find(one => one.Change == letter.Change) is { } ballot && letter.Epoch == ratchet.Head?.Id.Hash
            && SigningOf(ballot) is { } signing
            ? signing.On(from, letter)
            : CommsError.EpochExpired;

    /// <returns>A signed change that the majority has decided, if any.</returns>
    public Act? Advance()
    {
        _open.ForEach(ballot => ballot.Voters.RemoveWhere(voter => !group.Roster.Has(voter)));
        _open.RemoveAll(ballot => ballot.Voters.Count == 0 || !group.Roster.IsNext(ballot.Change));
        return _open.Where(ballot => ballot.Voters.Count >= Roster.MajorityOf(group.Roster.Members.Count))
            .Select(ballot => ballot.Crossed ?? SigningOf(ballot)?.Advance(ballot.Voters))
            .FirstOrDefault(static act => act is not null);
    }

    public void Write(CanonicalWriter writer) => writer.Each(_open, static (w, ballot) =>
    {
        ballot.Change.Write(w);
        w.Addresses(ballot.Voters);
        w.Maybe(ballot.Crossed);
        w.Maybe(ballot.Signing);
    });

    public void Restore(ref CanonicalReader reader) => _open.AddRange(reader.Stored((ref r) =>
    {
        var ballot = new Ballot(Change.Read(ref r), [.. r.Addresses()]) { Crossed = r.Maybe(Act.Read) };
        ballot.Signing = r.Flag() ? Signing.Read(ref r, group, ratchet, ballot.Change) : null;
        return ballot;
    }));

    Signing? SigningOf(Ballot ballot)
    {
        if (!ratchet.HasKey || !ballot.Voters.Contains(group.Self))
            return null;
        var epoch = ratchet.Head!.Id.Hash;
        return ballot.Signing?.Epoch == epoch
            ? ballot.Signing
            : ballot.Signing = new Signing(group, ratchet, ballot.Change, epoch);
    }

    sealed class Ballot(Change change, SortedSet<IdentityAddress> voters)
    {
        public Change Change => change;

        public SortedSet<IdentityAddress> Voters => voters;

        public Act? Crossed { get; set; }

        public Signing? Signing { get; set; }
    }
}
