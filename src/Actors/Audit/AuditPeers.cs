using System.Text.Json;
using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;

namespace QuilActors.Actors.Audit;

/// <summary>Both ends of the protocol by which members read each other's logs. Messages are sealed with the cluster
/// key. Thread-safe.</summary>
/// <param name="logs">This node's logs, by kind.</param>
sealed class AuditPeers(ServicesSettings node, IReadOnlyDictionary<string, IActorRef> logs)
{
    readonly AppMembers _members = new(node);

    public IActorRef Copier { get; set; } = ActorRefs.Nobody;

    /// <summary>Those that have left or were shut out, as of the last <see cref="MembersAsync"/>.</summary>
    public AppMember[] Former => [.. _members.All.Where(one => !one.IsCurrent && one.Key != _members.Self)];

    /// <returns>Null if the member does not answer.</returns>
    public async Task<AuditResponse?> TryAskAsync(AppMember member, AuditRequest request)
    {
        try
        {
            return await AskAsync(member, request);
        }
        catch (Exception e) when (e is IOException or AskTimeoutException)
        {
            return null;
        }
    }

    public async Task<AppMember[]> MembersAsync() => [.. (await _members.FetchAsync())
        .Where(one => one.IsCurrent || one.Key == _members.Self).OrderBy(one => one.Name, StringComparer.Ordinal)];

    /// <exception cref="IOException">The member refused, or cannot be reached.</exception>
    /// <exception cref="AskTimeoutException">This node is too busy.</exception>
    public async Task<AuditResponse> AskAsync(AppMember member, AuditRequest request)
    {
        if (member.Key == _members.Self)
            return await AskOwnAsync(request);
        var peer = PeerId.FromEd25519(member.Key.ToArray());
        var send = PeerProtocols.Audit.Request(peer, Seal(request), Deadlines.Sync);
        return member.IsConnected && await node.Net.Ask<object>(send, Deadlines.Shards) is ResponseReceived response
            && node.Account.Unwrap(response.Payload.Span, peer) is { } plain
                ? JsonSerializer.Deserialize(plain, AuditPeerJson.Default.AuditResponse)!
                : throw new IOException($"{member.Name} did not answer");
    }

    /// <returns>The message for the request's sender.</returns>
    public async Task<object> ServeAsync(RequestReceived received)
    {
        if (node.Account.Unwrap(received.Payload.Span, received.From) is not { } plain
            || !(await MembersAsync()).Any(member => member.Key == received.From.Ed25519Key()))
            return new RefuseRequest("not a valid request of a member");
        return new SendResponse(
            Seal(await AskOwnAsync(JsonSerializer.Deserialize(plain, AuditPeerJson.Default.AuditRequest)!)));
    }

    async Task<AuditResponse> AskOwnAsync(AuditRequest request)
    {
        var actor = request is AuditRequest.Grown or AuditRequest.SearchCopy ? Copier : logs[request.Kind];
        var answer = await actor.Ask<object>(request, Deadlines.Sync);
        return answer as AuditResponse ?? throw new IOException(((AuditFailed)answer).Reason);
    }

    byte[] Seal<T>(T message) => node.Account.Wrap(
        AuditPeerJson.Default.Encode(message), node.Ports.Identity.PeerId, node.Ports.RandomBytes.Invoke);
}
