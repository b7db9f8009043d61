using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The phases of a node, as <c>quil status</c> names them.</summary>
public enum NodePhase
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

/// <summary>One node in one answer: <c>GET /api/v1/status</c> and the event <c>overview</c>.</summary>
public sealed record NodeStatus
{
    public required string Name { get; init; }

    /// <summary>Base58 libp2p peer id.</summary>
    public required string PeerId { get; init; }

    /// <summary>Consensus address: H_qa/addr of the public key.</summary>
    public Bytes32 Address { get; init; }

    /// <summary>The address with a checksum, <c>quil1..</c>.</summary>
    public string ChecksumAddress => CoinAddress.Format(Address);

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

    /// <summary>Those of them that cannot be heard: the connection stands, and nothing comes.</summary>
    public int SilentPeers { get; init; }

    /// <summary>How far this node's clock is ahead of its peers' at least, below zero when it is behind; null until it
    /// was compared.</summary>
    public double? ClockAheadSeconds { get; init; }

    /// <summary>The same in words, with the mend where one is needed.</summary>
    public string? Clock { get; init; }

    /// <summary>The clock is off by more than the stamp of a frame may be: frames of this node are refused.</summary>
    public bool ClockIsOff { get; init; }

    /// <summary>Those of them that dialled this node: others can reach it.</summary>
    public int InboundPeers { get; init; }

    /// <summary>Inbound connections since the start that a limit refused or that did not get through the handshake, by
    /// cause.</summary>
    public IReadOnlyDictionary<string, long> InboundRefused { get; init; } = new Dictionary<string, long>();

    /// <summary>The joined topics and one-bit masks.</summary>
    public IReadOnlyList<MeshSize> Meshes { get; init; } = [];

    /// <summary>Gossip messages that found no room in a peer's queue, since the start.</summary>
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

    /// <summary>The ledger's journal is being read since the start: what was earned is not known yet.</summary>
    public bool EarningsPending { get; init; }

    /// <summary>Emission of all frames up to the head: what all provers together earned.</summary>
    public UInt128 EmittedUnits { get; init; }

    /// <summary>Emission of all final frames: no reorg takes it back.</summary>
    public UInt128 MintedUnits { get; init; }

    /// <summary>What this node accrued in frames that left the chain again.</summary>
    public UInt128 RevertedUnits { get; init; }

    /// <summary>One line per thing that does not work; empty when all is well.</summary>
    public IReadOnlyList<string> Degraded { get; init; } = [];

    /// <summary>Null from a node of an earlier version.</summary>
    public NodeHealth? Health { get; init; }
}

/// <summary>The newest frame that no reorganisation can undo any more.</summary>
/// <param name="Number">Frame number; frame 0 always is final.</param>
/// <param name="Selector">Names the frame everywhere.</param>
/// <param name="Lag">Frames of the head's branch behind it.</param>
/// <param name="Reason">Why it does not go on, and whom it waits for; empty when all is well.</param>
public sealed record FinalityView(ulong Number, Bytes32 Selector, ulong Lag, string Reason);

/// <summary>How many peers of a topic or one-bit mask this node exchanges messages with.</summary>
/// <param name="Peers">In its mesh.</param>
/// <param name="Subscribers">Connected ones, those of the mesh among them.</param>
public sealed record MeshSize(string Key, int Peers, int Subscribers);

/// <summary>The newest frame of the heaviest branch.</summary>
/// <param name="Number">Frame number.</param>
/// <param name="Selector">Names the frame everywhere.</param>
/// <param name="Timestamp">The leader's stamp.</param>
/// <param name="Leader">Consensus address of the prover.</param>
/// <param name="LeaderName">Name of the node where it is known (its own or a devnet neighbour's), else empty.</param>
public sealed record HeadView(
    ulong Number, Bytes32 Selector, Instant Timestamp, Bytes32 Leader, string LeaderName);

/// <summary>What the delay function of the data clock does now.</summary>
public sealed record VdfStatus
{
    /// <summary>Consensus profile, e.g. <c>devnet</c>.</summary>
    public required string Profile { get; init; }

    /// <summary>Squarings of one frame.</summary>
    public ulong Difficulty { get; init; }

    /// <summary>The code path, e.g. <c>gmp</c>.</summary>
    public string Path { get; init; } = "";

    /// <summary>Squarings done for the frame in the making.</summary>
    public ulong Position { get; init; }

    /// <summary>Squarings of the frame in the making; 0 while none is made here.</summary>
    public ulong Total { get; init; }

    /// <summary>Squarings per second, measured on the newest evaluation.</summary>
    public double PerSecond { get; init; }

    /// <summary>Left for the squarings of the frame in the making, at that rate; 0 while none is made here.</summary>
    public double SecondsLeft { get; init; }

    /// <summary>False for profiles whose discriminant is too small for strangers.</summary>
    public bool Secure { get; init; }

    /// <summary>Why a crash would cost the whole of a long evaluation; else empty.</summary>
    public string NotResumable { get; init; } = "";
}
