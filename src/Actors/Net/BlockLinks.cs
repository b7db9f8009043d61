using Akka.Actor;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;

namespace QuilActors.Actors.Net;

/// <summary>What a member needs to have block links.</summary>
/// <param name="IsMember">Whether a peer is a current member. It is asked for every message, from any thread.</param>
/// <param name="RandomBytes">Makes secrets.</param>
sealed record BlockLinkSettings(Func<PeerId, bool> IsMember, Func<int, byte[]> RandomBytes, BlockLinkCounts Counts);

/// <summary>Decides on the block links between this member and one other: one for the requests of each. A link opens
/// with the first block, and closes when it is idle. Until it is open, and whenever it fails, requests take streams, so
/// nothing waits for a link. Only the peer's session uses this.</summary>
/// <remarks>The requester sends a new secret over the peer connection. Whoever has dialled that connection dials the
/// link too, at the same address, which works behind NAT.</remarks>
sealed class BlockLinks(
    NetState state, BlockLinkSettings settings, PeerId peer, PeerConnections connections, InboundLimits limits,
    IActorContext context) : IDisposable
{
    const string Idle = "idle", NotMember = "the peer is not a current member";

    /// <summary>An offer is a byte that says whether the requester dials, and the secret.</summary>
    public const int OfferBytes = 1 + BlockLinkCipher.SecretBytes;

    readonly IActorRef _session = context.Self;
    readonly ActorSystem _system = context.System;

    /// <summary>The requests under way on our link, by number.</summary>
    readonly SortedDictionary<long, SendRequest> _requests = [];
    BlockLink? _ours, _theirs;
    Multiaddr? _dialAt;
    TimeSpan _retryAt, _retryAfter = BlockLinkLimits.Retries.First;
    string? _lastFault;
    int _ticks, _idleTicks;

    /// <summary>Whether <see cref="Tick"/> is needed.</summary>
    public bool IsActive => _ours is not null || _theirs is not null;

    bool IsAllowed => settings.IsMember(peer) && !limits.IsVisitor && !state.IsForeign(peer)
        && state.Settings.Allows(peer, BlockLinkLimits.ProtocolId);

    bool IsDirect => connections.Oldest is { RemoteAddress.Relay: null };

    /// <summary>Where this node has reached the process that it talks to; null if only the peer has dialled.</summary>
    Multiaddr? DialledAddress => connections.All.FirstOrDefault(one => one.RemoteAddress.Relay is null
        && one.Direction == PeerDirection.Outbound && one.RemoteProcess == connections.Oldest!.RemoteProcess)
        ?.RemoteAddress;

    /// <summary>Begins to open our link if it is due.</summary>
    /// <returns>The offer, which the caller sends and reports to <see cref="OnOfferEnded"/>; null for none.</returns>
    public SendRequest? TryOffer(IReadOnlyList<string>? peerProtocols)
    {
        if (_ours is not null || _system.Scheduler.MonotonicClock < _retryAt || !IsDirect || !IsAllowed
            || peerProtocols?.Contains(BlockLinkLimits.ProtocolId) != true)
            return null;
        var secret = settings.RandomBytes(BlockLinkCipher.SecretBytes);
        (_ours, _dialAt, _ticks, _idleTicks) = (NewLink(secret, isRequester: true), DialledAddress, 0, 0);
        if (_dialAt is null)
            state.Transport.Blocks!.Expect(_ours);
        return PeerProtocols.BlockLink.Request(peer, (byte[])[_dialAt is null ? (byte)0 : (byte)1, .. secret],
            BlockLinkLimits.Tick * BlockLinkLimits.RecordTicksMax);
    }

    public void OnOfferEnded(bool isAccepted)
    {
        if (!isAccepted)
            _ours?.Close("not accepted");
        else if (_ours is { } link && _dialAt is { } address)
            state.Transport.Blocks!.Dial(address, link);
        _dialAt = null;
    }

    /// <summary>Takes the peer's offer, whose link replaces any earlier one.</summary>
    public bool TryAccept(ReadOnlySpan<byte> offer)
    {
        if (offer is not [<= 1 and var peerDials, .. { Length: BlockLinkCipher.SecretBytes } secret] || !IsDirect
            || !IsAllowed || (peerDials == 0 && DialledAddress is null))
            return false;
        _theirs?.Close("replaced");
        _theirs = NewLink(secret, isRequester: false);
        if (peerDials == 0 && DialledAddress is { } address) state.Transport.Blocks!.Dial(address, _theirs);
        else state.Transport.Blocks!.Expect(_theirs);
        return true;
    }

    /// <returns>False if the request must take a stream.</returns>
    public bool TrySend(long number, SendRequest request)
    {
        if (_ours is not { HasOpened: true, Fault: null } link || _requests.Count >= BlockLinkLimits.RequestsMax
            || request.Bytes > BlockLinkLimits.MessageBytesMax || !IsAllowed)
        {
            settings.Counts.OnRequest(isOnLink: false);
            return false;
        }
        settings.Counts.OnRequest(isOnLink: true);
        _requests.Add(number, request);
        _idleTicks = 0;
        link.Send(request.ProtocolId == ReplicationLimits.ProtocolId ? BlockKind.Request : BlockKind.TracedRequest,
            number, request.Payload, request.Rest);
        return true;
    }

    /// <summary>Gives up a request if it is on the link. Its buffer is free afterwards.</summary>
    public void Cancel(long number)
    {
        if (_requests.Remove(number) && !_ours!.Drop(number))
            _ours.Send(BlockKind.Reset, number);
    }

    /// <returns>A <see cref="RequestEnded"/>, an <see cref="InboundRequest"/> or null.</returns>
    public object? OnReceived(BlockLink link, BlockMessage message)
    {
        if (!IsAllowed)
            link.Close(NotMember);
        if (message.Kind is BlockKind.Request or BlockKind.TracedRequest)
            return RequestOf(link, message);
        link.Drop(message.Number);
        return link != _ours || link.Fault == NotMember || !_requests.Remove(message.Number) ? null
            : message.Kind == BlockKind.Response ? new RequestEnded(message.Number, message.Payload, null)
            : new RequestEnded(message.Number, null, "refused");
    }

    /// <returns>The requests that were under way on the link. They are idempotent, so streams repeat them.</returns>
    public KeyValuePair<long, SendRequest>[] OnEnded(BlockLink link)
    {
        _theirs = link == _theirs ? null : _theirs;
        if (link != _ours)
            return [];
        KeyValuePair<long, SendRequest>[] open = [.. _requests];
        _requests.Clear();
        (_ours, _dialAt) = (null, null);
        if (link.Fault != Idle)
        {
            (_lastFault, _retryAt) = (link.Fault, _system.Scheduler.MonotonicClock + _retryAfter);
            _retryAfter = BlockLinkLimits.Retries.After(_retryAfter);
        }
        return open;
    }

    public void Tick()
    {
        if (!IsAllowed)
            Close(NotMember);
        _ours?.Tick();
        _theirs?.Tick();
        _idleTicks = _requests.Count > 0 ? 0 : _idleTicks + 1;
        if (_idleTicks >= BlockLinkLimits.IdleTicksMax)
            _ours?.Close(Idle);
        // A link that opens and soon fails, as on a path that drops large packets, must not shorten the pause.
        if (_ours is not null && ++_ticks >= BlockLinkLimits.IdleTicksMax)
            _retryAfter = BlockLinkLimits.Retries.First;
    }

    public void Close(string reason)
    {
        _ours?.Close(reason);
        _theirs?.Close(reason);
    }

    public void Dispose()
    {
        _ours?.Dispose();
        _theirs?.Dispose();
    }

    public void Describe(Dictionary<string, object?> values)
    {
        values["block link for our requests"] = StateOf(_ours);
        values["block link for its requests"] = StateOf(_theirs);
        values["requests on the block link"] = _requests.Count;
        values["unsent bytes of block links"] = (_ours?.QueuedBytes ?? 0) + (_theirs?.QueuedBytes ?? 0);
        values["last fault of our block link"] = _lastFault;
    }

    static string StateOf(BlockLink? link)
        => link is not { Fault: null } ? "closed" : link.HasOpened ? "open" : "opening";

    BlockLink NewLink(ReadOnlySpan<byte> secret, bool isRequester)
        => new(peer, secret, isRequester, _session, limits, settings.Counts);

    InboundRequest? RequestOf(BlockLink link, BlockMessage message)
    {
        var call = new Call(link, message.Number, message.Payload.Length);
        var id = message.Kind == BlockKind.Request
            ? ReplicationLimits.ProtocolId : TracedProtocol.IdOf(ReplicationLimits.ProtocolId);
        if (link.Fault is null && id is not null && state.Find(id) is { } protocol)
            return new InboundRequest(protocol, message.Payload, message.Lent, call);
        call.Reset("not served");
        return null;
    }

    sealed class Call(BlockLink link, long number, int requestBytes) : IInboundCall
    {
        public VisitorRequestLease? Lease => null;

        public void Respond(SendResponse response)
        {
            link.Release(requestBytes);
            if (response.Payload.Length > BlockLinkLimits.MessageBytesMax) link.Send(BlockKind.Reset, number);
            else link.Send(BlockKind.Response, number, response.Payload);
        }

        public void Reset(string reason)
        {
            link.Release(requestBytes);
            link.Send(BlockKind.Reset, number);
        }
    }
}
