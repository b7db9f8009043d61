using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: another member's read, which is not forwarded again.</summary>
sealed record ReadForMember(IForwardableRead Read);

/// <summary>How the wait of a consistent read has ended.</summary>
/// <param name="Answer">That of another member; null if this node has caught up, and answers itself.</param>
sealed record ReadOutcome(object? Answer)
{
    public static readonly ReadOutcome Synced = new(Answer: null);
}

/// <summary>Has another member answer the reads of a node that lags. That member does a quorum read of its own, which
/// begins after the client's request, so the answer is as current as a local one.</summary>
sealed class ReadForwarder(ActorSystem system, ShardClient shards, NodeKeyRing keys)
{
    static readonly FilesFailed Lagging = new(FilesError.NoQuorum,
        "this node is still catching up, and no other member answered for it; try again or ask another node");

    static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>Answers a member that lags.</summary>
    public static async Task<SendResponse> AnswerAsync(IActorRef manager, ForwardRead request)
    {
        HgReply reply = ReadCodec.DecodeRead(request.Read.Span) is not { } read ? new HgRefused(HgRefusal.Malformed, "")
            : await manager.TryAsk(new ReadForMember(read), Deadlines.Shards) switch
            {
                null or FilesFailed { Error: FilesError.NoQuorum or FilesError.Busy }
                    => new HgRefused(HgRefusal.Unavailable, ""),
                var answer => new ReadAnswer(ReadCodec.EncodeAnswer(answer)),
            };
        return new SendResponse(reply.Encode());
    }

    /// <summary>Waits until this node has caught up with a majority, or another member has answered.</summary>
    /// <param name="read">Null to fail if this node lags.</param>
    /// <param name="forwardsFirst">Whether to ask the others even if the shards are current.</param>
    public async Task<FilesResult<ReadOutcome>> SyncOrForwardAsync(IForwardableRead? read, bool forwardsFirst)
    {
        var deadline = Clock.Steady(system) + Deadlines.Shards;
        for (; HasTime(); forwardsFirst = false)
        {
            var synced = await shards.AskAsync(new SyncUnlessLagging(forwardsFirst));
            if (synced.Value is not ShardsLag lag)
                return synced.Map(static _ => ReadOutcome.Synced);
            if (read is null)
                break;
            foreach (var member in lag.Others.TakeWhile(_ => HasTime()))
            {
                if (await AskAsync(member, read) is { } answer)
                    return new ReadOutcome(answer);
            }
            await system.Delay(RetryAfter);
        }
        return Lagging;

        bool HasTime() => Clock.Steady(system) < deadline;
    }

    async Task<object?> AskAsync(Bytes32 member, IForwardableRead read)
    {
        if (read is ReadBlock block)
        {
            var answer = await AskAsync(member, new ReadEncryptedBlock(block.Info.FileAddress, block.Number));
            return answer is EncryptedBlock encrypted ? FileReads.Decrypt(keys, block, encrypted).Message : answer;
        }
        // Blocks and listings share the link with the catch-up.
        var within = read is HeadBucket or HeadObject ? Deadlines.Replica : Deadlines.Sync;
        var request = new ForwardRead(ReadCodec.EncodeRead(read)) { IsForBlock = read is ReadEncryptedBlock };
        var reply = await shards.AskAsync(new AskReplica(member, request, within));
        return reply.Value is ReadAnswer answered ? ReadCodec.DecodeAnswer(read, answered.Answer.Span) : null;
    }
}
