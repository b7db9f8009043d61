using System.Collections.Frozen;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards.Remote;

/// <summary>The names of records in the protocol between machines. They are part of its version hash, so a label stays
/// the same when its type is renamed.</summary>
static class RecordLabels
{
    static readonly FrozenDictionary<Type, string> Released = new Dictionary<Type, string>
    {
        [typeof(AtomHolders)] = "AtomHolders",
        [typeof(AtomId)] = "AtomId",
        [typeof(AtomInfo)] = "AtomInfo",
        [typeof(AtomKey)] = "AtomKey",
        [typeof(AtomList)] = "AtomList",
        [typeof(AtomVisibility)] = "AtomVisibility",
        [typeof(AtomsSeen)] = "AtomsSeen",
        [typeof(AuthorCut)] = "AuthorCut",
        [typeof(AuthorVersion)] = "AuthorVersion",
        [typeof(BlobRef)] = "BlobRef",
        [typeof(BlobStandings)] = "BlobStandings",
        [typeof(BlobsFetched)] = "BlobsFetched",
        [typeof(BlobsMissing)] = "BlobsMissing",
        [typeof(BlobsPushed)] = "BlobsPushed",
        [typeof(BlobsReleased)] = "BlobsReleased",
        [typeof(CarryOps)] = "CarryOps",
        [typeof(CatchUp)] = "CatchUp",
        [typeof(CaughtUp)] = "CaughtUp",
        [typeof(CloseShards)] = "CloseShards",
        [typeof(EntryCommitted)] = "EntryCommitted",
        [typeof(EntryProposal)] = "EntryProposal",
        [typeof(FetchBlobs)] = "FetchBlobs",
        [typeof(FindHolders)] = "FindHolders",
        [typeof(FindMissing)] = "FindMissing",
        [typeof(FindStandings)] = "FindStandings",
        [typeof(FrameReached)] = "FrameReached",
        [typeof(GetAtoms)] = "GetAtoms",
        [typeof(GetShardInfo)] = "GetShardInfo",
        [typeof(GetShardLogState)] = "GetStanding",
        [typeof(MigrationAck)] = "Inherited",
        [typeof(Instant)] = "Instant",
        [typeof(LeaveShard)] = "LeaveShard",
        [typeof(RepairBlob)] = "MendBlob",
        [typeof(MoreAtoms)] = "MoreAtoms",
        [typeof(PeerUp)] = "PeerUp",
        [typeof(PeerVersions)] = "PeerVersions",
        [typeof(ProveStorage)] = "ProveStorage",
        [typeof(PushBlobs)] = "PushBlobs",
        [typeof(RemoteRequest)] = "RemoteRequest",
        [typeof(Request)] = "Request",
        [typeof(RequestAccepted)] = "RequestAccepted",
        [typeof(RequestFailed)] = "RequestFailed",
        [typeof(RequestRefused)] = "RequestRefused",
        [typeof(ResponseReceived)] = "ResponseReceived",
        [typeof(RemoteShardStopped)] = "SeatEnded",
        [typeof(SendRequest)] = "SendRequest",
        [typeof(SendResponse)] = "SendResponse",
        [typeof(SetMembers)] = "SetMembers",
        [typeof(ShardEntry)] = "ShardEntry",
        [typeof(ShardFailed)] = "ShardFailed",
        [typeof(ShardInfo)] = "ShardInfo",
        [typeof(ShardRecovered)] = "ShardRecovered",
        [typeof(ShardLogState)] = "ShardStanding",
        [typeof(ShardStatus)] = "ShardStatus",
        [typeof(StorageBody)] = "StorageBody",
        [typeof(StorageMissing)] = "StorageMissing",
        [typeof(StorageProved)] = "StorageProved",
        [typeof(SubmitRequest)] = "SubmitRequest",
        [typeof(SweepSoon)] = "SweepSoon",
        [typeof(InstallBasePage)] = "TakeBase",
        [typeof(WatchAgain)] = "WatchAgain",
        [typeof(WatchAtom)] = "WatchAtom",
        [typeof(WriteOps)] = "WriteOps",
        [typeof(Written)] = "Written",
    }.ToFrozenDictionary();

    /// <summary>A record that has not been released yet is labelled with its type name.</summary>
    public static string Of(Type type) => Released.GetValueOrDefault(type, type.Name);
}
