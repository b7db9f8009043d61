using System.Buffers.Binary;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using static QuilActors.Actors.Stripes.HolderFailure;

namespace QuilActors.Actors.Stripes;

/// <summary>A member's requests to holders. Thread-safe. Failures are returned, not thrown. The first request of a
/// higher account epoch durably stops all writes of lower ones at that holder.</summary>
/// <param name="member">The key with which this node connects.</param>
sealed class HolderClient(HolderLink link, Bytes32 member, Func<AccountKeys> keys, uint epoch, Entropy random)
{
    /// <summary>Bounds the download of a list that a thief of an earlier key may have signed.</summary>
    const int UntrustedPiecesMax = 1 << 25;

    readonly HolderChannel _channel = new(link, member, keys, epoch);

    /// <summary>For an account that has only its first key.</summary>
    public HolderClient(HolderLink link, Bytes32 member, AccountKey account, uint epoch, Entropy random)
        : this(link, member, () => new AccountKeys([account]), epoch, random)
    {
    }

    public int KeyEpoch => keys().KeyEpoch;

    /// <summary>The limit for one request, including the dial. Those that transfer a piece or a page of the list get
    /// four times as long.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Learns of each range that a rented holder has delivered.</summary>
    public Action<ReadReport>? OnRead { get; set; }

    /// <summary>The epoch of the key that this holder accepts, as far as is known.</summary>
    public int KeyEpochAt(Bytes32 holder) => _channel.KeyEpochAt(holder);

    /// <inheritdoc cref="HolderChannel.SetKeysAsync"/>
    public Task<HolderFailure?> SetKeysAsync(HolderAddress holder) => _channel.SetKeysAsync(holder, Timeout);

    /// <summary>The holder's state and piece list. It takes one request if the known deal is recent, and another that
    /// repeats any revocations and certificate, since the holder may have lost them.</summary>
    public async Task<HolderResult<HolderReport>> StatusAsync(HolderAddress holder, Deal? known = null)
    {
        known ??= Deal.None;
        if (await SetKeysAsync(holder) is { Fault: HolderFault.Unreachable } silence)
            return silence;
        var answer = await AskAsync(holder, new HolderRequest.Status(known.Digest()), HolderStatus.Read);
        if (!answer.IsOk)
            return answer.Failure;
        var (status, isProof) = (answer.Value, _channel.IsProof(answer.Value.Newest, holder.Key));
        if (!isProof && KeyEpoch == 0)
            return Wrong("status");
        var deal = status.Signed?.Manifest == known.Manifest ? known : await DealOfAsync(holder, status, known);
        if (!deal.IsOk)
            return deal.Failure;
        return new HolderReport(deal.Value, isProof ? status.Newest.Epoch : epoch, status.SizeBytes, status.FreeBytes,
            [.. status.Damaged.Where(deal.Value.Pieces.Contains)]);
    }

    /// <summary>The first credential of the holder's highest account epoch; null without a valid answer.</summary>
    public async Task<HolderCredential?> NewestCredentialAsync(HolderAddress holder)
        => await AskAsync(holder, new HolderRequest.Status(default), HolderStatus.Read) is { Value.Newest: var newest }
            && _channel.IsProof(newest, holder.Key) ? newest : null;

    /// <summary>Stores a piece, which the holder drops unless an amendment lists it within an hour.</summary>
    /// <returns>Null once it is on the holder's disk.</returns>
    public async Task<HolderFailure?> PutAsync(HolderAddress holder, Bytes32 root, ReadOnlyMemory<byte> piece)
        => (await SendAsync(holder, new HolderRequest.Put(root, piece))).Failure;

    /// <summary>Like <see cref="PutAsync"/>, for a piece that the holder may still have, unlisted or in its trash.
    /// </summary>
    /// <returns>Null once the holder has verified it.</returns>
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
        var next = deal.Amend(changes, _channel.CredentialFor(holder.Key), new Bytes32(random(Bytes32.Length)));
        var manifest = next.Manifest!;
        var answer = Decode(await _channel.SendAsync(holder, SignedIn, Timeout),
            static (ref CanonicalReader reader) => reader.Raw(FrameLimits.SignatureBytes).ToArray());
        if (!answer.IsOk)
            return answer.Failure;
        return manifest.IsSignedBy(holder.Key, answer.Value, keys().Signatures) ? next : Wrong("signature");

        HolderRequest SignedIn(int keyEpoch)
        {
            next = next with { KeyEpoch = keyEpoch };
            return new HolderRequest.Amend(changes, manifest, keys().All[keyEpoch].Sign(next.Digest()));
        }
    }

    /// <summary>Reads a range of a piece. Only its length is checked.</summary>
    public async Task<HolderResult<HolderBytes>> GetAsync(
        HolderAddress holder, Bytes32 root, int offset, int length, TimeSpan? timeout = null)
    {
        var answer = await SendAsync(holder, new HolderRequest.Get(root, offset, length), timeout);
        answer.Value?.Lent?.MarkEncrypted();
        if (holder.IsRented && answer.Value?.Bytes.Length == length)
            OnRead?.Invoke(new ReadReport(holder.Key, (ulong)length));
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
    {
        // The owner could not read the header without the sealed keys.
        return await SetKeysAsync(holder) is { Fault: HolderFault.Unreachable } silence ? silence
            : (await SendAsync(holder, new HolderRequest.PutHeader(number, header))).Failure;
    }

    /// <summary>The newest header, or the one that many before it; empty if the holder has none.</summary>
    public Task<HolderResult<HolderBytes>> GetHeaderAsync(HolderAddress holder, byte age = 0)
        => SendAsync(holder, age == 0 ? new HolderRequest.GetHeader() : new HolderRequest.GetEarlierHeader(age));

    /// <inheritdoc cref="HolderRequest.Pay"/>
    public Task<HolderResult<HolderBytes>> PayAsync(HolderAddress holder, Voucher? voucher)
        => SendAsync(holder, new HolderRequest.Pay(voucher));

    /// <summary>Whether the holder serves a piece, listed or not. The content is not checked.</summary>
    public async Task<bool> HasAsync(HolderAddress holder, PieceEntry piece)
        => (await GetAsync(holder, piece.Root, piece.Length - 1, 1, Timeout)).IsOk;

    /// <summary>Orders a task, or sends a chunk of it.</summary>
    public async Task<HolderResult<WorkStatus>> WorkAsync(HolderAddress holder, WorkRequest request)
        => Decode(await SendAsync(holder, request, (request.Body.IsEmpty ? 2 : 4) * Timeout), WorkStatus.Read);

    /// <summary>The next chunk of a task's result.</summary>
    public Task<HolderResult<HolderBytes>> FetchAsync(HolderAddress holder, Bytes32 ticket)
        => SendAsync(holder, new WorkRequest.Fetch(ticket), 4 * Timeout);

    async Task<HolderResult<Deal>> DealOfAsync(HolderAddress holder, HolderStatus status, Deal known)
    {
        if (status.Signed is not { Manifest: var manifest } signed)
            return Deal.None;
        var now = keys();
        var keyEpoch = now.All.ToList()
            .FindLastIndex(key => signed.IsBetween(now.Account, holder.Key, now.Signatures, key.PublicKey));
        if (keyEpoch < 0 || (keyEpoch < now.KeyEpoch && manifest.Pieces > UntrustedPiecesMax))
            return Wrong("status");
        var pieces = status.Changes.Aggregate(known.Pieces, static (list, changes) => list.With(changes));
        var deal = pieces.Root == manifest.ListRoot ? new Deal(manifest, pieces) : await ListAsync(holder, manifest);
        return deal.IsOk ? deal.Value with { KeyEpoch = keyEpoch } : deal;
    }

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
        => Decode(await SendAsync(holder, request), read);

    Task<HolderResult<HolderBytes>> SendAsync(HolderAddress holder, HolderRequest request, TimeSpan? limit = null)
        => _channel.SendAsync(holder, _ => request,
            limit ?? (request is HolderRequest.Put or HolderRequest.Get or HolderRequest.List ? 4 * Timeout : Timeout));

    long RandomBelow(long end) => (long)(BinaryPrimitives.ReadUInt64BigEndian(random(sizeof(ulong))) % (ulong)end);

    static HolderResult<T> Decode<T>(HolderResult<HolderBytes> answer, CanonicalRead<T> read) where T : class
    {
        if (!answer.IsOk)
            return answer.Failure;
        var value = answer.Value.Decode(read);
        answer.Value.Lent?.GiveBack();
        return new HolderResult<T>(value, value is null ? Wrong("response") : null);
    }
}
