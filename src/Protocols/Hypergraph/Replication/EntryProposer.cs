using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A shard entry that waits for signatures, or has them.</summary>
/// <param name="Entry">What is proposed.</param>
/// <param name="Cut">The batches it is about.</param>
/// <param name="BaseFrame">The head when it was made.</param>
sealed record EntryProposal(ShardEntry Entry, VersionVector Cut, ulong BaseFrame);

/// <summary>The entry proposer: decides when to propose a shard entry to the chain, and collects the provers'
/// signatures. The role rotates: for head n and shard s it is member (n + s) mod count, ordered by address. An entry
/// covers a fixed cut, so concurrent writes block nothing and go into the next one.</summary>
/// <param name="isHeir">The shard was created by resharding. Its first entry must cover its base and everything that
/// each signer held when it began serving, and so every write that the old shards acknowledged.</param>
sealed class EntryProposer(ShardName shard, Bytes32 self, bool isHeir = false)
{
    /// <summary>Frames until a cut that was proposed, by whomever, is proposed again.</summary>
    public const ulong RepeatFrames = 12;

    /// <summary>Frames between proposals of a shard that is being written.</summary>
    public const ulong BusyFrames = 2;

    /// <summary>This many blobs add one frame between proposals, even without writes: a few hundred new atoms change
    /// the hashes of most LSM key ranges.</summary>
    public const int BlobsPerFrame = 8 * 1024;

    /// <summary>The same for statements, which are not in the blob list and arrive in thousands.</summary>
    public const int StatementsPerFrame = 64 * 1024;

    /// <summary>The most that a shard's size adds to the time between proposals.</summary>
    public const ulong LargeFramesMax = 60;

    /// <summary>Replaces <see cref="StatementsPerFrame"/> while the shard is being written. A bulk load changes every
    /// key range, and waits while they are hashed.</summary>
    const int BusyStatementsPerFrame = 8 * 1024;

    /// <summary>A shard with this many blobs and batches in a frame is written heavily, and counts so for a few frames.
    /// Each of its entries then rehashes nearly all atoms.</summary>
    const int HeavyBlobsMin = 200, HeavyBatchesMin = 4, HeavyForFrames = 4;

    /// <summary>The frames between its proposals. The limit bounds the batches that a start replays.</summary>
    const int HeavyFramesMin = 30, HeavyBlobsPerFrame = 2 * 1024, HeavyFramesMax = 150;

    readonly SortedDictionary<Bytes32, ReadOnlyMemory<byte>> _signatures = [];
    Bytes32[] _members = [];
    VersionVector _seen = VersionVector.Empty;
    VersionVector _atLastHead = VersionVector.Empty;
    VersionVector? _atFirstHead;
    ulong _seenFrame, _heavyUntil;
    bool _isClosing;
    bool _isOutdated;

    /// <summary>The cut of the newest entry on the chain's head branch.</summary>
    public VersionVector CommittedCut { get; private set; } = VersionVector.Empty;

    /// <summary>The newest entry on the chain's head branch; null before the first.</summary>
    public ShardEntry? Committed { get; private set; }

    /// <summary>The frame that included it.</summary>
    public ulong CommittedFrame { get; private set; }

    public ulong Head { get; private set; }

    /// <summary>This node's proposal that is still collecting signatures.</summary>
    public EntryProposal? Open { get; private set; }

    /// <summary>Ed25519 keys of the shard's provers.</summary>
    public void SetMembers(IEnumerable<Bytes32> members) => _members = [.. members.OrderBy(ChainHashes.AddressOf)];

    /// <summary>The chain committed an entry.</summary>
    public void OnCommitted(ShardEntry? entry, VersionVector cut, ulong frame)
    {
        Committed = entry;
        CommittedCut = cut;
        CommittedFrame = frame;
        _isOutdated = false;
        if (Open is { } open && cut.Covers(open.Cut))
            Open = null;
    }

    /// <summary>Compares the newest entry with the local chunk tree. An entry in the original format, with all chunks
    /// in one list, is proposed again because it can no longer be proved.</summary>
    public void OnHashed(ShardEntry entry, ChunkTree? tree) => OnRootComputed(entry, tree?.Root);

    /// <inheritdoc cref="OnHashed"/>
    internal void OnRootComputed(ShardEntry entry, Bytes32? root)
        => _isOutdated |= root is not null && entry == Committed && root != entry.ChunkRoot;

    /// <summary>Has an entry with a list of blobs proposed again, even without writes.</summary>
    internal void ReplaceList() => _isOutdated |= Committed is { Trie: null, LeafCount: > 0 };

    /// <summary>The head changed. True when this node shall propose <paramref name="own"/> now.</summary>
    /// <param name="frame">Number of the head.</param>
    /// <param name="own">This replica's versions.</param>
    /// <param name="blobs">The approximate number of blobs in the shard.</param>
    /// <param name="isClosing">The chain waits for the shard's last entry.</param>
    /// <param name="statements">The number of statements in the shard.</param>
    public bool OnHead(ulong frame, VersionVector own, int blobs = 0, bool isClosing = false, int statements = 0)
    {
        if (isClosing && !_isClosing)
            (Open, _seen, _seenFrame) = (null, VersionVector.Empty, 0);
        (_isClosing, _atFirstHead) = (isClosing, _atFirstHead ?? own);
        var quiet = own.Equals(_atLastHead);
        // Hashing a large shard stalls its writes for many frames. If that counted as a lull, the next entry would
        // follow early, and stall them again.
        if (blobs >= HeavyBlobsMin && BatchesOf(own) - BatchesOf(_atLastHead) >= HeavyBatchesMin)
            _heavyUntil = frame + Math.Clamp((ulong)(blobs / BlobsPerFrame), HeavyForFrames, LargeFramesMax);
        (Head, _atLastHead) = (frame, own);
        if (Open is { } open && frame > open.BaseFrame + RepeatFrames)
            Open = null;
        if (Open is not null || (CommittedCut.Covers(own) && !_isOutdated && !isClosing) || !IsMyTurn(frame)
            || Committed is { IsLast: true } || (isHeir && !ReshardingRules.HasBase(own)))
            return false;
        // A cut that does not extend the last proposal is proposed only after that one has timed out.
        if (!own.Covers(_seen) || _seen.Equals(own))
            return frame >= _seenFrame + RepeatFrames;
        var forStatements = statements / (quiet ? StatementsPerFrame : BusyStatementsPerFrame);
        var large = Math.Min((ulong)(blobs / BlobsPerFrame + forStatements), LargeFramesMax);
        if (frame < _heavyUntil && !isClosing)
            large = Math.Max(large, (ulong)Math.Min(HeavyFramesMin + blobs / HeavyBlobsPerFrame, HeavyFramesMax));
        return frame >= _seenFrame + large + (quiet ? 0 : BusyFrames);
    }

    /// <summary>The entry of a cut, as every replica computes it.</summary>
    public ShardEntry EntryOf(Bytes32 atoms, ChunkTree tree, ulong baseFrame)
        => EntryOf(atoms, (IChunkTree)tree, baseFrame);

    internal ShardEntry EntryOf(Bytes32 atoms, IChunkTree tree, ulong baseFrame) => tree.Describe(new ShardEntry(
        shard.Address, Hashes.ContentRoot(shard, atoms, baseFrame), ChunkRoot: default, LeafCount: 0, Bytes: 0,
        IndexRoot: default, _isClosing ? ShardEntry.Last : 0));

    /// <summary>Whether an entry was made of the atoms with this root.</summary>
    public static bool IsOf(EntryProposal entry, ShardName shard, Bytes32 atoms)
        => Hashes.ContentRoot(shard, atoms, entry.BaseFrame) == entry.Entry.ContentRoot;

    /// <summary>Whether a proposal is worth verifying: it is for this shard and covers the committed cut.</summary>
    public bool IsAcceptable(ShardEntry entry, VersionVector cut)
        => entry.ShardId == shard.Address && cut.Covers(CommittedCut) && entry.IsLast == _isClosing
            && (!isHeir || Committed is not null
                || (ReshardingRules.HasBase(cut) && _atFirstHead is { } inherited && cut.Covers(inherited)));

    /// <summary>Records a proposal by any member, which delays the next one.</summary>
    public void OnSeen(VersionVector cut, ulong baseFrame)
    {
        if (baseFrame < _seenFrame)
            return;
        (_seen, _seenFrame) = (cut, baseFrame);
    }

    /// <summary>Opens this node's proposal and signs it.</summary>
    public void Propose(EntryProposal proposal, IOpSigner signer)
    {
        Open = proposal;
        _signatures.Clear();
        OnSeen(proposal.Cut, proposal.BaseFrame);
        if (_members.Contains(signer.PublicKey))
            _signatures[ChainHashes.AddressOf(signer.PublicKey)] = signer.Sign(SignedHash(proposal));
    }

    /// <summary>A prover signed the open proposal. Its signature is checked.</summary>
    public void OnSignature(Bytes32 member, ReadOnlySpan<byte> signature)
    {
        if (Open is null || !_members.Contains(member)
            || !Ed25519.Verify(member.ToArray(), SignedHash(Open).ToArray(), signature))
            return;
        _signatures[ChainHashes.AddressOf(member)] = signature.ToArray();
    }

    /// <summary>The update for the chain, once two thirds of the provers have signed; it closes the proposal.</summary>
    public bool TryTakeUpdate(out ShardUpdate? update)
    {
        update = null;
        if (Open is not { } open || !ShardUpdate.IsQuorum(_signatures.Count, _members.Length))
            return false;
        update = ShardUpdate.Assemble(open.Entry, open.BaseFrame, CutOf(open.Cut),
            _members.Select(ChainHashes.AddressOf), _signatures);
        Open = null;
        return true;
    }

    /// <summary>What a prover signs: H_qa/state(C(entry) || u64be baseFrame || C(cut)).</summary>
    public static Bytes32 SignedHash(EntryProposal proposal)
        => ShardUpdate.SignedHash(proposal.Entry, proposal.BaseFrame, CutOf(proposal.Cut));

    /// <summary>Converts a version vector to the chain's representation.</summary>
    public static IReadOnlyList<AuthorCut> CutOf(VersionVector versions)
        => [.. versions.Entries.Select(entry => new AuthorCut(entry.Author, entry.Sequence))];

    /// <summary>The chain's cut as a vector.</summary>
    public static VersionVector VersionsOf(IReadOnlyList<AuthorCut> cut)
        => VersionVector.Of(cut.Select(entry => (entry.Author, entry.Sequence)));

    static long BatchesOf(VersionVector versions) => versions.Entries.Sum(static entry => (long)entry.Sequence);

    bool IsMyTurn(ulong frame)
        => _members.Length > 0 && _members[(int)((frame + shard.Number) % (ulong)_members.Length)] == self;
}
