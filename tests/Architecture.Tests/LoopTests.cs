using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace QuilActors.Architecture.Tests;

/// <summary>Lists the work that goes on by itself outside the actor tree, where neither <c>quil actor</c> nor the
/// simulator sees it. Work that changes a network must be an actor; see "Add a worker" in CONTRIBUTING.md.</summary>
public sealed partial class LoopTests
{
    /// <summary>Of a node's other projects, only Actors can reach the tree, and its analyzers forbid all of this.
    /// </summary>
    static readonly string[] Projects = ["Gateways", "Host"];

    static readonly (string Reason, string[] Methods)[] Outside =
    [
        ("It belongs to one request or command, and ends with it.",
        [
            "AppFiles.ForEachAsync", "BlockBuffers.GrowAsync", "BlockWriter.BeginAsync", "BlockWriter.StoreAsync",
            "DatabaseReports.FollowAsync", "DatabaseTools.TryCompactAsync", "EventStreamEndpoint.HandleAsync",
            "HistoryEditor.WhileStoppedAsync", "MarketVisit.ReachAsync", "PushExchange.FollowAsync",
            "RotationEndpoints.ProtectStorageAsync", "S3Relay.HandleAsync", "DrainProgress.FollowAsync",
            "DrainProgress.RebalanceAsync", "ServerEndpoints.WithDnsAsync", "TokenEndpoints.LightAsync",
            "LinkTunnels.ServeOnHostAsync",
        ]),
        ("It is I/O behind an actor's port, and ends with that actor's call.",
        [
            "AcmeOrder.PollAsync", "AcmeSession.RetryAsync", "BucketStore.SendAsync", "BuildMachine.WatchAsync",
            "BuildRunner.ExecuteAsync", "HolderNode.Offload",
        ]),
        ("It waits for the lock of a file, or limits how long one is held.",
        [
            "NodeCredentials.LockFile", "OrderFile.LockAsync", "InterruptedOrders.EnterAsync", "WalIndex.Poll",
            "WalIndex.TrySetBarrier",
        ]),
        ("It serves a socket or a pipe, which actors must not know.",
        [
            "ConnectionGroup.GrowAsync", "HostConnection.Add", "HostConnection.DialAsked", "HostConnection.ctor",
            "HostDialer.DialFurtherAsync", "HostListener.Accept", "HostSocket.RunAsync", "HostSocket.ctor",
            "GatedStream.ctor", "Http1Connection.ctor", "InstanceLink.ServeAwsAsync", "InstanceLink.ctor",
            "LinkFaults.HoldUpAsync", "MemberConnection.RunAsync", "MemberStreams.Accept",
            "MemberStreams.Add", "MqttPort.AcceptAsync", "MqttPort.ctor", "PublishedPorts.ListenAsync",
            "PublishedPorts.Update", "RelayClient.RunAsync", "RelayServer.CopyAsync", "RetriedPort.StartAsync",
            "SqlSessions.OpenAsync", "TcpConnection.RunAsync", "TcpTransport.AcceptAsync", "TcpTransport.Track",
            "TunnelListener.RunAsync",
        ]),
        ("It only reads the service table, also on a machine that stands by and has no tree.",
            ["SharedCertificates.FollowAsync", "SharedCertificates.ctor"]),
        ("It joins the machines of one node, and outlasts the tree, which only their leader has.",
        [
            "LeaderRouter.ctor", "MachineCluster.FollowHomes", "MachineCluster.JoinAsync", "MachineCluster.Tell",
            "MachineCluster.WhenTold", "MachineShards.Follow", "MachineShards.Take",
        ]),
        ("It moves blocks and leases among the machines of one node, below the ports of the tree.",
        [
            "MachineDisks.KeepAsync", "Node.BuildAsync", "SpreadPlacement.AskAsync", "SpreadPlacement.KeepAsync",
            "SpreadPlacement.ctor",
        ]),
        ("It runs before the tree has started, or after it has stopped.",
            ["Node.StartAsync", "StopExtension.ctor", "StoreSetup.ConnectAsync"]),
        ("It reads this machine's files, which the operator may have changed or the disk damaged.",
            ["DeferredJournalCheck.ctor", "HomeWatcher.Start", "HomeWatcher.WatchAsync"]),
        ("It frees this machine's memory or working copies.",
            ["DatabaseFiles.OnClosed", "HolderMemory.ctor", "SpareMemory.ctor"]),
        ("It runs the timers of the tree.",
            ["TicklessScheduler.ctor"]),
    ];

    [Fact]
    public void Every_loop_outside_the_tree_has_a_reason()
    {
        var text = string.Join('\n', Found().Except(Outside.SelectMany(static row => row.Methods)));
        Assert.True(text.Length == 0, $"make these actors, or list them in {nameof(LoopTests)} with a reason:\n{text}");
    }

    [Fact]
    public void Every_listed_loop_exists()
        => Assert.Empty(Outside.SelectMany(static row => row.Methods).Except(Found()));

    [Fact]
    public void Each_form_of_a_loop_is_found() => Assert.Equal(
        ["Samples.OnThread", "Samples.OnTimer", "Samples.Periodic", "Samples.PollAsync", "Samples.Provided"],
        LoopsIn("QuilActors.Architecture.Tests").Where(one => one.StartsWith("Samples.", StringComparison.Ordinal)));

    static IEnumerable<string> Found() => Projects.Select(Repository.AssemblyOf).SelectMany(LoopsIn);

    /// <summary>The methods that start a timer, a thread or a task that nobody awaits, or that pause in a loop.
    /// </summary>
    static List<string> LoopsIn(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, assembly + ".dll"));
        var found =
            from type in module.GetTypes()
            from method in type.Methods
            where method.HasBody && method.Body.Instructions.Any(one => Continues(one, method.Body))
            select NameOf(method);
        return [.. found.Distinct().Order(StringComparer.Ordinal)];
    }

    static bool Continues(Instruction instruction, MethodBody body)
        => instruction.Operand is MethodReference call && (call.DeclaringType.Name, call.Name) switch
        {
            (nameof(Timer) or nameof(PeriodicTimer) or nameof(Thread), ".ctor") => true,
            (nameof(TimeProvider), nameof(TimeProvider.CreateTimer)) => true,
            ("BackgroundWork" or "Background", "Run") => true,
            (nameof(Task) or "Asking", nameof(Task.Delay)) or (nameof(Thread), nameof(Thread.Sleep))
                => body.Instructions.Any(jump => jump.Offset > instruction.Offset
                    && jump.Operand is Instruction target && target.Offset <= instruction.Offset),
            _ => false,
        };

    /// <summary>Lambdas, local functions and state machines count for the method in which they are written.</summary>
    static string NameOf(MethodDefinition method)
    {
        var (type, name) = (method.DeclaringType, method.Name);
        for (; type.Name.StartsWith('<') && type.IsNested; type = type.DeclaringType)
            name = name.StartsWith('<') ? name : type.Name;
        var written = WrittenIn.Match(name) is { Success: true } match ? match.Groups[1].Value : name;
        return $"{type.Name.Split('`')[0]}.{written.TrimStart('.')}";
    }

    [GeneratedRegex("<([^<>]+)>")]
    static partial Regex WrittenIn { get; }

    internal static class Samples
    {
        public static Thread OnThread() => new(static () => { });

        public static Func<Timer> OnTimer() => static () => new(static _ => { });

        public static PeriodicTimer Periodic() => new(TimeSpan.FromSeconds(1));

        public static ITimer Provided(TimeProvider time) => time.CreateTimer(static _ => { }, null, default, default);

        public static async Task PollAsync(Func<bool> isDone)
        {
            while (!isDone())
                await Task.Delay(1);
        }

        public static async Task PauseOnceAsync() => await Task.Delay(1);
    }
}
