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
        foreach (var request in node.Receive())
        {
            if (request.Verb == BrokerVerb.Mount)
                Mount(request);
            else if (request.Verb == BrokerVerb.SetOwners)
                new Thread(() => SetOwners(request)) { Name = "owners" }.Start();
            else if (request.Verb == BrokerVerb.CheckTree)
                new Thread(() => CheckTree(request)) { Name = "check" }.Start();
            else
                new Thread(() => BrokerSession.Run(request.Handles)) { Name = "sandbox" }.Start();
        }
        return 0;
    }

    static void SetOwners(BrokerMessage request)
    {
        using var caller = new BrokerChannel(request.Handles[0]);
        try
        {
            BrokerChannel.Decode<TreeOwners>(request.Handles[1]).Apply();
            caller.Send(BrokerVerb.Reply);
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            caller.Send(BrokerVerb.Reply, BrokerChannel.Encode(BrokerFailure.Of(fault)));
        }
    }

    static void CheckTree(BrokerMessage request)
    {
        using var caller = new BrokerChannel(request.Handles[0]);
        try
        {
            using var result = Descriptors.MemoryFile(BrokerChannel.Encode(request.Read<TreeCheck>().Run()));
            caller.Send(BrokerVerb.Reply, null, result);
        }
        catch (Exception fault)
        {
            // Whatever a damaged file causes, it must not end the broker, and with it all apps.
            caller.Send(BrokerVerb.Reply, BrokerChannel.Encode(BrokerFailure.Of(fault)));
        }
    }

    static void Mount(BrokerMessage request)
    {
        using var caller = new BrokerChannel(request.Handles[0]);
        try
        {
            using var device = FuseDevice.Mount(request.Read<string>());
            caller.Send(BrokerVerb.Reply, null, device);
        }
        catch (IOException fault)
        {
            caller.Send(BrokerVerb.Reply, BrokerChannel.Encode(BrokerFailure.Of(fault)));
        }
    }
}
