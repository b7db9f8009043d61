using QuilActors.Actors.Contracts;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A Byzantine member that publishes a conflicting copy of each of its frames, with another
/// timestamp.</summary>
sealed class Equivocator(World world, SimNode node, Func<Frame, Frame> twinOf, string topic, Bytes32 address)
{
    /// <summary>By then the others have the first frame or are about to receive it.</summary>
    static readonly TimeSpan _later = TimeSpan.FromMilliseconds(50);

    public void Start() => world.On<HeadChanged>((at, change) =>
    {
        if (at != node)
            return;
        foreach (var frame in change.Applied.Where(frame => frame.Header.Prover == address))
        {
            var twin = twinOf(new Frame(frame.Header, frame.Body));
            world.After(_later, () => ((HouseView)node.View!).Actors.Topics.Tell(
                new Publish(topic, Canonical.ToArray(twin)), Akka.Actor.ActorRefs.NoSender));
        }
    });
}
