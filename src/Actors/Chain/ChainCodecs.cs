using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Migrations;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>Registers the codecs of the chain's events, once per system.</summary>
sealed class ChainCodecs : IExtension
{
    public const string VoteManifest = "qa.vote.cast/1";

    public static void Register(ActorSystem system) => new Provider().Apply(system);

    sealed class Provider : ExtensionIdProvider<ChainCodecs>
    {
        public override ChainCodecs CreateExtension(ExtendedActorSystem system)
        {
            var persistence = system.Events();
            persistence.Register(new CanonicalCodec<MasterAppended>("qa.master.appended/1"));
            persistence.Register(new CanonicalCodec<MasterBegun>("qa.master.begun/1"));
            persistence.Register(new CanonicalCodec<MasterSnapshot>("qa.master.snapshot/1"));
            persistence.Register(new CompressedCodec<ChainBegun>("qa.chain.begun/2"));
            persistence.Register(new CompressedCodec<AnchorKept>("qa.anchor.kept/1"));
            persistence.Register(new CompressedCodec<FrameProposed>("qa.frame.proposed/2"));
            persistence.Register(new CompressedCodec<FrameAppended>("qa.frame.appended/3"));
            persistence.Register(new CanonicalCodec<ProposalAppended>("qa.proposal.appended/1"));
            persistence.Register(new CanonicalCodec<HeadChangeStored>("qa.head.moved/1"));
            persistence.Register(new CanonicalCodec<BranchPart>("qa.branch.part/2"));
            persistence.Register(new ChainSnapshotCodec());
            persistence.Register(new IncrementalSnapshotCodec());
            persistence.Register(StateLog.Codec);
            persistence.Register(new CanonicalCodec<Vote>(VoteManifest));
            persistence.Register(new CanonicalCodec<FinalityCertificate>("qa.checkpoint.justified/1"));
            persistence.Register(new CanonicalCodec<Evidence>("qa.breach.seen/1"));
            persistence.Register(new CanonicalCodec<VoteFloor>("qa.vote.floor/1"));
            persistence.Register(new CanonicalCodec<FinalitySnapshot>("qa.finality.snapshot/1"));
            persistence.Register(new CompressedCodec<VoterTrail>("qa.voters.trail/1"));
            persistence.Register(new CompressedCodec<OpenTrail>("qa.voters.seats/1"));
            persistence.Register(new CanonicalCodec<DesiredMembershipChanged>("qa.aim.changed/1"));
            persistence.Register(new CanonicalCodec<SeatVote>("qa.level.vote/1"));
            persistence.Register(new CompressedCodec<Ledger.ScoresClosed>("qa.scores.closed/2"));
            persistence.Register(new CanonicalCodec<Ledger.ScoresUndone>("qa.scores.undone/1"));
            persistence.Register(new CompressedCodec<Ledger.FramePaid>("qa.frame.paid/1"));
            persistence.Register(new CompressedCodec<Ledger.EmissionComputed>("qa.emission.computed/3"));
            persistence.Register(new CanonicalCodec<Ledger.RewardReverted>("qa.reward.reverted/2"));
            persistence.Register(new CanonicalCodec<Ledger.RewardsConfirmed>("qa.rewards.confirmed/2"));
            persistence.Register(new CanonicalCodec<Ledger.LedgerSnapshot>("qa.ledger.snapshot/3"));
            persistence.Register(new CanonicalCodec<Ledger.LedgerBegun>("qa.ledger.begun/2"));
            persistence.Register(new CanonicalCodec<Ledger.ScoresBegun>("qa.scores.begun/1"));
            persistence.Register(new CanonicalCodec<Ledger.ScoresSnapshot>("qa.scores.snapshot/2"));
            EarlierChainEvents.Codecs.ForEach(persistence.Register);
            return new ChainCodecs();
        }
    }
}
