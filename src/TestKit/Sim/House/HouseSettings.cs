using QuilActors.Actors.Comms.Mix;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A network of whole nodes in a world.</summary>
public sealed record HouseSettings
{
    /// <summary>Pace and sizes of the chain: slots of 30 s, three times the mainnet's, delay proofs that a simulated
    /// prover makes.</summary>
    public static ConsensusProfile Profile { get; } = ConsensusProfile.Devnet with
    {
        Name = "sim",
        VdfProfile = VdfProfile.Test256.Name,
        VdfOutputBytes = VdfProfile.Test256.ProofBytes,
        MasterDifficulty = 1_000,
        DataDifficulty = 4_500,
        PulseMilliseconds = 30_000,
        SlotMilliseconds = 30_000,
        MinSpacingMilliseconds = 30_000,
        IndexSteps = 4,
    };

    /// <summary>The same with delay proofs that are computed: as small as tests can bear.</summary>
    public static ConsensusProfile RealProfile { get; } = Profile with
    {
        Name = "sim-real",
        MasterDifficulty = 48,
        DataDifficulty = 32,
    };

    /// <summary>A local network as <c>quil up</c> starts it: slots of a second, frames proved in a fifth of one.
    /// </summary>
    public static HouseSettings Devnet { get; } = new()
    {
        Chain = ConsensusProfile.Devnet with { IndexSteps = 4 },
        SquaringTime = TimeSpan.FromMicroseconds(25),
        CheckSquarings = 400,
        Heartbeat = TimeSpan.FromSeconds(1),
    };

    /// <summary>Constants of the chain.</summary>
    public ConsensusProfile Chain { get; init; } = Profile;

    /// <summary>Whether signatures and delay proofs are computed.</summary>
    public CryptoMode Crypto { get; init; }

    /// <summary>Virtual time per squaring of a delay proof.</summary>
    public TimeSpan SquaringTime { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>A check of a delay proof takes as long as so many squarings.</summary>
    public int CheckSquarings { get; init; }

    /// <summary>Peers each node dials; it has about twice as many.</summary>
    public int Dials { get; init; } = 2;

    /// <summary>Degrees of the gossip mesh: all the few peers there are, without a search for more at every heartbeat.
    /// </summary>
    internal RouterSettings Mesh { get; init; } = new() { D = 4, Dlo = 2, Dhi = 12, Dout = 0, Dscore = 2 };

    /// <summary>Nodes that are no members at first: the last ones.</summary>
    public int Newcomers { get; init; }

    /// <summary>Whether nodes have identities, sessions, groups and a chat.</summary>
    public bool Talks { get; init; }

    /// <summary>Whether nodes have queues, keys and the other services.</summary>
    internal bool HasServices { get; init; }

    /// <summary>Bytes of operations after which the shards flush to LSM files; null keeps all in memory.</summary>
    internal long? FlushBytes { get; init; }

    /// <summary>2^bits shards.</summary>
    public int ShardBits { get; init; }

    /// <summary>How much of the chain's past nodes keep.</summary>
    public KeepRule Keep { get; init; } = KeepRule.All;

    /// <summary>Null for nodes without a mix. With one, each node dials all others.</summary>
    public MixSettings? Mix { get; init; }

    /// <summary>Between two heartbeats of the gossip router.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Between two looks of the actors that feed the admin API, which nobody reads here.</summary>
    public TimeSpan AdminTurn { get; init; } = TimeSpan.FromMinutes(10);
}
