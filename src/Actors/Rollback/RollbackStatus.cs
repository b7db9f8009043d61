using Akka.Actor;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Rollback;

/// <summary>On the event stream: a learner has caught up, and has stored what it learned.</summary>
/// <param name="Episode">Of the verdict under which the catch-up began.</param>
sealed record LearnerCaughtUp(StateParts Part, ulong Episode);

/// <summary>The newest <see cref="StateVerdict"/> of a node. Each change is also published on the event stream. In an
/// actor system that is not a whole node the state counts as intact.</summary>
sealed class RollbackStatus(ActorSystem system) : IExtension
{
    volatile StateVerdict _verdict = StateVerdict.Intact;

    public StateVerdict Verdict => _verdict;

    public static RollbackStatus Of(ActorSystem system) => Id.Instance.Apply(system);

    /// <summary>Sends the actor every later verdict, and returns the current one.</summary>
    public StateVerdict Subscribe(IActorRef actor)
    {
        system.EventStream.Subscribe(actor, typeof(StateVerdict));
        return _verdict;
    }

    /// <summary>May be repeated. A verdict without this learner follows.</summary>
    public void CaughtUp(StateParts part, ulong episode)
        => system.EventStream.Publish(new LearnerCaughtUp(part, episode));

    public void Publish(StateVerdict verdict)
    {
        if (verdict != _verdict)
            system.EventStream.Publish(_verdict = verdict);
    }

    sealed class Id : ExtensionIdProvider<RollbackStatus>
    {
        public static readonly Id Instance = new();

        public override RollbackStatus CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
