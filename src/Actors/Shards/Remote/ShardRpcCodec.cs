using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards.Remote;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>From a remote shard: an update for its <see cref="AtomMirror"/>.</summary>
/// <param name="Gone">The purged atoms.</param>
/// <param name="Atoms">All ops of the changed atoms.</param>
/// <param name="IsWhole">Marks the end of the initial transfer.</param>
sealed record AtomsSeen(IReadOnlyList<AtomKey> Gone, ShardSnapshot Atoms, bool IsWhole);

/// <summary>To a remote shard during the initial transfer: credit for one more page.</summary>
sealed record MoreAtoms;

/// <summary>From the machine of a shard: its actor has stopped.</summary>
sealed record RemoteShardStopped;

/// <summary>A blob is missing on all machines, or damaged: get it from another member. Answer:
/// <see cref="BlobsFetched"/>.</summary>
sealed record RepairBlob(Bytes32 Hash);

/// <summary>Whether an RPC frame is a one-way message, a request or a reply.</summary>
enum ShardRpcKind : byte
{
    Told,
    Asked,
    Answered,

    /// <summary>There will be no answer.</summary>
    Unanswered,
}

/// <summary>Encodes the messages between the leading machine and a remote shard. Only the listed types are
/// allowed.</summary>
static class ShardRpcCodec
{
    static readonly Type[] Questions =
    [
        typeof(WriteOps), typeof(RemoteRequest), typeof(ProveStorage), typeof(FindStandings), typeof(FindHolders),
        typeof(GetShardInfo), typeof(GetAtoms), typeof(GetShardLogState), typeof(InstallBasePage), typeof(CarryOps),
        typeof(SendRequest), typeof(SubmitRequest), typeof(FindMissing), typeof(FetchBlobs), typeof(PushBlobs),
        typeof(RepairBlob), typeof(VerifyLogs), typeof(DescribeAtoms),
    ];

    static readonly Type[] All =
    [
        .. Questions,
        typeof(Written), typeof(ShardFailed), typeof(SendResponse), typeof(StorageProved), typeof(StorageMissing),
        typeof(BlobStandings), typeof(AtomHolders), typeof(ShardInfo), typeof(AtomList),
        typeof(ResponseReceived), typeof(RequestFailed), typeof(RequestAccepted), typeof(RequestRefused),
        typeof(BlobsMissing), typeof(BlobsFetched), typeof(BlobsPushed),
        typeof(SetMembers), typeof(PeerUp), typeof(PeerVersions), typeof(CatchUp), typeof(CaughtUp),
        typeof(FrameReached), typeof(EntryCommitted), typeof(WatchAtom), typeof(WatchAgain), typeof(AtomVisibility),
        typeof(ShardStatus), typeof(ShardRecovered), typeof(BlobsReleased), typeof(SweepSoon), typeof(AtomsSeen),
        typeof(RemoteShardStopped), typeof(LeaveShard), typeof(CloseShards), typeof(ShardLogState),
        typeof(MigrationAck),
        typeof(MoreAtoms), typeof(BlobsUnheld),
        typeof(RangePassed), typeof(WriteExpired), typeof(SnapshotAdopted), typeof(LevelRaised),
    ];

    static readonly RecordCodec[] Codecs = [.. All.Select(RecordCodec.Of)];

    /// <summary>The label and the field layout of each message.</summary>
    public static IEnumerable<string> Layouts
        => All.Zip(Codecs, static (type, codec) => RecordLabels.Of(type) + codec.Form);

    /// <summary>The protocol version. Machines share shards only if theirs are equal.</summary>
    public static ulong ProtocolVersion { get; } = HashOf(Layouts);

    public static ulong HashOf(IEnumerable<string> layouts) => BinaryPrimitives.ReadUInt64BigEndian(
        System.Security.Cryptography.SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', layouts))));

    /// <summary>Whether it is on the list.</summary>
    public static bool Has(object message) => Array.IndexOf(All, message.GetType()) >= 0;

    /// <summary>Whether its sender waits for an answer.</summary>
    public static bool IsRequest(object message) => Array.IndexOf(Questions, message.GetType()) >= 0;

    /// <exception cref="NotSupportedException">It is not on the list.</exception>
    public static byte[] Write(ShardRpcKind kind, ulong ticket, object? message)
    {
        var output = new ArrayBufferWriter<byte>(256);
        var writer = new CanonicalWriter(output);
        writer.U8((byte)kind);
        writer.U64(ticket);
        if (message is not null)
        {
            var number = Array.IndexOf(All, message.GetType());
            if (number < 0)
                throw new NotSupportedException($"{message.GetType().Name} is not a registered shard RPC message");
            writer.U8((byte)number);
            Codecs[number].WriteTo(writer, message);
        }
        return output.WrittenSpan.ToArray();
    }

    /// <returns>False if the bytes are not a valid message.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out ShardRpcKind kind, out ulong ticket, out object? message)
    {
        var reader = new CanonicalReader(bytes);
        (kind, ticket, message) = ((ShardRpcKind)reader.U8(), reader.U64(), null);
        if (kind != ShardRpcKind.Unanswered && reader.U8() is var number && number < Codecs.Length)
            message = Codecs[number].ReadFrom(ref reader);
        return reader.Complete && (message is null) == (kind == ShardRpcKind.Unanswered);
    }
}
