using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Crypto.Threads;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Configures provers and verifiers from <c>quil.vdf</c>.</summary>
static class VdfSetup
{
    /// <exception cref="SetupException">The requested arithmetic implementation is unavailable.</exception>
    public static VdfArithmetics Arithmetics(VdfSettings settings)
        => VdfArithmetics.TryCreate(settings.Path.ToString(), out var made, out var fault)
            ? made
            : throw new SetupException($"quil.vdf.path: {fault}", "set it to auto");

    /// <exception cref="SetupException">The chain was founded with another profile or difficulty than the settings
    /// ask for.</exception>
    public static void Require(VdfSettings settings, ConsensusProfile chain)
    {
        if (settings.Profile is { } profile && profile.Name != chain.VdfProfile)
            throw Differs("profile", profile.Name, chain.VdfProfile);
        if (settings.Difficulty is { } difficulty && difficulty != chain.DataDifficulty)
            throw Differs("difficulty", $"{difficulty}", $"{chain.DataDifficulty}");
    }

    public static VdfProverSettings Prover(VdfSettings settings, IBlobStore blobs, VdfMetrics metrics)
        => new(settings.Slice, settings.ProofWorkers, new(blobs), metrics);

    /// <summary>The worker actors that prove and verify for another machine. The requesting machine stores whatever
    /// must survive a crash.</summary>
    /// <exception cref="SetupException">The requested arithmetic implementation is unavailable.</exception>
    public static (string Name, Props Props)[] WorkerProps(VdfSettings settings)
    {
        var arithmetics = Arithmetics(settings);
        var prover = VdfProverActor.Props(arithmetics, new(settings.Slice, settings.ProofWorkers));
        var verifiers = VdfVerifierPool.Props(arithmetics, Verifiers(settings.Verify, null));
        return
        [
            (ProofWorker.Name, NodeProps.Of(() => new ProofWorker(prover))),
            (VerificationWorker.Name, NodeProps.Of(() => new VerificationWorker(verifiers))),
        ];
    }

    public static VdfVerifierSettings Verifiers(VdfVerifySettings settings, VdfMetrics? metrics)
        => new(settings.Workers, settings.Mailbox, settings.DiscriminantCache, settings.PeerBurst, settings.PeerRefill,
            metrics)
        { Lowered = NativePriority.RunLowered };

    static SetupException Differs(string key, string wanted, string found)
        => new($"quil.vdf.{key} is {wanted}, but the genesis of this chain says {found}",
            "set it to genesis, or name the genesis file of the other chain");
}
