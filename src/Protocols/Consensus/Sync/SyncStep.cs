using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>What a <see cref="SyncRun"/> waits for.</summary>
abstract record SyncStep
{
    /// <summary>The selectors of these numbers, of the peer's branch and of this node's own.</summary>
    public sealed record Fork(IReadOnlyList<ulong> Numbers) : SyncStep
    {
        public IReadOnlyList<Bytes32>? Mine { get; set; }

        public IReadOnlyList<Bytes32>? Theirs { get; set; }
    }

    /// <summary>Frames from the peer.</summary>
    public sealed record Frames : SyncStep;

    /// <summary>Pulses from the peer, and the same ones from a witness where there is one.</summary>
    public sealed record Pulses(PeerId? Witness) : SyncStep
    {
        public PeerId? Witness { get; set; } = Witness;

        public IReadOnlyList<MasterFrame>? Given { get; set; }

        public IReadOnlyList<MasterFrame>? Witnessed { get; set; }
    }

    /// <summary>The validation of a deep fork, then this node's selectors at the final and the justified
    /// checkpoint.</summary>
    public sealed record Branch : SyncStep
    {
        /// <summary>The last validated frame.</summary>
        public ulong Number { get; set; }

        public BranchValidated? Judged { get; set; }

        /// <summary>The final checkpoint when validation ended.</summary>
        public Checkpoint Final { get; set; }

        public Checkpoint Justified { get; set; }

        public IReadOnlyList<ulong> Numbers => [Final.Number, Justified.Number];
    }

    /// <summary>The master clock, until it has this pulse.</summary>
    public sealed record Importing(ulong UpTo) : SyncStep;

    /// <summary>The validation of this frame.</summary>
    public sealed record ValidatingFrame(FrameHeader Header) : SyncStep;

    /// <summary>The journals, until they have this frame.</summary>
    public sealed record Storing(ulong Number) : SyncStep
    {
        /// <summary>Outstanding acknowledgements: one from the ledger and one from the scores.</summary>
        public int Journals { get; set; } = 2;
    }
}
