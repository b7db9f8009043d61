using Akka.Actor;
using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Actors.Topics;

/// <summary>Accepts every correctly signed message, for topics that are only relayed.</summary>
sealed class RelayValidator : ReceiveActor
{
    public RelayValidator()
    {
        Receive<Candidate>(candidate => Sender.Tell(new Validated(candidate.Ticket, Verdict.Accept)));
        Receive<MessageAccepted>(_ => { });
    }
}
