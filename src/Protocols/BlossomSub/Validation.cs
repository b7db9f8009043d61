using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>The messages being checked, by ticket, within the limits of queue, key and node.</summary>
/// <param name="firstTicket">Differs after every restart, so that stale verdicts match nothing.</param>
sealed class Validation(RouterSettings settings, long firstTicket)
{
    readonly Dictionary<long, PendingMessage> _byTicket = [];
    readonly Dictionary<Key, int> _withValidators = [];
    readonly Dictionary<PeerId, int> _bySender = [];
    long _lastTicket = firstTicket;
    int _signatures;

    public int Count => _byTicket.Count;

    public bool HasRoom => _byTicket.Count < settings.ValidationPerNodeMax
        && (!settings.Signed || _signatures < settings.ValidationQueueMax);

    public int CountFrom(PeerId peer) => _bySender.GetValueOrDefault(peer);

    public long NextTicket() => ++_lastTicket;

    public PendingMessage? Find(long ticket) => _byTicket.GetValueOrDefault(ticket);

    public void AddForSignature(PendingMessage candidate)
    {
        candidate.SignaturePending = true;
        _signatures++;
        Add(candidate);
    }

    /// <summary>False when the key's validators have too much already.</summary>
    public bool TryAddForValidators(PendingMessage candidate)
    {
        Remove(candidate);
        var count = _withValidators.GetValueOrDefault(candidate.Key);
        if (count >= settings.ValidationPerKeyMax || _byTicket.Count >= settings.ValidationPerNodeMax)
            return false;
        candidate.SignaturePending = false;
        _withValidators[candidate.Key] = count + 1;
        Add(candidate);
        return true;
    }

    public void Remove(PendingMessage candidate)
    {
        if (!_byTicket.Remove(candidate.Ticket))
            return;
        if (--_bySender[candidate.First.From] == 0)
            _bySender.Remove(candidate.First.From);
        if (candidate.SignaturePending)
            _signatures--;
        else if (_withValidators[candidate.Key] is var count and > 1)
            _withValidators[candidate.Key] = count - 1;
        else
            _withValidators.Remove(candidate.Key);
    }

    /// <summary>All candidates of keys that are not accepted any more, in the order of arrival.</summary>
    public IReadOnlyList<PendingMessage> Where(Predicate<Key> predicate)
        => [.. _byTicket.Values.Where(c => predicate(c.Key)).OrderBy(c => c.Ticket)];

    void Add(PendingMessage candidate)
    {
        _byTicket.Add(candidate.Ticket, candidate);
        _bySender[candidate.First.From] = CountFrom(candidate.First.From) + 1;
    }
}
