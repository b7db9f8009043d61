using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A replica answered, or not, to the open proposal.</summary>
sealed record EntryAnswered(ulong BaseFrame, Bytes32 Member, HgReply? Reply);

/// <summary>The part of the shard actor that works with the chain: proposes entries, recomputes and signs other
/// members' entries, and passes challenges to the prover. Hashing is delegated to the hasher.</summary>
sealed class EntryCoordinator(
    ShardSettings settings, ShardReplica replica, HgClient client, IActorRef self, IActorRef hasher, IActorRef prover)
{
    readonly ChunkTrees _trees = new(hasher);
    readonly SortedSet<Bytes32> _agreeing = [];
    IReadOnlyList<Bytes32> _members = [];
    HashSet<Bytes32> _unheld = [];
    HashSet<Bytes32>? _nextUnheld;

    /// <summary>Whether every member has agreed on an entry with this replica since it started, which shows that all
    /// apply the same rules.</summary>
    public bool IsAgreed => _members.All(member => member == settings.Signer.PublicKey || _agreeing.Contains(member));

    public EntryDesk Proposer { get; } = new(replica.Shard, settings.Signer.PublicKey, isHeir: settings.Generation > 0);

    /// <summary>The shard's blobs are being listed after a start. Nothing is proposed, signed or proved meanwhile.
    /// </summary>
    public bool IsListing { get; set; }

    public void SetMembers(IReadOnlyList<Bytes32> members)
    {
        _members = members;
        Proposer.SetMembers(members);
    }

    public void OnHead(ulong frame, bool isClosing)
    {
        var own = replica.Versions;
        if (!Proposer.OnHead(frame, own, _trees.BlobCount, isClosing, replica.State.Atoms.StatementCount)
            || settings.Chain is null || IsListing)
            return;
        Proposer.OnSeen(own, frame);
        WithTree(own, tree =>
        {
            // The log may have been compacted beyond this cut while it was hashed.
            if (tree is not null && replica.Has(own))
                Propose(new EntryProposal(Proposer.EntryOf(replica.RootAt(own), tree, frame), own, frame));
        });
    }

    public void OnCommitted(EntryCommitted message)
    {
        Proposer.OnCommitted(message.Entry?.Entry, message.Cut, message.Frame);
        _trees.Pin(message.Cut);
        // After a restart nothing is hashed yet: be ready for the next challenge.
        if (message.Entry is { Entry: { LeafCount: > 0 } entry } && replica.Has(message.Cut))
            WithTree(message.Cut, tree => Proposer.OnHashed(entry, tree));
    }

    public void OnListed()
    {
        IsListing = false;
        HashCommitted();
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
        if (message.BaseFrame == Proposer.Open?.BaseFrame && message.Reply is EntrySigned signed)
            Proposer.OnSignature(message.Member, signed.Signature.Span);
        Submit();
    }

    /// <summary>The refusal of an unacceptable proposal; null if it should be verified.</summary>
    public HgReply? Refuse(ProposeEntry propose)
    {
        if (!Canonical.TryRead<ShardEntry>(propose.Entry.Span, out var entry)
            || !Proposer.IsAcceptable(entry, propose.Cut))
            return new HgRefused(HgRefusal.Mismatch, "the proposal is not a valid next entry for this shard");
        Proposer.OnSeen(propose.Cut, propose.BaseFrame);
        return null;
    }

    /// <summary>Recomputes the proposed entry and signs it if it matches.</summary>
    public void Sign(Bytes32 proposer, ProposeEntry propose, Action<HgReply> then) => WithTree(propose.Cut, tree =>
    {
        if (tree is null || !replica.Has(propose.Cut))
        {
            then(new HgRefused(HgRefusal.Unavailable, "blobs"));
            return;
        }
        var entry = Proposer.EntryOf(replica.RootAt(propose.Cut), tree, propose.BaseFrame);
        var isSame = Canonical.ToArray(entry).AsSpan().SequenceEqual(propose.Entry.Span);
        if (isSame)
            _agreeing.Add(proposer);
        then(isSame
            ? new EntrySigned(settings.Signer.Sign(
                EntryDesk.SignedHash(new EntryProposal(entry, propose.Cut, propose.BaseFrame))))
            : new HgRefused(HgRefusal.Mismatch, "this replica computed a different entry"));
    });

    public void Prove(ProveStorage challenge, IActorRef replyTo)
    {
        var cut = EntryDesk.VersionsOf(challenge.Cut);
        if (challenge.Entry.LeafCount == 0 || IsListing || !replica.Has(cut))
        {
            Missing(challenge.Entry.LeafCount == 0 ? "the shard is empty" : "this node is still catching up");
            return;
        }
        var index = replica.ProveIndex(cut, challenge.Seed(), challenge.IndexSteps);
        WithTree(cut, tree =>
        {
            if (tree is null) Missing("blocks are missing");
            else if (tree.Root != challenge.Entry.ChunkRoot) Missing("the local content has a different root");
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
        HashCommitted();
    }

    void HashCommitted()
    {
        if (Proposer.Committed is { } entry)
            WithTree(Proposer.CommittedCut, tree => Proposer.OnHashed(entry, tree));
    }

    void Propose(EntryProposal proposal)
    {
        Proposer.Propose(proposal, settings.Signer);
        var request = new ProposeEntry(replica.Shard.Number, Canonical.ToArray(proposal.Entry), proposal.Cut,
            proposal.BaseFrame);
        foreach (var member in _members.Where(member => member != settings.Signer.PublicKey))
        {
            Background.Pipe(() => client.AskAsync(member, request), self,
                success: reply => new EntryAnswered(proposal.BaseFrame, member, reply));
        }
        Submit();
    }

    void Submit()
    {
        if (!Proposer.TryTakeUpdate(out var update))
            return;
        var request = new Request(settings.Filter, (byte)RequestKind.ShardUpdate, update!.BaseFrame,
            Canonical.ToArray(update), Bytes32.Zero, 0, Proposer.Head + EntryDesk.RepeatFrames,
            settings.Signer.PublicKey, ReadOnlyMemory<byte>.Empty);
        settings.Chain!.Tell(new SubmitRequest(request with
        {
            Signature = settings.Signer.Sign(request.RequestHash()),
        }), self);
    }

    void WithTree(VersionVector cut, Action<ChunkTree?> then)
    {
        if (IsListing || !replica.Has(cut)) then(null);
        else _trees.With(cut, () => replica.ContentAt(cut).Without(_unheld).Provable(), then);
    }
}
