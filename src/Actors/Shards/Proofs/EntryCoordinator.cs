using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A replica answered, or not, to the open proposal.</summary>
sealed record EntryAnswered(ulong BaseFrame, Bytes32 Member, HgReply? Reply);

/// <summary>The part of the shard actor that works with the chain: proposes entries, recomputes and signs other
/// members' entries, and passes challenges to the prover. Hashing is delegated to the trie builder, or to the hasher
/// for an entry with a list of blobs.</summary>
sealed class EntryCoordinator(
    ShardSettings settings, ShardReplica replica, HgClient client, IActorRef self, IActorRef hasher, IActorRef prover,
    IActorRef builder)
{
    readonly ChunkTrees _lists = new(hasher), _tries = new(builder);
    readonly SortedSet<Bytes32> _agreeing = [];
    IReadOnlyList<Bytes32> _members = [];
    HashSet<Bytes32> _unheld = [];
    HashSet<Bytes32>? _nextUnheld;
    long _oldestAtLastHead, _trimmedTo;

    /// <summary>Whether every member has agreed on an entry with this replica since it started, which shows that all
    /// apply the same rules.</summary>
    public bool IsAgreed => _members.All(member => member == settings.Signer.PublicKey || _agreeing.Contains(member));

    public EntryProposer Proposer { get; } = new(
        replica.Shard, settings.Signer.PublicKey, isHeir: settings.Generation > 0);

    /// <summary>The trie still needs batches that the chain has committed, so they must not be compacted.</summary>
    public bool IsTrieBehind => IsTrieCommitted && replica.TrieCut?.Covers(Proposer.CommittedCut) != true;

    bool IsTrieCommitted => Proposer.Committed is { Trie: not null };

    public void SetMembers(IReadOnlyList<Bytes32> members)
    {
        _members = members;
        Proposer.SetMembers(members);
    }

    public void OnHead(ulong frame, bool isClosing, int level)
    {
        var (own, isTrie) = (replica.Versions, level >= ChainLevel.Resilience || IsTrieCommitted);
        Trim();
        if (isTrie)
            Proposer.ReplaceList();
        // This replica lacked the cut when it was committed, or a late challenge has moved the trie back.
        if (IsTrieBehind && replica.Has(Proposer.CommittedCut) && _tries.TryClear())
            HashCommitted();
        if (!Proposer.OnHead(frame, own, TreesOf(isTrie).BlobCount, isClosing, replica.State.Atoms.StatementCount)
            || settings.Chain is null)
            return;
        Proposer.OnSeen(own, frame);
        WithTree(own, isTrie, tree =>
        {
            // The log may have been compacted beyond this cut while it was hashed.
            if (tree is not null && replica.Has(own))
                Propose(new EntryProposal(Proposer.EntryOf(replica.RootAt(own), tree, frame), own, frame));
        });
    }

    public void OnCommitted(EntryCommitted message)
    {
        var hadList = Proposer.Committed is { Trie: null };
        Proposer.OnCommitted(message.Entry?.Entry, message.Cut, message.Frame);
        _lists.Pin(message.Cut);
        _tries.Pin(message.Cut);
        if (hadList && IsTrieCommitted)
            DropLists();
        // After a restart nothing is hashed yet: be ready for the next challenge.
        if (message.Entry is { Entry.LeafCount: > 0 })
            HashCommitted();
    }

    public void OnHashed(ContentHashed message, IActorContext context)
    {
        if (message.Tree is null)
            ShardLog.ContentIncomplete(context, replica.Shard, message.Reason);
        TreesOf(message.IsTrie).OnHashed(message);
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
    public void Sign(Bytes32 proposer, ProposeEntry propose, Action<HgReply> then)
    {
        var isTrie = Canonical.TryRead<ShardEntry>(propose.Entry.Span, out var proposed) && proposed.Trie is not null;
        WithTree(propose.Cut, isTrie, tree => then(SignIfSame(proposer, propose, tree)));
    }

    public void Prove(ProveStorage challenge, IActorRef replyTo)
    {
        var cut = EntryProposer.VersionsOf(challenge.Cut);
        if (challenge.Entry.LeafCount == 0 || !replica.Has(cut))
        {
            Missing(challenge.Entry.LeafCount == 0 ? "the shard is empty" : "this node is still catching up");
            return;
        }
        var index = replica.ProveIndex(cut, challenge.Seed(), challenge.IndexSteps);
        WithTree(cut, challenge.Entry.Trie is not null, tree =>
        {
            if (tree is null) Missing("blocks are missing");
            else if (tree.Root != challenge.Entry.ChunkRoot) Missing("the local content has a different root");
            else prover.Tell(new ProveChunks(challenge, tree, replyTo, index));
        });

        void Missing(string reason)
            => replyTo.Tell(new StorageMissing(challenge.Frame, challenge.Entry.ShardId, reason));
    }

    HgReply SignIfSame(Bytes32 proposer, ProposeEntry propose, IChunkTree? tree)
    {
        if (tree is null || !replica.Has(propose.Cut))
            return new HgRefused(HgRefusal.Unavailable, "blobs");
        var entry = Proposer.EntryOf(replica.RootAt(propose.Cut), tree, propose.BaseFrame);
        if (!Canonical.ToArray(entry).AsSpan().SequenceEqual(propose.Entry.Span))
            return new HgRefused(HgRefusal.Mismatch, "this replica computed a different entry");
        _agreeing.Add(proposer);
        return new EntrySigned(
            settings.Signer.Sign(EntryProposer.SignedHash(new EntryProposal(entry, propose.Cut, propose.BaseFrame))));
    }

    // One frame late, since the prover may still be answering a challenge of the replaced entry.
    void Trim()
    {
        if (_oldestAtLastHead > _trimmedTo)
            builder.Tell(new TrimTrie(_trimmedTo = _oldestAtLastHead));
        _oldestAtLastHead = _tries.Kept.OfType<BlobTrieVersion>().Select(one => one.Number).DefaultIfEmpty().Min();
    }

    void DropLists()
    {
        _lists.TryClear();
        replica.DropContent();
        Background.Run(() => ContentHasher.ForgetAsync(settings, replica.Shard.Number));
    }

    void ApplyUnheld()
    {
        if (_nextUnheld is null || !_lists.TryClear() || !_tries.TryClear())
            return;
        (_unheld, _nextUnheld) = (_nextUnheld, null);
        HashCommitted();
    }

    void HashCommitted()
    {
        if (Proposer.Committed is { } entry)
            WithTree(Proposer.CommittedCut, IsTrieCommitted, tree => Proposer.OnRootComputed(entry, tree?.Root));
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
            Canonical.ToArray(update), Bytes32.Zero, 0, Proposer.Head + EntryProposer.RepeatFrames,
            settings.Signer.PublicKey, ReadOnlyMemory<byte>.Empty);
        settings.Chain!.Tell(new SubmitRequest(request with
        {
            Signature = settings.Signer.Sign(request.RequestHash()),
        }), self);
    }

    ChunkTrees TreesOf(bool isTrie) => isTrie ? _tries : _lists;

    void WithTree(VersionVector cut, bool isTrie, Action<IChunkTree?> then)
    {
        if (!replica.Has(cut)) then(null);
        else if (isTrie) _tries.With(cut, () => new MoveTrie(replica.MoveTrieTo(cut), _unheld), then);
        else _lists.With(cut, () => new HashContent(cut, replica.ContentAt(cut).Without(_unheld).Provable()), then);
    }
}
