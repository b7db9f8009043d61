using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Actors.Joining;

/// <summary>A new server's side of a join. The handshake proves a member's key before the token is sent.</summary>
/// <param name="net">Runs with the new server's key.</param>
sealed class JoinClient(ActorSystem system, IActorRef net)
{
    const int Rounds = 4;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Asks the members in turn, until one grants the request or denies it.</summary>
    /// <exception cref="Refusal">The token is not valid, or no member could serve it.</exception>
    public async Task<JoinGrant> PresentAsync(JoinRequest request, IReadOnlyList<JoinToken.Contact> members)
    {
        var (failures, refusal) = (new SortedDictionary<string, string>(StringComparer.Ordinal), (Refusal?)null);
        for (var round = 0; round < Rounds; round++)
        {
            if (round > 0)
                await system.Delay(round * Pause);
            foreach (var (key, addresses) in members)
            {
                var send = PeerProtocols.Join.Request(PeerId.FromEd25519(key.ToArray()), request, Deadlines.Files);
                var visit = new SendVisitorRequest(send, ServerRow.TextsOf(addresses));
                var response = await net.TryAsk(visit with { Foreign = ForeignPeer.Network }, Deadlines.Files);
                if (PeerProtocols.Join.Read(response) is not { } answer)
                    failures[string.Join(", ", addresses)] = (response as RequestFailed)?.Reason ?? "no answer";
                else if (answer.Code is "" or Refusal.Denied or Refusal.OverLimit)
                    return JoinJson.Default.Decode<JoinGrant>(answer);
                else
                    refusal = new Refusal(answer.Code, answer.Message);
            }
        }
        throw refusal ?? new Refusal(Refusal.Unavailable,
            $"no member answers at {string.Join(" or ", failures.Select(static one => $"{one.Key} ({one.Value})"))}; "
            + "start it, open that port to this machine, and repeat this command");
    }
}
