using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The parameters of a mix. Nodes with different parameters do not mix with each other.</summary>
[Experimental(Experiments.Diagnostic)]
sealed record MixRules
{
    /// <summary>Matches a node's peer limit.</summary>
    public const int SendersMax = 128;

    /// <summary>k: the slots are a square of k blocks of k.</summary>
    public int Side { get; init; } = 16;

    public int Layers { get; init; } = 5;

    /// <summary>d: the number of mixers that must collude to deanonymise a batch.</summary>
    public int Dealers { get; init; } = 2;

    /// <summary>Members of the committee beyond the d^2 whose shares open a layer.</summary>
    public int Redundancy { get; init; } = 2;

    public int BoxBytes { get; init; } = 1_005;

    /// <summary>Whether a batch continues with too few mixers to detect a wrong share.</summary>
    public bool FinishesUnchecked { get; init; }

    /// <summary>The minimum interval between batches.</summary>
    public TimeSpan Round { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a step waits for a required message.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(16);

    public int Slots => Side * Side;

    public int CommitteeSize => Dealers * Dealers + Redundancy;

    /// <summary>The message size limit: one layer's shares and a header, or all headers of a batch.</summary>
    public int LetterBytesMax => (Slots * Side + 2 * BatchElements) * sizeof(ulong) + (128 << 10);

    /// <summary>What a mixer sends while the layers of one batch are opened.</summary>
    public long ShuffleBytes => (long)(CommitteeSize - 1) * Layers * BatchElements * sizeof(ulong);

    /// <summary>t, which is also the degree of the shares of matrices and masks.</summary>
    internal int LiarsMax => Dealers - 1;

    /// <summary>The degree of a product of d matrices and a masked value.</summary>
    internal int LayerDegree => Dealers * Dealers - 1;

    internal int CheckedMixersMin => LayerDegree + 1 + LiarsMax;

    internal int MixersMin => FinishesUnchecked ? LayerDegree + 1 : CheckedMixersMin;

    internal int SlotElements => Slot.ElementsFor(BoxBytes);

    internal int BatchElements => Slots * SlotElements;

    /// <summary>How long a step waits for an optional participant.</summary>
    internal TimeSpan Grace => Timeout / 4;

    internal void Write(CanonicalWriter writer)
    {
        foreach (var number in (long[])[Side, Layers, Dealers, Redundancy, BoxBytes, Round.Ticks, Timeout.Ticks])
            writer.I64(number);
        writer.Flag(FinishesUnchecked);
    }
}
