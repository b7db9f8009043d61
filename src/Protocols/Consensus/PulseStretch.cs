using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A batch of old pulses that is imported atomically: each must follow the previous one, and all sampled VDF
/// proofs must be valid.</summary>
sealed class PulseStretch
{
    PulseStretch(IReadOnlyList<MasterFrame> pulses, IReadOnlyList<(Bytes32 Input, MasterFrame Pulse)> drawn)
        => (Pulses, Drawn) = (pulses, drawn);

    /// <summary>Ascending.</summary>
    public IReadOnlyList<MasterFrame> Pulses { get; }

    /// <summary>The pulses sampled for verification, with their VDF inputs.</summary>
    public IReadOnlyList<(Bytes32 Input, MasterFrame Pulse)> Drawn { get; }

    /// <summary>Returns null if the pulses do not continue the master clock.</summary>
    /// <param name="line">Must not be empty. Pulses that it already has are skipped.</param>
    /// <param name="drawn">One flag per pulse, from <see cref="SpotChecks.Draw"/>.</param>
    public static PulseStretch? Of(
        PulseWindow line, IReadOnlyList<MasterFrame> pulses, IReadOnlyList<bool> drawn, int outputBytes)
    {
        var (kept, checks) = (new List<MasterFrame>(pulses.Count), new List<(Bytes32, MasterFrame)>());
        var before = line.Newest;
        for (var i = 0; i < pulses.Count; i++)
        {
            var pulse = pulses[i];
            if (pulse.Number < line.Next)
                continue;
            if (!pulse.Follows(before, outputBytes))
                return null;
            if (drawn[i])
                checks.Add((MasterFrame.InputAfter(pulse.Number, pulse.Difficulty, before.Y), pulse));
            kept.Add(pulse);
            before = pulse;
        }
        return new PulseStretch(kept, checks);
    }
}
