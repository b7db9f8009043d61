using QuilActors.Actors.Inspection;

namespace QuilActors.TestKit.Sim;

/// <summary>The cached trace name, traits and watchers of one message type.</summary>
sealed class MessageType(Type type)
{
    Action<SimNode, object>? _watchers;

    public Type Type => type;

    public TraceName Name { get; } = new(type.FullName ?? type.Name);

    public bool IsPromise { get; } = typeof(IPromise).IsAssignableFrom(type);

    public bool HasPayload { get; } = typeof(ITraceHash).IsAssignableFrom(type);

    public void Watch(Action<SimNode, object> watcher) => _watchers += watcher;

    public void Tell(SimNode node, object message) => _watchers?.Invoke(node, message);
}
