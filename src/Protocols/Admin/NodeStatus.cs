using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The phases of a node, as <c>quil status</c> names them.</summary>
enum NodePhase
{
    /// <summary>Actors are being started.</summary>
    Starting,

    /// <summary>Journals are being read.</summary>
    Recovering,

    /// <summary>Frames are being fetched from peers.</summary>
    Syncing,

    /// <summary>The head is current; another node makes the next frame.</summary>
    Following,

    /// <summary>This node makes the next frame.</summary>
    Leading,

    /// <summary>Something named in the reason does not work.</summary>
    Degraded,

    /// <summary>The node stops.</summary>
    Stopped,
}

/// <summary>A node's status: <c>GET /api/v1/status</c> and the event <c>overview</c>.</summary>
sealed record NodeStatus
{
    public required string Name { get; init; }

    /// <summary>Base58 libp2p peer id.</summary>
    public required string PeerId { get; init; }

    /// <summary>Consensus address: H_qa/addr of the public key.</summary>
    public Bytes32 Address { get; init; }

    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    /// <summary>The address with a checksum, <c>quil1..</c>.</summary>
    public string ChecksumAddress => CoinAddress.Format(Address);

    internal string ShownAddress => ChainAddress ?? ChecksumAddress;

    public required string Version { get; init; }

    public NodePhase Phase { get; init; }

    /// <summary>Why, in the phases Syncing and Degraded; else empty.</summary>
    public string PhaseReason { get; init; } = "";

    /// <summary>Null until the first frame is known.</summary>
    public HeadView? Head { get; init; }

    /// <summary>Null until the votes are read.</summary>
    public FinalityView? Final { get; init; }

    public ulong MasterNumber { get; init; }

    public ulong FramesBehind { get; init; }

    /// <summary>Frames of the head's branch that this node made since its start.</summary>
    public ulong FramesMade { get; init; }

    /// <summary>Frames of others that it took as its head since its start.</summary>
    public ulong FramesFollowed { get; init; }

    public int Peers { get; init; }

    /// <summary>Peers that are connected but unresponsive.</summary>
    public int SilentPeers { get; init; }

    /// <summary>A lower bound on how far this node's clock is ahead of its peers' (negative if behind); null before the
    /// first comparison.</summary>
    public double? ClockAheadSeconds { get; init; }

    /// <summary>A description of the clock offset, with a remedy if needed.</summary>
    public string? Clock { get; init; }

    /// <summary>The clock offset exceeds the tolerance for frame timestamps, so this node's frames are
    /// rejected.</summary>
    public bool ClockIsOff { get; init; }

    /// <summary>Peers that dialled this node, which shows that it is reachable.</summary>
    public int InboundPeers { get; init; }

    /// <summary>Inbound connections since the start that a limit refused or that did not get through the handshake, by
    /// cause.</summary>
    public IReadOnlyDictionary<string, long> InboundRefused { get; init; } = new Dictionary<string, long>();

    /// <summary>The joined topics and one-bit masks.</summary>
    public IReadOnlyList<MeshSize> Meshes { get; init; } = [];

    /// <summary>Gossip messages dropped since startup because a peer's queue was full.</summary>
    public ulong GossipDropped { get; init; }

    public int Shards { get; init; }

    public VdfStatus? Vdf { get; init; }

    /// <summary>Working set of the process.</summary>
    public long MemoryBytes { get; init; }

    public double UptimeSeconds { get; init; }

    /// <summary>Visible objects in all buckets.</summary>
    public ulong Objects { get; init; }

    public ulong ProofsAccepted { get; init; }

    public ulong ProofsMissed { get; init; }

    /// <summary>Accrued and confirmed units of this node.</summary>
    public UInt128 EarnedUnits { get; init; }

    /// <summary>The ledger is still recovering, so earnings are not known yet.</summary>
    public bool EarningsPending { get; init; }

    /// <summary>Emission of all frames up to the head: what all provers together earned.</summary>
    public UInt128 EmittedUnits { get; init; }

    /// <summary>Emission of all final frames: no reorg takes it back.</summary>
    public UInt128 MintedUnits { get; init; }

    /// <summary>What this node accrued in frames that were later reverted.</summary>
    public UInt128 RevertedUnits { get; init; }

    /// <summary>One line per thing that does not work; empty when all is well.</summary>
    public IReadOnlyList<string> Degraded { get; init; } = [];

    /// <summary>What is wrong with the node, if anything.</summary>
    public NodeHealth? Health { get; init; }

    /// <summary>Which losses the data survives.</summary>
    public Redundancy? Redundancy { get; init; }
}

/// <summary>The newest frame that no reorganisation can undo any more.</summary>
/// <param name="Number">Frame number; frame 0 always is final.</param>
/// <param name="Selector">Names the frame everywhere.</param>
/// <param name="Lag">The number of frames between it and the head.</param>
/// <param name="Reason">Why finality is stalled and which members it awaits; empty if it is not stalled.</param>
sealed record FinalityView(ulong Number, Bytes32 Selector, ulong Lag, string Reason);

/// <summary>How many peers of a topic or one-bit mask this node exchanges messages with.</summary>
/// <param name="Peers">In its mesh.</param>
/// <param name="Subscribers">Connected subscribers, including mesh peers.</param>
sealed record MeshSize(string Key, int Peers, int Subscribers);

/// <summary>The newest frame of the heaviest branch.</summary>
/// <param name="Number">Frame number.</param>
/// <param name="Selector">Names the frame everywhere.</param>
/// <param name="Timestamp">The timestamp set by the leader.</param>
/// <param name="Leader">Consensus address of the prover.</param>
/// <param name="LeaderName">Name of the node where it is known (its own or a devnet neighbour's), else empty.</param>
sealed record HeadView(
    ulong Number, Bytes32 Selector, Instant Timestamp, Bytes32 Leader, string LeaderName);

/// <summary>The progress of the data clock's VDF.</summary>
sealed record VdfStatus
{
    /// <summary>Consensus profile, e.g. <c>devnet</c>.</summary>
    public required string Profile { get; init; }

    /// <summary>Squarings of one frame.</summary>
    public ulong Difficulty { get; init; }

    /// <summary>The code path, e.g. <c>gmp</c>.</summary>
    public string Path { get; init; } = "";

    /// <summary>Squarings completed for the frame in progress.</summary>
    public ulong Position { get; init; }

    /// <summary>Squarings needed for the frame in progress; 0 when idle.</summary>
    public ulong Total { get; init; }

    /// <summary>Squarings per second, measured on the newest evaluation.</summary>
    public double PerSecond { get; init; }

    /// <summary>Estimated squaring time left for the frame in progress; 0 when idle.</summary>
    public double SecondsLeft { get; init; }

    /// <summary>False if the profile's discriminant is too small for an untrusted network.</summary>
    public bool Secure { get; init; }

    /// <summary>Whether others rely on this chain, so that the profile must be secure.</summary>
    public bool? IsMarketOpen { get; init; }

    /// <summary>Why a long evaluation could not resume after a crash; empty if it could.</summary>
    public string NotResumable { get; init; } = "";
}
