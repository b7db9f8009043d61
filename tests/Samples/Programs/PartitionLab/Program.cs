using QuilActors.Engine;
using QuilActors.Samples.PartitionLab;
using QuilActors.TestKit.Sim;

var seed = 42ul;
if (args.Length > 0 && !ulong.TryParse(args[0], out seed))
{
    Console.Error.WriteLine($"PartitionLab: '{args[0]}' is no seed: give a whole number from 0 on, or none");
    return 2;
}

// Five counters on a bad network, cut in two for twenty seconds, one of them killed meanwhile. In the end all agree.
using var world = World.Create(seed);
world.Net.Default = Link.Hostile;
var counts = new int[5];
var nodes = world.AddNodes(counts.Length, context =>
{
    var counter = context.System.ActorOf(Props.Create(() => new Counter(context, counts)), "counter");
    context.OnDatagram((_, bytes) => counter.Tell(new Heard(bytes.ToArray()), ActorRefs.NoSender));
});
world.At(TimeSpan.FromSeconds(10)).Partition(nodes[..2], nodes[2..]).For(TimeSpan.FromSeconds(20));
world.At(TimeSpan.FromSeconds(15)).Crash(nodes[4]).RestartAfter(TimeSpan.FromSeconds(5));
world.Always("nobody counts what nobody did", _ => counts.Max() > counts.Length * Counter.StepsMax ? "too much" : null);

world.Run(TimeSpan.FromSeconds(25));
Console.WriteLine($"while cut: {string.Join(' ', counts)}");
world.Heal().Eventually("all agree", _ => counts.Distinct().Count() == 1 && counts[0] > 0, TimeSpan.FromMinutes(2));
Console.WriteLine($"healed:    {string.Join(' ', counts)}");
Console.WriteLine($"trace {world.Trace.Hash:x16}, {world.Events} events, {world.Now} of virtual time");
return 0;
