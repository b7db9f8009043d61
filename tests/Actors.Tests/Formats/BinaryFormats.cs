using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Pieces;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit;
using static QuilActors.Actors.Tests.Formats.BinaryFormat;
using Canonical = QuilActors.Protocols.Frames.Canonical;

namespace QuilActors.Actors.Tests.Formats;

/// <summary>The binary formats that need a sample: all registered events, snapshots and market requests, and those
/// listed here.</summary>
static class BinaryFormats
{
    static readonly byte[] ClusterKey = SHA256.HashData("cluster"u8);
    static readonly RecoveryCipher Cipher = new(() => KeyRing.Of(ClusterKey), length => new byte[length]);
    static readonly AuditCipher Audit = new(NodeKeyRing.Of(ClusterKey), new(Bytes32.Zero, AuditKinds.Change));
    static readonly PieceMask Mask = new(ClusterKey, new Bytes32(SHA256.HashData("stripe"u8)));
    static readonly ErasureCode Code = new(2, 4);
    static readonly BackupRunId BackupRun = new("0123abcd", 7, "0123456789abcdef");
    static readonly BackupCipher Backups = new(KeyRing.Of(ClusterKey), 0);

    public static Dictionary<string, BinaryFormat> All { get; } = new(Events().Concat(MarketRequests()).ToDictionary())
    {
        ["account.key"] = Of(bytes => new AccountKey(bytes).PublicKey),
        ["app.object-list"] = Of(bytes => ObjectList.Decode(bytes), CompressedList.Encode),
        ["app.object-list/2"] = Of(bytes => ObjectList.Decode(bytes), ObjectList.EncodePlain),
        ["atom.block"] = Of(bytes => BlockBody.TryRead(bytes, out var body) ? body : null, body => body.ToArray()),
        ["atom.bucket"] = Of(bytes => BucketBody.TryRead(bytes, out var body) ? body : null, body => body.ToArray()),
        ["atom.file"] = Of(bytes => FileBody.TryRead(bytes, out var body) ? body : null, body => body.ToArray()),
        ["atom.name"] = Of(bytes => ObjectNameBody.TryRead(bytes, out var body) ? body : null, body => body.ToArray()),
        ["atom.part"] = Of(bytes => PartBody.Read(bytes), body => body.ToArray()),
        ["atom.plan"] = Of(bytes => PlanBody.Read(bytes), body => body.ToArray()),
        ["atom.upload"] = Of(bytes => UploadBody.Read(bytes), body => body.ToArray()),
        ["atom.quota"] = OfFields(StorageQuota.Read, quota => quota.Write),
        ["audit.anchor"] = OfFields(AuditAnchor.Read, anchor => anchor.Write),
        ["audit.batch"] = Of(bytes => Audit.Decrypt(new(2, bytes))?.Batch,
            batch => Audit.Encrypt(batch, length => new byte[length]).Row.Box),
        ["backup.manifest"] = Of(bytes => BackupCipher.DecryptManifest(KeyRing.Of(ClusterKey), BackupRun, bytes),
            manifest => Backups.EncryptManifest(BackupRun, manifest, length => new byte[length]), isExact: false),
        ["backup.pack"] = Of(bytes => Backups.DecryptPack(BackupRun.Pack(1), bytes) is { } items
            ? new { Items = items, Records = RecoverySegment.OfItems(items.Select(item => item.Data)) } : null),
        ["catalog.amendment"] = OfFields(AmendmentIntent.Read, intent => intent.Write),
        ["catalog.checkpoint"] = OfFields(TrustedCheckpoint.Read, checkpoint => checkpoint.Write),
        ["catalog.fence"] = OfFields(AccountFence.Read, fence => fence.Write),
        ["catalog.holder"] = OfFields(HolderRecord.Read, holder => holder.Write),
        ["catalog.market"] = OfFields(MarketChoice.Read, market => market.Write),
        ["catalog.stripe"] = OfFields(Stripe.Read, stripe => stripe.Write),
        ["catalog.voucher"] = OfFields(VoucherRecord.Read, record => record.Write),
        ["chain.roots"] = Of(bytes => Canonical.TryRead<FrameNode>(bytes, out var frame)
            ? new { frame.State.StateRoot, MarketRoot = frame.State.Market.Summary.Root, Check = frame.CheckRoots() }
            : null),
        ["chain.validators"] = OfFields(ValidatorState.Read, state => state.Write),
        ["coins.pay"] = OfFields(Pay.Read, pay => pay.Write),
        ["database.round"] = Of(ReadDatabaseRound, read => read.Round.Encode()),
        ["volume.round"] = Of(bytes => DatabaseRound.Decode(bytes), round => round.Encode()),
        ["deal.bill"] = OfFields(DealBill.Read, bill => bill.Write),
        ["deal.log"] = Of(ReadDealLog),
        ["deal.state"] = Of(bytes => DealState.Decode(bytes), state => state.Encode()),
        ["holder.payouts"] = Of(bytes => PayoutLog.Decode(bytes), log => log.Encode()),
        ["logs.lines"] = Of(bytes => new LogBatch(default, "", 0, 0, bytes).Entries(),
            entries => LogBatch.Of(default, "", entries).Payload, isExact: false),
        ["logs.requests"] = Of(bytes => LogBatch.SummaryIn(bytes), LogBatch.PayloadOf, isExact: false),
        ["logs.sample"] = Of(bytes => new { Sample = AppSample.Decode(bytes) }, read => read.Sample!.Value.Encode()),
        ["market.deal"] = OfFields(ChainDeal.Read, deal => deal.Write),
        ["market.escrow"] = OfFields(Escrow.Read, escrow => escrow.Write),
        ["market.totals"] = OfFields(MarketTotals.Read, totals => totals.Write),
        ["relay.head"] = Of(bytes => RelayFormat.DecodeHead(bytes), RelayFormat.Encode),
        ["relay.segment"] = Of(bytes => RelayFormat.DecodeSegment(bytes), entries => RelayFormat.Encode(entries)),
        ["recovery.keys"] = Of(bytes => SealedKeys.Open(new OwnerKey(ClusterKey), bytes)?.All),
        ["keys.object"] = Of(bytes => ObjectKeys.Of(SampleKeys.Rotate(), Bytes32.Zero, bytes).ToList()),
        ["keys.ring"] = Of(bytes => KeyRing.Import(bytes) is { History: var history }
            ? new { SampleKeys.Open(history).All, IsValid = history.Continues(KeyHistory.Empty) } : null),
        ["recovery.header"] = Of(bytes => Cipher.DecryptHeader(bytes), Cipher.Encrypt),
        ["recovery.segment"] = Of(bytes => Cipher.DecryptSegment(bytes), Cipher.Encrypt, isExact: false),
        ["stripe.pieces"] = Of(
            ReadPieces, read => [.. StripeCodec.Encode(Code, Mask, [read.Data]).SelectMany(piece => piece)]),
        ["table.log"] = Of(ReadTableLog),
    };

    static List<(string, BinaryFormat)> Events()
    {
        using var system = ActorSystem.Create("formats");
        NodeSupervisor.RegisterCodecs(system);
        return CodecsOf(system.Events()).ConvertAll(codec => ($"{codec.Identifier}:{codec.Manifest}", new BinaryFormat(
            bytes => codec.Decode(bytes), value => codec.Handles(value) ? codec.Encode(value) : null,
            IsExact: codec is not (BatchCodec or ShardSnapshotCodec or ShardSnapshotPartCodec or MergedSnapshotCodec)
                && codec.GetType().Name != typeof(CompressedCodec<>).Name)));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_codecs")]
    static extern ref List<IEventCodec> CodecsOf(EventStores stores);

    static IEnumerable<(string, BinaryFormat)> MarketRequests()
        => from kind in Enum.GetValues<RequestKind>()
           where IMarketRequest.IsKind((byte)kind)
           select ($"market.{kind}", Of(
               ReadRequest, read => Canonical.ToArray(read.Request with { Body = read.Body.ToArray() })));

    static (Request Request, IMarketRequest Body) ReadRequest(byte[] bytes)
        => Canonical.TryRead<Request>(bytes, out var request) && IMarketRequest.Of(request) is { } body
            ? (request, body) : throw new InvalidDataException("the sample is not a market request");

    /// <summary>Reads the data of a stripe from its masked parity pieces alone.</summary>
    static (byte[] Data, Bytes32[] Roots) ReadPieces(byte[] bytes)
    {
        var pieces = bytes.Chunk(bytes.Length / Code.N).ToArray();
        var data = StripeCodec.Rebuild(Mask, [(2, pieces[2]), (3, pieces[3])], [0, 1]);
        foreach (var (index, piece) in data.Index())
            Mask.Apply(index, 0, piece, piece);
        return ([.. data[0], .. data[1]], [.. pieces.Select(piece => StripeCodec.RootOf(piece))]);
    }

    /// <summary>A round contains a batch, which contains a chunk. The page hash is a stored format too.</summary>
    static (DatabaseRound Round, DatabaseImage Image) ReadDatabaseRound(byte[] bytes)
    {
        var (round, hashes) = (DatabaseRound.Decode(bytes), new PageHashes());
        var image = round.Batch!.Position.Image;
        var page = new byte[image.PageSize];
        hashes.Resize(image.PageSize, image.PageCount);
        hashes.Update(PageChunk.Decode(round.Batch.Inline, image, page).Single(), page);
        return (round, hashes.Image);
    }

    static object ReadTableLog(byte[] bytes)
    {
        var log = new TableLog(ClusterKey, RandomNumberGenerator.GetBytes);
        foreach (var (index, stored) in new CanonicalReader(bytes).List(int.MaxValue, 1, TableEvent.Read).Index())
            log.Replay(index + 1, stored);
        return new { log.Term, log.VotedFor, log.Position, Rows = log.Rows.PartAt(0) };
    }

    static object ReadDealLog(byte[] bytes)
    {
        var folder = Directory.CreateTempSubdirectory("quil-test-");
        try
        {
            File.WriteAllBytes(Path.Combine(folder.CreateSubdirectory("pieces").FullName, "deal.log"), bytes);
            using var disk = new PieceFolder(folder.FullName, DiskUse.NewData, _ => { });
            var log = new HolderLog(disk);
            return (log, log.Deal.Digest());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
