using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Starts a container, or a further command in one, with runc. That detaches, and leaves the process to the
/// broker. Its state is in the sandbox's tmpfs, so nothing remains to be deleted.</summary>
[SupportedOSPlatform("linux")]
static class RuncProcess
{
    const string State = $"{LaunchPlan.Stage}/{LaunchPlan.SharedMemory}/runc";

    // Runc looks for a cgroup of this name.
    const string Name = "quil-container";

    // Runc reads the container's /etc/passwd, which may be a named pipe.
    static readonly TimeSpan StartMax = TimeSpan.FromMinutes(1);

    /// <summary>The calling thread must have a mount namespace of its own.</summary>
    /// <returns>A process that leads a group. If runc has failed, and said why on the streams, it is gone.</returns>
    public static int Start(LaunchPlan launch, SafeHandle[] streams)
    {
        var (plan, bundle) = (launch.Container!.Runc!, $"{State}/{Guid.NewGuid():N}");
        ProtectCgroups();
        Directory.CreateDirectory(State, FileTree.OwnerOnly);
        Directory.CreateDirectory(bundle);
        try
        {
            File.WriteAllText($"{bundle}/config.json", plan.Config);
            using var terminal = plan.HasTerminal ? new TerminalRelay($"{bundle}/terminal") : null;
            // A user can have only 200 keyrings, and the filter leaves no way to use one.
            string[] verb = launch.Container.IsExec ? ["exec", "--process", $"{bundle}/config.json"]
                : ["run", "--no-new-keyring", "--bundle", bundle];
            string[] console = terminal is null ? [] : ["--console-socket", $"{bundle}/terminal"];
            string[] command =
            [
                .. launch.Command, "--root", State, "--rootless", "true", "--log", "/dev/null",
                .. verb, .. console, "--detach", "--pid-file", $"{bundle}/pid", Name,
            ];
            var runc = NativeProcesses.Spawn(command, [], streams);
            if (!Succeeds(runc))
                return runc;
            terminal?.Begin(streams[0], streams[1]);
            return int.Parse(File.ReadAllText($"{bundle}/pid"), CultureInfo.InvariantCulture);
        }
        finally
        {
            FileTree.Delete(bundle);
        }
    }

    /// <summary>Runc moves a container into new cgroups wherever it may, and so out of the one with its limits.
    /// </summary>
    static void ProtectCgroups()
    {
        ThreadNamespaces.Bind(LimitFiles.Path, LimitFiles.Path);
        using var cgroups = PinnedPath.Of(LimitFiles.Path);
        cgroups.MakeReadOnly(withInnerMounts: true);
    }

    static bool Succeeds(int runc)
    {
        int? code = null;
        var waiter = new Thread(() => code = NativeProcesses.Wait(runc)) { Name = "runc" };
        waiter.Start();
        if (waiter.Join(StartMax))
            return code == 0;
        var stuck = ProcessTable.Read().Of(runc);
        stuck.ForEach(one => NativeProcesses.Kill(one.Id));
        waiter.Join();
        stuck.ForEach(one => NativeProcesses.Wait(one.Id));
        throw new IOException($"runc did not start it within {StartMax.TotalSeconds} s");
    }
}
