using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The program of the broker, which creates a node's sandboxes. The node cannot do that itself, because a
/// process with several threads cannot enter a user namespace.</summary>
[SupportedOSPlatform("linux")]
static class BrokerServer
{
    /// <summary>Returns when the node closes the channel or ends. The process ends after its sandboxes.</summary>
    public static int Run()
    {
        Descriptors.StopInheritance();
        NativeProcesses.AdoptOrphans();
        using var node = new BrokerChannel(new(0, ownsHandle: false));
        foreach (var open in node.Receive())
            new Thread(() => BrokerSession.Run(open.Handles)) { Name = "sandbox" }.Start();
        return 0;
    }
}
