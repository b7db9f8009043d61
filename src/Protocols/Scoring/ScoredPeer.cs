using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Scoring;

/// <summary>The counters and the cached score of one peer in <see cref="PeerScores"/>.</summary>
sealed class ScoredPeer
{
    public Dictionary<string, KeyCounters> Keys { get; } = [];

    public AddressNet[] Nets { get; set; } = [];

    /// <summary>The unweighted P6 with which <see cref="Score"/> was computed.</summary>
    public double Crowding { get; set; }

    public bool Connected { get; set; }

    public Instant ExpiresAt { get; set; }

    /// <summary>What an embedding program adds to the value of <see cref="Work"/>.</summary>
    public double Application { get; set; }

    public VerifiedWork Work { get; set; }

    public double Behaviour { get; set; }

    public bool Changed { get; set; } = true;

    public double Score { get; set; }

    public ScoreReport? Report { get; set; }

    /// <summary>The counters that cost points, apart from those for too few deliveries.</summary>
    public IEnumerable<Penalty> Penalties(
        PeerId id, PeerScoreSettings settings, IReadOnlyDictionary<string, KeyScoreSettings> keys)
    {
        var workDecay = VerifiedWork.DecayPer(settings.DecayInterval);
        if (Work.WrongProofs > 0)
            yield return Of(PenaltyKind.WrongProofs, Work.WrongProofs, workDecay);
        if (Work.WrongFrames > 0)
            yield return Of(PenaltyKind.WrongFrames, Work.WrongFrames, workDecay);
        if (Work.WrongBlocks > 0)
            yield return Of(PenaltyKind.WrongBlocks, Work.WrongBlocks, workDecay);
        if (Behaviour > settings.BehaviourThreshold && settings.BehaviourWeight < 0)
            yield return Of(PenaltyKind.Behaviour, Behaviour, settings.BehaviourDecay);
        foreach (var (key, counters) in Keys)
        {
            if (counters.Invalid > 0 && keys[key].InvalidWeight < 0)
                yield return Of(PenaltyKind.InvalidMessages, counters.Invalid, keys[key].InvalidDecay, key);
        }

        Penalty Of(PenaltyKind kind, double count, double decay, string key = "")
            => new(id, kind, key, count, Connected ? Math.Pow(decay, 1 / settings.DecayInterval.TotalSeconds) : 1);
    }

    /// <summary>Raises a counter to a stored value, so a repetition changes nothing.</summary>
    public void Restore(Penalty penalty)
    {
        var count = penalty.Count;
        Work = penalty.Kind switch
        {
            PenaltyKind.WrongProofs => Work with { WrongProofs = Math.Max(Work.WrongProofs, count) },
            PenaltyKind.WrongFrames => Work with { WrongFrames = Math.Max(Work.WrongFrames, count) },
            PenaltyKind.WrongBlocks => Work with { WrongBlocks = Math.Max(Work.WrongBlocks, count) },
            _ => Work,
        };
        if (penalty.Kind == PenaltyKind.Behaviour)
            Behaviour = Math.Max(Behaviour, count);
        if (penalty.Kind == PenaltyKind.InvalidMessages)
        {
            Keys.TryAdd(penalty.Key, new KeyCounters());
            Keys[penalty.Key].Invalid = Math.Max(Keys[penalty.Key].Invalid, count);
        }
        Changed = true;
    }
}
