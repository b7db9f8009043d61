using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Holds back the requests to the files manager that store a timestamp or judge a retention period while the
/// time is unknown. A request that has passed may use <see cref="Clock.Now"/>, which follows no single clock from then
/// on.</summary>
sealed class TimeGate(ActorSystem system, IActorRef manager)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    readonly Queue<(object Request, IActorRef Sender, Instant Deadline)> _held = new();

    public static FilesFailed Refusal { get; } = new(FilesError.NoQuorum, UnknownTime.Message);

    /// <returns>False if the manager is to handle the message now.</returns>
    public bool Intercepts(object message, IActorRef sender)
    {
        if (message is Poll)
            Release();
        else if (!NeedsTime(message) || Clock.Agreed(system) is not null)
            return false;
        else if (_held.Count >= FilesManager.WaitingMax)
            sender.Tell(Refusal, manager);
        else
            Hold(message, sender);
        return true;
    }

    static bool NeedsTime(object message) => message is CreateBucket or BeginUpload { Multipart: true }
        or PutSmallObject or CompleteUpload or CompletePart or CompleteMultipart or ChangeName or ExpireObjects;

    void Hold(object request, IActorRef sender)
    {
        _held.Enqueue((request, sender, Clock.Steady(system) + UnknownTime.WaitMax));
        if (_held.Count == 1)
            PollLater();
    }

    void Release()
    {
        var (isAgreed, now) = (Clock.Agreed(system) is not null, Clock.Steady(system));
        while (_held.TryPeek(out var held) && (isAgreed || held.Deadline <= now))
        {
            _held.Dequeue();
            if (held.Deadline <= now)
                held.Sender.Tell(Refusal, manager);
            else
                manager.Tell(held.Request, held.Sender);
        }
        if (_held.Count > 0)
            PollLater();
    }

    void PollLater() => system.Scheduler.ScheduleTellOnce(PollInterval, manager, new Poll(), manager);

    sealed record Poll : IDeadLetterSuppression;
}
