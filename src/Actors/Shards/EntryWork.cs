using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A replica answered, or not, to the open proposal.</summary>
sealed record EntryAnswered(ulong BaseFrame, Bytes32 Member, HgReply? Reply);

/// <summary>A shard's dealings with the chain: it proposes entries, signs those of others after computing them itself,
/// and hands challenges to the prover. Part of the shard's actor; hashing is the hasher's.</summary>
sealed class EntryWork(
    ShardSettings settings, ShardReplica replica, HgClient client, IActorRef self, IActorRef hasher, IActorRef prover)
{
    readonly ChunkTrees _trees = new(hasher);
    readonly SortedSet<Bytes32> _agreeing = [];
    IReadOnlyList<Bytes32> _members = [];
    HashSet<Bytes32> _unheld = [];
    HashSet<Bytes32>? _nextUnheld;

    /// <summary>All members have come to the same entries as this one since it started, so they go by the same rules.
    /// </summary>
    public bool IsAgreed => _members.All(member => member == settings.Signer.PublicKey || _agreeing.Contains(member));

    public EntryDesk Desk { get; } = new(replica.Shard, settings.Signer.PublicKey, isHeir: settings.Generation > 0);

    public void SetMembers(IReadOnlyList<Bytes32> members)
    {
        _members = members;
        Desk.SetMembers(members);
    }

    public void OnHead(ulong frame, bool isClosing)
    {
        var own = replica.Versions;
        if (!Desk.OnHead(frame, own, _trees.BlobCount, isClosing, replica.State.Atoms.StatementCount)
            || settings.Chain is null)
            return;
        Desk.OnSeen(own, frame);
        WithTree(own, tree =>
        {
            // A later cut may have become the past while this one was hashed.
            if (tree is not null && replica.Has(own))
                Propose(new EntryProposal(Desk.EntryOf(replica.RootAt(own), tree, frame), own, frame));
        });
    }

    public void OnCommitted(EntryCommitted message)
    {
        Desk.OnCommitted(message.Entry?.Entry, message.Cut, message.Frame);
        _trees.Pin(message.Cut);
        // After a restart nothing is hashed yet: be ready for the next challenge.
        if (message.Entry is { Entry: { LeafCount: > 0 } entry } && replica.Has(message.Cut))
            WithTree(message.Cut, tree => Desk.OnHashed(entry, tree));
    }

    public void OnHashed(ContentHashed message, IActorContext context)
    {
        if (message.Tree is null)
            ShardLog.ContentIncomplete(context, replica.Shard, message.Reason);
        _trees.OnHashed(message);
        ApplyUnheld();
    }

    /// <summary>Blocks that no member has are left out of the content. The members then sign an entry without them, so
    /// the rest of the shard can still be committed and proved, and nobody is paid for what is lost.</summary>
    public void OnUnheld(BlobsUnheld message)
    {
        _nextUnheld = _unheld.SetEquals(message.Hashes) ? null : [.. message.Hashes];
        ApplyUnheld();
    }

    public void OnAnswered(EntryAnswered message)
    {
        if (message.Reply is EntrySigned)
            _agreeing.Add(message.Member);
        if (message.BaseFrame == Desk.Open?.BaseFrame && message.Reply is EntrySigned signed)
            Desk.OnSignature(message.Member, signed.Signature.Span);
        Submit();
    }

    /// <summary>Why a proposal is not looked at; null when it is.</summary>
    public HgReply? Refuse(ProposeEntry propose)
    {
        if (!Canonical.TryRead<ShardEntry>(propose.Entry.Span, out var entry)
            || !Desk.IsAcceptable(entry, propose.Cut))
            return new HgRefused(HgRefusal.Mismatch, "the proposal is not about what comes next");
        Desk.OnSeen(propose.Cut, propose.BaseFrame);
        return null;
    }

    /// <summary>Computes the entry at a cut that is here; signs it when it is the proposed one.</summary>
    public void Sign(Bytes32 proposer, ProposeEntry propose, Action<HgReply> then) => WithTree(propose.Cut, tree =>
    {
        if (tree is null || !replica.Has(propose.Cut))
        {
            then(new HgRefused(HgRefusal.Unavailable, "blobs"));
            return;
        }
        var entry = Desk.EntryOf(replica.RootAt(propose.Cut), tree, propose.BaseFrame);
        var isSame = Canonical.ToArray(entry).AsSpan().SequenceEqual(propose.Entry.Span);
        if (isSame)
            _agreeing.Add(proposer);
        then(isSame
            ? new EntrySigned(settings.Signer.Sign(
                EntryDesk.SignedHash(new EntryProposal(entry, propose.Cut, propose.BaseFrame))))
            : new HgRefused(HgRefusal.Mismatch, "the entry computed here is another one"));
    });

    public void Prove(ProveStorage challenge, IActorRef replyTo)
    {
        var cut = EntryDesk.VersionsOf(challenge.Cut);
        if (challenge.Entry.LeafCount == 0 || !replica.Has(cut))
        {
            Missing(challenge.Entry.LeafCount == 0 ? "the shard is empty" : "this node is still catching up");
            return;
        }
        var index = replica.ProveIndex(cut, challenge.Seed(), challenge.IndexSteps);
        WithTree(cut, tree =>
        {
            if (tree is null) Missing("blocks are missing");
            else if (tree.Root != challenge.Entry.ChunkRoot) Missing("the content here has another root");
            else prover.Tell(new ProveChunks(challenge, tree, replyTo, index));
        });

        void Missing(string reason)
            => replyTo.Tell(new StorageMissing(challenge.Frame, challenge.Entry.ShardId, reason));
    }

    void ApplyUnheld()
    {
        if (_nextUnheld is null || !_trees.TryClear())
            return;
        (_unheld, _nextUnheld) = (_nextUnheld, null);
        if (Desk.Committed is { } entry)
            WithTree(Desk.CommittedCut, tree => Desk.OnHashed(entry, tree));
    }

    void Propose(EntryProposal proposal)
    {
        Desk.Propose(proposal, settings.Signer);
        var request = new ProposeEntry(replica.Shard.Number, Canonical.ToArray(proposal.Entry), proposal.Cut,
            proposal.BaseFrame);
        foreach (var member in _members.Where(member => member != settings.Signer.PublicKey))
        {
            _ = client.AskAsync(member, request)
                .PipeTo(self, success: reply => new EntryAnswered(proposal.BaseFrame, member, reply));
        }
        Submit();
    }

    void Submit()
    {
        if (!Desk.TryTakeUpdate(out var update))
            return;
        var request = new Request(settings.Filter, (byte)RequestKind.ShardUpdate, update!.BaseFrame,
            Canonical.ToArray(update), Bytes32.Zero, 0, Desk.Head + EntryDesk.RepeatFrames,
            settings.Signer.PublicKey, ReadOnlyMemory<byte>.Empty);
        settings.Chain!.Tell(new SubmitRequest(request with
        {
            Signature = settings.Signer.Sign(request.RequestHash()),
        }), self);
    }

    void WithTree(VersionVector cut, Action<ChunkTree?> then)
    {
        if (replica.Has(cut)) _trees.With(cut, () => replica.ContentAt(cut).Without(_unheld), then);
        else then(null);
    }
}
