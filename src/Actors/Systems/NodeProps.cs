using Akka.Actor;

namespace QuilActors.Actors.Systems;

/// <summary>Props that call a factory on every start, so that a restarted actor gets fresh objects. Akka.NET's default
/// Props reuse their constructor arguments. Each instance owns its <see cref="Background"/> tasks.</summary>
public static class NodeProps
{
    public static Props Of<T>(Func<T> make)
        where T : ActorBase
        => Props.CreateBy(new FactoryProducer<T>(make));

    sealed class FactoryProducer<T>(Func<T> make) : IIndirectActorProducer
        where T : ActorBase
    {
        public Type ActorType => typeof(T);

        public ActorBase Produce() => ActorWork.Begin(make);

        public void Release(ActorBase actor) => ActorWork.End(actor);
    }
}
