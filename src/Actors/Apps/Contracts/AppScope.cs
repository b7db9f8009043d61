using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Os.Services;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Wire;
using Answer = QuilActors.Protocols.Os.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>The dependencies of the actors under /user/os/apps. It outlives their restarts. Thread-safe.</summary>
[Secret]
sealed class AppScope
{
    public required ActorSystem System { get; init; }

    /// <summary>/user/os, which takes <see cref="MakeCall"/> and <see cref="ToAppChild"/>.</summary>
    public required IActorRef Os { get; init; }

    public required Account Account { get; init; }

    /// <summary>This node's public key.</summary>
    public required Bytes32 Self { get; init; }

    public required Func<int, byte[]> RandomBytes { get; init; }

    public required AppPorts Ports { get; init; }

    public required IAppInvoker Calls { get; init; }

    public required IAppPeers Peers { get; init; }

    /// <summary>Sends a call to the service table. Every failure is an answer, not an exception.</summary>
    /// <param name="cancel">Withdraws a call that waits.</param>
    public async Task<Answer> AskTableAsync(Call call, CancellationToken cancel = default)
    {
        var made = new MakeCall(call);
        var answered = Os.Ask<CallAnswered>(made, Desk.AnswerWaitMax + Desk.LeaderWaitMax);
        await using var withdrawal = cancel.Register(Withdraw);
        try
        {
            return (await answered).Answer;
        }
        catch (AskTimeoutException)
        {
            Withdraw();
            return Answer.Unavailable("the node is busy; the request may or may not have been carried out");
        }

        void Withdraw() => Os.Tell(new WithdrawCall(made), ActorRefs.NoSender);
    }
}
