using Akka.Actor;

namespace QuilActors.Samples.PingPong;

/// <summary>Asks for this many round trips.</summary>
sealed record Start(int RoundTrips);

/// <summary>The reply to <see cref="Start"/>.</summary>
sealed record Finished(int RoundTrips);

/// <summary>The message that the two actors exchange.</summary>
sealed record Ball;

/// <summary>Sends the first ball, counts the round trips and replies after the last one.</summary>
sealed class Ping : ReceiveActor
{
    public Ping(IActorRef pong)
    {
        Receive<Start>(start =>
        {
            var asker = Sender;
            var completed = 0;
            pong.Tell(new Ball());
            Become(() => Receive<Ball>(ball =>
            {
                if (++completed < start.RoundTrips)
                    pong.Tell(ball);
                else
                    asker.Tell(new Finished(completed));
            }));
        });
    }
}
