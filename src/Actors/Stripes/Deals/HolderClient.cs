using System.Buffers.Binary;
using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>A member's requests to holders. Thread-safe. Failures are returned, not thrown. The first request of a
/// higher account epoch durably stops all writes of lower ones at that holder.</summary>
/// <param name="member">The key with which this node connects.</param>
sealed class HolderClient(HolderLink link, Bytes32 member, AccountKey account, uint epoch, Entropy random)
{
    readonly ConcurrentDictionary<Bytes32, HolderCredential> _credentials = [];

    public HolderClient(IActorRef net, Bytes32 member, AccountKey account, uint epoch, Entropy random)
        : this(new NetHolderLink(net).SendAsync, member, account, epoch, random)
    {
    }

    /// <summary>The limit for one request, including the dial. Those that transfer a piece or a page of the list get
    /// four times as long.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The holder's state and piece list. It takes one request if the known deal is recent.</summary>
    public async Task<HolderResult<HolderReport>> StatusAsync(HolderAddress holder, Deal? known = null)
    {
        known ??= Deal.None;
        var answer = await AskAsync(holder, new HolderRequest.Status(known.Digest()), HolderStatus.Read);
        if (!answer.IsOk)
            return answer.Failure;
        var (status, manifest) = (answer.Value, answer.Value.Signed?.Manifest);
        var isKnown = manifest == known.Manifest;
        if (!IsOurs(status.Newest, holder)
            || (!isKnown && status.Signed?.IsBetween(account.PublicKey, holder.Key, account.Signatures) == false))
            return Wrong("status");
        HolderResult<Deal> deal = isKnown ? known : Deal.None;
        if (!isKnown && manifest is not null)
        {
            var pieces = status.Changes.Aggregate(known.Pieces, static (list, changes) => list.With(changes));
            deal = pieces.Root == manifest.ListRoot ? new Deal(manifest, pieces) : await ListAsync(holder, manifest);
        }
        if (!deal.IsOk)
            return deal.Failure;
        return new HolderReport(deal.Value, status.Newest.Epoch, status.SizeBytes, status.FreeBytes,
            [.. status.Damaged.Where(deal.Value.Pieces.Contains)]);
    }

    /// <summary>The first credential of the holder's highest account epoch; null without a valid answer.</summary>
    public async Task<HolderCredential?> NewestCredentialAsync(HolderAddress holder)
        => await AskAsync(holder, new HolderRequest.Status(default), HolderStatus.Read) is { Value.Newest: var newest }
            && IsOurs(newest, holder) ? newest : null;

    /// <summary>Stores a piece, which the holder drops unless an amendment lists it within an hour.</summary>
    /// <returns>Null once it is on the holder's disk.</returns>
    public async Task<HolderFailure?> PutAsync(HolderAddress holder, Bytes32 root, ReadOnlyMemory<byte> piece)
        => (await SendAsync(holder, new HolderRequest.Put(root, piece))).Failure;

    /// <summary>Like <see cref="PutAsync"/>, for a piece that the holder may still have, unlisted or in its trash.
    /// </summary>
    /// <returns>Null once the holder has verified it. An older program answers that it is malformed.</returns>
    public async Task<HolderFailure?> ReclaimAsync(HolderAddress holder, PieceEntry piece)
        => (await SendAsync(holder, new HolderRequest.Reclaim(piece))).Failure;

    /// <summary>What the holder keeps beside its list. An amendment can drop such pieces too.</summary>
    public Task<HolderResult<UnlistedReport>> UnlistedAsync(HolderAddress holder, Bytes32? after = null)
        => AskAsync(holder, new HolderRequest.Unlisted(after), UnlistedReport.Read);

    /// <summary>Replaces exactly this revision by the next, as a compare-and-swap: a repetition fails too. Each list
    /// may be empty, and has at most <see cref="PieceChanges.CountMax"/> items.</summary>
    public async Task<HolderResult<Deal>> AmendAsync(
        HolderAddress holder, Deal deal, IReadOnlyList<PieceEntry> added, IReadOnlyList<Bytes32> dropped)
    {
        Invariant.Require(Math.Max(added.Count, dropped.Count) <= PieceChanges.CountMax, "an amendment is bounded");
        var changes = new PieceChanges(added, dropped);
        var next = deal.Amend(changes, CredentialFor(holder), new Bytes32(random(Bytes32.Length)));
        var manifest = next.Manifest!;
        var answer = await AskAsync(holder, new HolderRequest.Amend(changes, manifest, account.Sign(next.Digest())),
            static (ref CanonicalReader reader) => reader.Raw(FrameLimits.SignatureBytes).ToArray());
        if (!answer.IsOk)
            return answer.Failure;
        return manifest.IsSignedBy(holder.Key, answer.Value, account.Signatures) ? next : Wrong("signature");
    }

    /// <summary>Reads a range of a piece. Only its length is checked.</summary>
    public async Task<HolderResult<HolderBytes>> GetAsync(
        HolderAddress holder, Bytes32 root, int offset, int length, TimeSpan? timeout = null)
    {
        var answer = await SendAsync(holder, new HolderRequest.Get(root, offset, length), timeout);
        return answer.IsOk && answer.Value.Bytes.Length != length ? Wrong("number of bytes") : answer;
    }

    /// <summary>Reads a whole piece and checks its root.</summary>
    public async Task<HolderResult<HolderBytes>> GetPieceAsync(HolderAddress holder, PieceEntry piece)
    {
        var answer = await GetAsync(holder, piece.Root, 0, piece.Length);
        return answer.IsOk && StripeCodec.RootOf(answer.Value.Bytes) != piece.Root ? Wrong("piece") : answer;
    }

    /// <summary>Has the holder prove a random chunk of one piece. An honest holder checks the whole piece.</summary>
    public async Task<HolderFailure?> AuditAsync(HolderAddress holder, PieceEntry piece)
    {
        var chunk = (uint)RandomBelow(piece.Chunks);
        var answer = await AskAsync(holder, new HolderRequest.Audit(piece.Root, chunk), PieceProof.Read);
        return answer.IsOk && !answer.Value.Proves(piece, chunk) ? Wrong("proof") : answer.Failure;
    }

    /// <summary>Stores a recovery point's header, unless the holder has a higher number of this epoch.</summary>
    public async Task<HolderFailure?> PutHeaderAsync(HolderAddress holder, ulong number, ReadOnlyMemory<byte> header)
        => (await SendAsync(holder, new HolderRequest.PutHeader(number, header))).Failure;

    /// <summary>The newest header, or the one that many before it; empty if the holder has none.</summary>
    public Task<HolderResult<HolderBytes>> GetHeaderAsync(HolderAddress holder, byte age = 0)
        => SendAsync(holder, age == 0 ? new HolderRequest.GetHeader() : new HolderRequest.GetEarlierHeader(age));

    /// <summary>Whether the holder serves a piece, listed or not. The content is not checked.</summary>
    public async Task<bool> HasAsync(HolderAddress holder, PieceEntry piece)
        => (await GetAsync(holder, piece.Root, piece.Length - 1, 1, Timeout)).IsOk;

    /// <summary>Downloads a piece list. The manifest has our signature, so its count is a safe bound.</summary>
    async Task<HolderResult<Deal>> ListAsync(HolderAddress holder, DealManifest manifest)
    {
        var pieces = PieceList.Empty;
        Bytes32? after = null;
        for (var left = manifest.Pieces; left > 0; left -= HolderResponse.PagePiecesMax)
        {
            var page = await AskAsync(holder, new HolderRequest.List(manifest.Digest(), after),
                static (ref CanonicalReader reader) => PieceEntry.ReadList(ref reader, HolderResponse.PagePiecesMax));
            if (!page.IsOk)
                return page.Failure;
            (pieces, after) = (pieces.With(new PieceChanges(page.Value, [])), page.Value.LastOrDefault().Root);
        }
        return pieces.Root == manifest.ListRoot ? new Deal(manifest, pieces) : Wrong("piece list");
    }

    async Task<HolderResult<T>> AskAsync<T>(HolderAddress holder, HolderRequest request, CanonicalRead<T> read)
        where T : class
    {
        var answer = await SendAsync(holder, request);
        if (!answer.IsOk)
            return answer.Failure;
        var value = Decode(answer.Value.Bytes.Span, read);
        answer.Value.Lent?.GiveBack();
        return new HolderResult<T>(value, value is null ? Wrong("response") : null);
    }

    async Task<HolderResult<HolderBytes>> SendAsync(HolderAddress holder, HolderRequest request, TimeSpan? limit = null)
    {
        limit ??= request is HolderRequest.Put or HolderRequest.Get or HolderRequest.List ? 4 * Timeout : Timeout;
        var answer = await link(holder, request.Encode(CredentialFor(holder)), request.Body, limit.Value);
        if (!answer.IsOk)
            return answer;
        if (answer.Value.Bytes.IsEmpty)
            return Wrong("response");
        var (fault, body) = ((HolderFault)answer.Value.Bytes.Span[0], answer.Value.Bytes[1..]);
        return fault == HolderFault.None ? answer.Value with { Bytes = body } : Explain(fault, body.Span, holder);
    }

    HolderFailure Explain(HolderFault fault, ReadOnlySpan<byte> body, HolderAddress holder) => fault switch
    {
        HolderFault.Malformed => new(fault, "it did not understand the request; upgrade it"),
        HolderFault.Unauthorized when holder.IsRented => new(fault, "it knows of no deal with this account"),
        HolderFault.Unauthorized => new(fault, "it does not serve this account; if it is a new holder, set "
            + $"quil.holder.account = \"{account.PublicKey}\" there and restart it"),
        HolderFault.Superseded when Decode(body, HolderCredential.Read) is { } proof && proof.Epoch > epoch
            && IsOurs(proof, holder) => new(fault,
                $"the account was restored elsewhere (account epoch {proof.Epoch}), so this network may only read"),
        HolderFault.Conflict => new(fault, "another member changed its state first"),
        HolderFault.Missing => new(fault, "a piece is missing or damaged"),
        HolderFault.Full => new(fault, "it is full"),
        HolderFault.DiskError => new(fault, "its disk failed or is missing; see its log"),
        _ => Wrong("refusal"),
    };

    bool IsOurs(HolderCredential credential, HolderAddress holder) => credential == CredentialFor(holder)
        || (credential.Account == account.PublicKey && credential.IsSigned(account.Signatures));

    HolderCredential CredentialFor(HolderAddress holder)
        => _credentials.GetOrAdd(holder.Key, key => HolderCredential.Issue(account, member, key, epoch));

    long RandomBelow(long end) => (long)(BinaryPrimitives.ReadUInt64BigEndian(random(sizeof(ulong))) % (ulong)end);

    static T? Decode<T>(ReadOnlySpan<byte> bytes, CanonicalRead<T> read) where T : class
    {
        var reader = new CanonicalReader(bytes);
        var value = read(ref reader);
        return reader.Complete ? value : null;
    }

    static HolderFailure Wrong(string what) => new(HolderFault.WrongAnswer, $"it sent a wrong {what}");
}
