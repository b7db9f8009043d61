using Akka.Actor;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Systems;

/// <summary>Props that call a factory on every start, so that a restarted actor gets fresh objects. Akka.NET's default
/// Props reuse their constructor arguments. Each instance owns its <see cref="Background"/> tasks.</summary>
static class NodeProps
{
    public static Props Of<T>(Func<T> make)
        where T : ActorBase
        => Props.CreateBy(new FactoryProducer<T>(make));

    sealed class FactoryProducer<T>(Func<T> make) : IIndirectActorProducer
        where T : ActorBase
    {
        TraceSpan? _creator = TraceSpan.Current;

        public Type ActorType => typeof(T);

        public ActorBase Produce()
        {
            // What an actor sends at its first start belongs to the trace that created it.
            (TraceSpan.Current, _creator) = (_creator, null);
            return ActorWork.Begin(make);
        }

        public void Release(ActorBase actor) => ActorWork.End(actor);
    }
}
