using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>Unverified pulses that wait for their turn. Pulses have no signature, so several different copies of one
/// number are kept: a bad one must not displace the true one.</summary>
/// <param name="numbersMax">When there are more, the highest number is dropped.</param>
sealed class PulseBuffer(int numbersMax)
{
    /// <summary>Copies from gossip for one number. The copy that sync fetched always has a place.</summary>
    const int CopiesMax = 4;

    readonly SortedDictionary<ulong, List<(MasterFrame Pulse, bool IsImported)>> _copies = [];

    /// <summary>Numbers for which there is a copy.</summary>
    public int Count => _copies.Count;

    public void Add(MasterFrame pulse, bool isImported)
    {
        if (!_copies.TryGetValue(pulse.Number, out var copies))
            _copies[pulse.Number] = copies = [];
        if (isImported)
        {
            copies.RemoveAll(copy => copy.IsImported);
            copies.Insert(0, (pulse, true));
        }
        else if (copies.Count < CopiesMax && !copies.Exists(
            copy => Canonical.ToArray(copy.Pulse).AsSpan().SequenceEqual(Canonical.ToArray(pulse))))
            copies.Add((pulse, false));
        if (_copies.Count > numbersMax)
            _copies.Remove(_copies.Keys.Last());
    }

    /// <summary>The copy of this number that is verified first.</summary>
    public MasterFrame? Peek(ulong number) => _copies.GetValueOrDefault(number)?[0].Pulse;

    public (MasterFrame Pulse, bool IsImported)? Take(ulong number)
    {
        if (!_copies.TryGetValue(number, out var copies))
            return null;
        var first = copies[0];
        copies.RemoveAt(0);
        if (copies.Count == 0)
            _copies.Remove(number);
        return first;
    }

    public void ForgetBefore(ulong number)
    {
        while (_copies.Count > 0 && _copies.Keys.First() is var oldest && oldest < number)
            _copies.Remove(oldest);
    }

    public void ForgetImported()
    {
        foreach (var number in _copies.Where(pair => pair.Value[0].IsImported).Select(pair => pair.Key).ToArray())
            Take(number);
    }
}
