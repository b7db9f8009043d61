using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The replication RPC client, over /user/net. A timeout, a refused stream and a malformed reply all return
/// null.</summary>
sealed class HgClient(IActorRef net, TimeSpan deadline)
{
    public Task<HgReply?> AskAsync(Bytes32 member, HgRequest request) => AskAsync(member, request, deadline);

    /// <param name="member">The replica's public key.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="within">The deadline.</param>
    /// <param name="lent">The pooled buffer of the request's blob, retained during the call.</param>
    public async Task<HgReply?> AskAsync(
        Bytes32 member, HgRequest request, TimeSpan within, LentBytes? lent = null)
    {
        lent?.Share();
        var (head, blob) = request.EncodeParts();
        var to = PeerId.FromEd25519(member.ToArray());
        object answer;
        try
        {
            answer = await net.Ask<object>(
                new SendRequest(to, ReplicationLimits.ProtocolId, head, within) { Rest = blob },
                within + deadline);
        }
        catch (AskTimeoutException)
        {
            // The memory is not given back: the request may still be on its way.
            return null;
        }
        lent?.GiveBack();
        return answer is ResponseReceived response && HgReply.TryRead(response.Payload, out var reply)
            ? reply
            : null;
    }
}
