using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>sync/answers: serves peers' sync requests for selectors and frames of the head's branch, work proofs,
/// pulses, votes and snapshots.</summary>
sealed class SyncRequestHandler : ReceiveActor
{
    static readonly TimeSpan ReadDeadline = TimeSpan.FromSeconds(5);

    readonly Bytes32 _filter;
    readonly IActorRef _master;
    readonly IActorRef _chain;
    readonly IActorRef _work;
    readonly IActorRef _scores;
    readonly IActorRef _finality;
    PackedStart? _start;

    public SyncRequestHandler(
        Bytes32 filter, IActorRef master, IActorRef chain, IActorRef work, IActorRef scores, IActorRef finality)
    {
        (_filter, _master, _chain, _work, _scores, _finality) = (filter, master, chain, work, scores, finality);
        Receive<RequestReceived>(request => Answer(SyncMessage.TryRead(request.Payload.Span), Sender));
        Receive<ChainStart>(installed => _start = new PackedStart(installed));
        Receive<StartAsked>(asked =>
        {
            _start = asked.Start ?? _start;
            asked.ReplyTo.Tell(asked.Start is null ? new RefuseRequest("no snapshot is available yet")
                : new SendResponse(asked.Start.PartAt(asked.Offset).ToArray()));
        });
    }

    void Answer(SyncMessage? question, IActorRef replyTo)
    {
        switch (question)
        {
            case GetSelectors selectors when selectors.Filter == _filter:
                Relay<BranchSelectors>(_chain, new ReadSelectors(selectors.Numbers), replyTo,
                    answer => new SelectorsReply(answer.Selectors));
                break;
            case GetFrames frames when frames.Filter == _filter:
                Relay<BranchFrames>(_chain, new ReadFrames(frames.From, frames.Count, frames.BytesMax), replyTo,
                    answer => new FramesReply(answer.Frames));
                break;
            case GetWork work:
                Relay<WorkReply>(_work, new FindWork(work.BodyDigest), replyTo, answer => answer);
                break;
            case GetMasters masters:
                Relay<MastersReply>(_master, new ReadMasters(masters.From, masters.Count), replyTo, answer => answer);
                break;
            case GetVotes votes when votes.Filter == _filter:
                Relay<VotesReply>(_finality, votes, replyTo, answer => answer);
                break;
            case GetStart start when start.Filter == _filter:
                Background.Pipe(() => PackAsync(_start, _chain, _master, _scores), Self, ActorRefs.NoSender,
                    success: packed => new StartAsked(packed, start.Offset, replyTo),
                    failure: _ => new StartAsked(null, 0, replyTo));
                break;
            default:
                replyTo.Tell(new RefuseRequest("not a valid sync request for this chain"));
                break;
        }
    }

    /// <summary>Encodes the chain's newest snapshot for peers.</summary>
    /// <param name="known">The cached encoding, or the snapshot from which this node has started.</param>
    /// <returns>Null if a part of the snapshot is not available.</returns>
    static async Task<PackedStart?> PackAsync(
        PackedStart? known, IActorRef chain, IActorRef master, IActorRef scores)
    {
        var root = await StartReads.RootAsync(chain);
        if (root is null || root.Selector == known?.Frame)
            return known;
        return await StartReads.OfAsync(root, master, scores) is { } start ? new PackedStart(start) : null;
    }

    static void Relay<T>(IActorRef to, object question, IActorRef replyTo, Func<T, SyncMessage> answer)
        => Background.Pipe(() => to.Ask<object>(question, ReadDeadline), replyTo, ActorRefs.NoSender,
            success: reply => new SendResponse((reply as NotKept ?? answer((T)reply)).ToArray()),
            failure: cause => new RefuseRequest(cause.Message));

    sealed record StartAsked(PackedStart? Start, uint Offset, IActorRef ReplyTo);

    /// <summary>An encoded snapshot, cached because many peers ask for the same one.</summary>
    sealed class PackedStart(ChainStart start)
    {
        byte[]? _bytes;
        Bytes32? _digest;

        public Bytes32 Frame => start.Root.Selector;

        public StartPart PartAt(uint offset)
        {
            _bytes ??= Canonical.ToArray(start);
            var from = (int)Math.Min(offset, (uint)_bytes.Length);
            return new StartPart(
                start.Root.Number, _digest ??= new Bytes32(SHA256.HashData(_bytes)), (uint)_bytes.Length, offset,
                _bytes.AsMemory(from, Math.Min(FrameLimits.SyncBytesMax, _bytes.Length - from)));
        }
    }
}
