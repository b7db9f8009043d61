using Akka.Actor;
using QuilActors.Samples.PartitionLab;
using QuilActors.TestKit.Sim;

var seed = 42ul;
if (args.Length > 0 && !ulong.TryParse(args[0], out seed))
{
    Console.Error.WriteLine($"PartitionLab: '{args[0]}' is not a valid seed: use a non-negative integer");
    return 2;
}

// Five nodes share a counter on an unreliable network. One crashes during a partition. In the end, all must agree.
using var world = World.Create(seed);
world.Net.Default = Link.Hostile;
var counts = new int[5];
var nodes = world.AddNodes(counts.Length, context =>
{
    var counter = context.System.ActorOf(Props.Create(() => new Counter(context, counts)), "counter");
    context.OnDatagram((_, bytes) => counter.Tell(new Gossip(bytes.ToArray()), ActorRefs.NoSender));
});
world.At(TimeSpan.FromSeconds(10)).Partition(nodes[..2], nodes[2..]).For(TimeSpan.FromSeconds(20));
world.At(TimeSpan.FromSeconds(15)).Crash(nodes[4]).RestartAfter(TimeSpan.FromSeconds(5));
world.Always("no increment counts twice", _ => counts.Max() > counts.Length * Counter.StepsMax ? "too high" : null);

world.Run(TimeSpan.FromSeconds(25));
Console.WriteLine($"while partitioned: {string.Join(' ', counts)}");
world.Heal().Eventually("all agree", _ => counts.Distinct().Count() == 1 && counts[0] > 0, TimeSpan.FromMinutes(2));
Console.WriteLine($"healed:            {string.Join(' ', counts)}");
Console.WriteLine($"trace {world.Trace.Hash:x16}, {world.Events} events, {world.Now} of virtual time");
return 0;
