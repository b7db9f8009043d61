using QuilActors.Protocols.Files;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The holder's side of <see cref="HolderRequest.ProtocolId"/>, for one account. It signs a list only if every
/// added piece is on its disk, and moves a listed piece to the trash only after the account has signed a list
/// without it.</summary>
sealed class HolderCore
{
    /// <summary>The most that one new piece deletes from the trash.</summary>
    public const int EvictionsMax = 1_024;

    const int DeletionsPerStepMax = 32;

    // A stranger pays only for listed bytes, so its unlisted bytes and its number of small files are bounded too.
    const int UnlistedBytesMax = 1 << 30, SmallPiecesMax = 4_096, AveragePieceBytesMin = 64 << 10;

    /// <summary>Enough for the writes that arrive while retained pieces are being deleted.</summary>
    const long DiskMarginBytes = 2 * DiskPolicy.ReserveBytes;

    /// <summary>Twice the longest <see cref="StorageTuning.PollInterval"/>.</summary>
    static readonly TimeSpan RemovedAfter = TimeSpan.FromMinutes(2);

    readonly HolderOptions _options;
    readonly IHolderDisk _disk;
    readonly UnlistedPieces _unlisted;

    // The last revisions, each with the changes that ended it.
    readonly List<(Bytes32 Digest, PieceList Pieces, PieceChanges Next)> _recent = [];
    Instant? _lastCall;

    /// <exception cref="HolderDiskException">The disk is unreadable, or belongs to someone else.</exception>
    public HolderCore(HolderOptions options, IHolderDisk disk)
    {
        (_options, _disk, Log) = (options, disk, new HolderLog(disk));
        (_unlisted, Access) = (new UnlistedPieces(Log), new HolderAccess(options, Log));
        Billing = new DealBilling(Log, options.Signatures);
        Scrub = new HolderScrub(disk, Log, _unlisted, options.ScrubInterval);
        if (Log.Newest is { } bound && (bound.Holder != options.Key || bound.Account != Account))
            throw new HolderDiskException($"the pieces belong to holder {bound.Holder} and account {bound.Account}");
        Trash = new PieceTrash(disk, Log, options.TrashTime);
        // The list is older than the trash.
        Restore(Trash.Roots.Where(Log.Keeps));
    }

    public HolderLog Log { get; }

    public HolderAccess Access { get; }

    public DealBilling Billing { get; }

    public HolderScrub Scrub { get; }

    public PieceTrash Trash { get; }

    /// <inheritdoc cref="UnlistedPieces.Kept"/>
    public PieceList Unlisted => _unlisted.Kept;

    public long WritingBytes => _unlisted.WritingBytes;

    /// <summary>Whether it has no pieces outside the trash. It asks the disk, since the list may be lost.</summary>
    public bool IsEmpty => UsedBytes == 0 && !_disk.HasPieces;

    public Bytes32? Account => Access.Account;

    /// <summary>Whether the account's present key has signed the list, as a chain requires.</summary>
    public bool CanCommit => Log.Signed is { } signed && (Log.Certificate is not { } certificate
        || signed.Manifest.IsSignedBy(certificate.Signer, signed.AccountSignature, _options.Signatures));

    public long RetainedBytes => Log.Retained.Dropped.Bytes;

    /// <summary>The listed and unlisted pieces.</summary>
    public long UsedBytes => Log.Deal.Pieces.Bytes + _unlisted.Bytes;

    /// <summary>What the settings and the disk allow. The trash counts as free.</summary>
    public (long SizeBytes, long FreeBytes) Space()
    {
        var room = UsedBytes + (_options.TrashBytes?.Invoke() ?? Trash.Bytes) + _disk.FreeBytes;
        var size = _options.Quota is { } quota ? Math.Clamp(quota(), UsedBytes, room)
            : Math.Min(_options.SizeBytes ?? long.MaxValue, room + RetainedBytes);
        return (size, Math.Max(0, size - UsedBytes));
    }

    /// <inheritdoc cref="HolderAccess.IsMember"/>
    public bool IsMember(Bytes32 node) => Access.IsMember(node);

    /// <summary>Answers a request on this thread.</summary>
    public ReadOnlyMemory<byte> Serve(Bytes32 from, byte[] request, Instant now)
        => Begin(from, request, now).RunToEnd().Response;

    /// <param name="from">The sender's key, authenticated by the transport.</param>
    /// <param name="bytes">Must stay unchanged until the reply.</param>
    /// <param name="now">A steady clock.</param>
    public HolderStep Begin(Bytes32 from, ReadOnlyMemory<byte> bytes, Instant now)
    {
        var reader = new CanonicalReader(bytes.Span);
        var credential = HolderCredential.Read(ref reader);
        if (reader.Failed)
            return HolderFault.Unauthorized;
        var rest = bytes[^reader.Remaining..];
        if (rest.Span is [(byte)HolderRequest.Kind.GetKeys])
            return Access.Get(from, credential);
        if (rest.Span is [(byte)HolderRequest.Kind.SetKeys, ..] && Access.Concerns(from, credential)
            && HolderRequest.Decode(rest) is HolderRequest.SetKeys keys)
            return HolderStep.Guard(() => SetKeys(from, credential, keys, now));
        if (!Access.Authenticate(from, credential))
            return HolderFault.Unauthorized;
        if (HolderRequest.Decode(rest) is not { } request)
            return HolderFault.Malformed;
        return HolderStep.Guard(() => Execute(credential, request, now));
    }

    /// <summary>Fills and empties the trash a little, and compacts the log. True if more work is waiting.</summary>
    /// <exception cref="HolderDiskException">The disk failed.</exception>
    public bool Maintain(Instant now)
    {
        Trash.Advance(now);
        ReleaseIfRemoved(now);
        for (var i = 0; i < DeletionsPerStepMax; i++)
        {
            if (_unlisted.TakeGarbage(now) is { } root)
            {
                if (!Log.Keeps(root))
                    Trash.Add(root);
            }
            else if (!Trash.TryDeleteExpired())
            {
                Log.SettleDrops();
                Log.CompactIfDue();
                Trash.SaveClockIfDue();
                return false;
            }
        }
        return true;
    }

    /// <summary>Takes pieces out of the trash, and keeps them until they are listed or dropped again.</summary>
    public void Restore(IEnumerable<Bytes32> roots)
        => _unlisted.Keep(roots.ToList().Select(Trash.Restore).OfType<PieceEntry>());

    /// <summary>Sends the <see cref="Unlisted"/> pieces to the trash.</summary>
    public void Prune() => _unlisted.DiscardKept();

    /// <summary>The current or a retained list with this root.</summary>
    public PieceList? ListOf(Bytes32 root)
        => Log.Retained.Lists.Append(Log.Deal.Pieces).FirstOrDefault(list => list.Root == root);

    /// <summary>Keeps the pieces of exactly these lists, even if the account drops them. Ignores unknown lists.
    /// </summary>
    /// <exception cref="HolderDiskException">The disk failed.</exception>
    public void Retain(IEnumerable<Bytes32> roots)
    {
        Bytes32[] known = [.. roots.Distinct().Where(root => ListOf(root)?.Count > 0).Take(RetainedLists.CountMax)];
        var before = Log.Retained;
        if (before.Roots.Order().SequenceEqual(known.Order()))
            return;
        Log.Retain(known);
        foreach (var (root, _) in before.Dropped)
        {
            if (!Log.Keeps(root) && !_unlisted.Contains(root))
                _unlisted.Discard(root);
        }
    }

    /// <summary>A holder of one account reads the chain only after a member's call. Once it is drained and removed, it
    /// would never learn that its dropped pieces have had their last proof.</summary>
    void ReleaseIfRemoved(Instant now)
    {
        _lastCall ??= now;
        if (_options.Quota is null && Log.Deal.Pieces.Count == 0 && now - _lastCall >= RemovedAfter)
            Retain([]);
    }

    /// <summary>The certificate comes first, since its key has signed the credential.</summary>
    HolderStep SetKeys(Bytes32 from, HolderCredential credential, HolderRequest.SetKeys request, Instant now)
    {
        if (request.Certificate is { } certificate)
            Access.Offer(certificate);
        return Access.Authenticate(from, credential) ? Execute(credential, request, now) : HolderFault.Unauthorized;
    }

    HolderStep Execute(HolderCredential credential, HolderRequest request, Instant now)
    {
        _lastCall = now;
        try
        {
            if (Log.Newest is null || credential.Epoch > Log.Newest.Epoch)
                Log.SetNewest(credential);
        }
        catch (HolderDiskException) when (!request.IsWrite && Log.Newest is not null)
        {
            // A read-only disk still serves a restored account. The status keeps showing the stored epoch.
        }
        if (request.IsWrite && credential.Epoch < Log.Newest!.Epoch)
            return new HolderStep.Reply(HolderResponse.Of(HolderFault.Superseded, Log.Newest.Write));
        return request switch
        {
            HolderRequest.Status status => Status(status),
            HolderRequest.List list => List(list),
            HolderRequest.Put put => Put(put, now),
            HolderRequest.Reclaim reclaim => Reclaim(reclaim.Piece, now),
            HolderRequest.Unlisted page => HolderStep.Success(new UnlistedReport(Unlisted.Count, Unlisted.Bytes,
                Trash.Count, Trash.Bytes, _options.TrashTime,
                [.. Unlisted.After(page.After).Take(PieceChanges.CountMax)]).Write),
            HolderRequest.Amend amend => Amend(amend, credential),
            HolderRequest.SetKeys keys => Access.Set(keys),
            HolderRequest.Get get => Billing.Pace(Get(get), get.Length, now),
            HolderRequest.Pay pay => Billing.Accept(pay.Voucher),
            WorkRequest work => new HolderStep.Work(work),
            HolderRequest.Audit audit => Audit(audit),
            HolderRequest.PutHeader header => PutHeader(header, credential.Epoch),
            HolderRequest.GetEarlierHeader get => HolderStep.Success(writer => writer.Raw(Log.HeaderAt(get.Age).Span)),
            _ => HolderStep.Success(writer => writer.Raw(Log.Header.Span)),
        };
    }

    HolderStep Status(HolderRequest.Status request)
    {
        var (size, free) = Space();
        var changes = _recent.SkipWhile(old => old.Digest != request.Known).Select(static old => old.Next);
        return HolderStep.Success(new HolderStatus(
            Log.Newest!, Log.Signed, [.. changes], size, free, [.. Log.Damaged.Take(HolderStatus.DamagedMax)]).Write);
    }

    HolderStep List(HolderRequest.List request)
    {
        var pieces = request.Revision == Log.Deal.Digest()
            ? Log.Deal.Pieces : _recent.Find(old => old.Digest == request.Revision).Pieces;
        return pieces is null ? HolderFault.Conflict : HolderStep.Success(writer
            => PieceEntry.WriteList(writer, [.. pieces.After(request.After).Take(HolderResponse.PagePiecesMax)]));
    }

    HolderStep Put(HolderRequest.Put request, Instant now)
    {
        var piece = new PieceEntry(request.Root, request.Piece.Length);
        if (piece.Length is < 1 or > ErasureCode.PieceBytesMax)
            return HolderFault.Malformed;
        if (!Log.Deal.Pieces.Contains(piece.Root) && !_unlisted.Contains(piece.Root) && !MakeRoom(piece.Length))
            return HolderFault.Full;
        (_options.EvictTrash ?? EvictTrash)(piece.Length);
        return Prepare(piece, now, () => Write(request));
    }

    HolderStep Reclaim(PieceEntry piece, Instant now)
    {
        if (piece.Length is < 1 or > ErasureCode.PieceBytesMax)
            return HolderFault.Malformed;
        if (Trash.LengthOf(piece.Root) == piece.Length && !_disk.Contains(piece.Root))
        {
            if (!MakeRoom(piece.Length))
                return HolderFault.Full;
            Restore([piece.Root]);
        }
        return Prepare(piece, now, () => Scrub.IsIntact(piece) ? HolderStep.Done : HolderFault.Missing);
    }

    /// <summary>Runs the disk work after which an amendment may list a piece.</summary>
    HolderStep.DiskWork Prepare(PieceEntry piece, Instant now, Func<HolderStep> work)
    {
        _unlisted.BeginWrite(piece);
        return new HolderStep.DiskWork(() =>
        {
            var isUpload = false;
            var outcome = HolderStep.Guard(() =>
            {
                isUpload = !_disk.Contains(piece.Root);
                return work();
            });
            return new HolderStep.Update(() => OnPrepared(piece, outcome, now, isUpload));
        });
    }

    void EvictTrash(int length)
    {
        for (var i = 0; i < EvictionsMax && Trash.Count > 0 && (_disk.FreeBytes < WritingBytes + length
            || UsedBytes + RetainedBytes + Trash.Bytes + length > _options.SizeBytes); i++)
            Trash.TryDeleteOldest();
    }

    bool MakeRoom(int length)
    {
        var needed = UsedBytes + length;
        if (_options.Quota is { } quota)
        {
            return needed <= quota() && _unlisted.Bytes < UnlistedBytesMax
                && Log.Deal.Pieces.Count + _unlisted.Count < SmallPiecesMax + needed / AveragePieceBytesMin;
        }
        // For its own account, a holder gives up a period's pay rather than refuse a piece.
        if (RetainedBytes > 0
            && (needed + RetainedBytes > _options.SizeBytes || _disk.FreeBytes + Trash.Bytes < DiskMarginBytes))
            Retain([]);
        return needed <= (_options.SizeBytes ?? long.MaxValue);
    }

    HolderStep Write(HolderRequest.Put request)
    {
        if (StripeCodec.RootOf(request.Piece) != request.Root)
            return HolderFault.Malformed;
        _disk.Write(request.Root, request.Piece);
        return HolderStep.Done;
    }

    HolderStep OnPrepared(PieceEntry piece, HolderStep outcome, Instant now, bool isUpload)
    {
        _unlisted.EndWrite(piece);
        if (outcome != HolderStep.Done)
            return outcome;
        if (Log.Deal.Pieces.Contains(piece.Root))
            Log.Mark([piece.Root], isDamaged: false);
        else
            _unlisted.AwaitAmendment(piece, now, isUpload);
        return outcome;
    }

    HolderStep Amend(HolderRequest.Amend request, HolderCredential credential)
    {
        var (before, changes, next) = (Log.Deal, request.Changes, request.Next);
        if (next.Previous != before.Digest())
            return HolderFault.Conflict;
        if (!next.IsSignedBy(Log.Certificate?.Signer ?? credential.Account, request.Signature, _options.Signatures)
            || before.Amend(changes, credential, next.Id).Manifest != next)
            return HolderFault.Malformed;
        if (!changes.Added.All(piece => _unlisted.CanList(piece)
            || (before.Pieces.LengthOf(piece.Root) == piece.Length && !Log.Damaged.Contains(piece.Root))))
            return HolderFault.Missing;
        var signature = _options.Signatures.Sign(_options.Seed.Span, next.Digest().ToArray());
        Log.Amend(new SignedManifest(next, request.Signature, signature), changes);
        foreach (var root in changes.Dropped.Where(root => before.Pieces.Contains(root) || Unlisted.Contains(root)))
            _unlisted.Discard(root);
        foreach (var piece in changes.Added)
            _unlisted.Remove(piece.Root);
        if (_recent.Count == HolderStatus.ChangesMax)
            _recent.RemoveAt(0);
        _recent.Add((next.Previous, before.Pieces, changes));
        return HolderStep.Success(writer => writer.Raw(signature));
    }

    /// <summary>Serves unlisted, dropped and damaged pieces too: the reader checks the bytes, and may have no other
    /// source.</summary>
    HolderStep Get(HolderRequest.Get request)
    {
        var (root, offset, length) = request;
        var (listed, batch) = (Log.Deal.Pieces.LengthOf(root), Trash.BatchOf(root));
        if (offset < 0 || length < 0 || (long)offset + length > (listed ?? ErasureCode.PieceBytesMax))
            return HolderFault.Malformed;
        return new HolderStep.DiskWork(() =>
        {
            var lent = _options.PoolsBuffers && length > LentBytes.Length / 4 ? LentBytes.Take() : null;
            lent?.MarkEncrypted();
            var response = lent?.Memory[..(1 + length)] ?? new byte[1 + length];
            response.Span[0] = (byte)HolderFault.None;
            if (_disk.TryRead(root, offset, response.Span[1..])
                || (batch is not null && _disk.TryRead(root, offset, response.Span[1..], batch)))
                return new HolderStep.Reply(response, lent);
            lent?.GiveBack();
            HolderStep missing = HolderFault.Missing;
            return listed is null ? missing : Record(root, isDamaged: true, missing);
        }, IsLong: false);
    }

    HolderStep Audit(HolderRequest.Audit request)
    {
        if (Log.Deal.Pieces.LengthOf(request.Root) is not { } length)
            return HolderFault.Missing;
        var piece = new PieceEntry(request.Root, length);
        if (request.Chunk >= piece.Chunks)
            return HolderFault.Malformed;
        return new HolderStep.DiskWork(() => Scrub.Prove(piece, request.Chunk) is { } proof
            ? Record(piece.Root, isDamaged: false, HolderStep.Success(proof.Write))
            : Record(piece.Root, isDamaged: true, HolderFault.Missing));
    }

    HolderStep PutHeader(HolderRequest.PutHeader request, uint epoch)
    {
        if ((epoch, request.Number).CompareTo(Log.HeaderVersion) < 0)
            return HolderFault.Conflict;
        Log.SetHeader((epoch, request.Number), request.Header);
        return HolderStep.Done;
    }

    HolderStep.Update Record(Bytes32 root, bool isDamaged, HolderStep reply) => new(() =>
    {
        Log.Mark([root], isDamaged);
        return reply;
    });
}
