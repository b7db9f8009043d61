using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The broker's side of one sandbox. Its thread is inside the sandbox's network namespace.</summary>
/// <remarks>The command leads a process group that includes the first process of bubblewrap's PID namespace. Killing
/// that group therefore kills all descendants, and the group is empty only after they are gone. In a container, that
/// first process leaves the group, and <see cref="ContainerProcess"/> tracks it. With runc, it leads the group.
/// </remarks>
[SupportedOSPlatform("linux")]
sealed class BrokerSession(BrokerChannel node, LaunchPlan plan, SafeFileHandle[] streams)
{
    static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(200);

    readonly ContainerProcess? _container = plan.Container is { } container ? new(plan.Folder, container) : null;
    readonly NetworkHub? _hub = plan.Network is { } network ? NetworkHub.Of(network.Host.Network) : null;

    // Zero before the start and after the end.
    volatile int _group;
    volatile bool _isStopping;
    long _keptBytes;

    /// <param name="handles">Those of <see cref="BrokerVerb.Open"/>.</param>
    public static void Run(SafeFileHandle[] handles)
    {
        using var node = new BrokerChannel(handles[0]);
        new BrokerSession(node, BrokerChannel.Decode<LaunchPlan>(handles[1]), handles[2..]).Run();
    }

    void Run()
    {
        try
        {
            _keptBytes = SandboxMounts.Prepare(plan, streams, _hub);
            foreach (var request in node.Receive())
                Handle(request.Verb);
        }
        catch (Exception fault)
        {
            // The files of one app must not end the broker, and with it all others.
            Report(new(ExitCause.SandboxLost, 1, $"has no sandbox: {BrokerFailure.Of(fault).Message}"));
            // Closing a channel with unread requests would discard the report.
            _ = node.Receive().Count();
        }
        Kill();
        CloseStreams();
        _hub?.Leave();
    }

    void Handle(BrokerVerb verb)
    {
        switch (verb)
        {
            case BrokerVerb.Start:
                Start();
                break;
            case BrokerVerb.Terminate or BrokerVerb.Kill:
                Stop(isGraceful: verb == BrokerVerb.Terminate);
                break;
            case BrokerVerb.Redirect:
                Redirect();
                break;
            default:
                SendSocket(verb);
                break;
        }
    }

    void Redirect()
    {
        try
        {
            var host = plan.Network?.Host;
            TcpRedirect.Install(
                OutboundAddresses.RelayOf(host), DnsStream.Port, OutboundAddresses.Inside(host is not null));
            if (host is null)
                TcpRedirect.RouteToLoopback();
            node.Send(BrokerVerb.Reply);
        }
        catch (IOException fault)
        {
            node.Send(BrokerVerb.Reply, BrokerChannel.Encode(fault.Message));
        }
    }

    void SendSocket(BrokerVerb kind)
    {
        try
        {
            using var socket = kind == BrokerVerb.HubSocket ? _hub!.TcpSocket()
                : Descriptors.IpSocket(isIpv6: kind == BrokerVerb.Tcp6Socket, isDatagram: kind == BrokerVerb.UdpSocket);
            node.Send(BrokerVerb.Reply, null, socket);
        }
        catch (IOException)
        {
            node.Send(BrokerVerb.Reply);
        }
    }

    void Start()
    {
        var limits = new LimitWatch(
            plan, _keptBytes, usage => node.Send(BrokerVerb.Usage, BrokerChannel.Encode(usage)));
        var group = _group = plan.Terminal is { } size ? SpawnOnTerminal(size) : Spawn(streams);
        CloseStreams();
        node.Send(BrokerVerb.Reply, BrokerChannel.Encode(group));
        new Thread(() => Supervise(group, limits)) { Name = "sandbox exit" }.Start();
    }

    int SpawnOnTerminal(TerminalSize size)
    {
        _container?.Join();
        using var terminal = TerminalRelay.Create(size, streams[0], streams[1], plan.IsIsolated);
        return Spawn([terminal, terminal, terminal]);
    }

    int Spawn(SafeFileHandle[] ends)
        => !plan.IsIsolated ? NativeProcesses.Spawn(plan.Command, plan.Environment, [.. ends])
            : _container?.Start(plan, ends) ?? plan.Nesting?.Start(plan, ends)
                ?? BubblewrapProcess.Start(plan, ends, []).Monitor;

    void Stop(bool isGraceful)
    {
        _isStopping = true;
        if (!streams[0].IsClosed)
            Report(new(ExitCause.Stopped, 1, "was stopped before its start"));
        if (_group is not (> 0 and var group))
            return;
        if (isGraceful)
            _container?.PrepareStop();
        var all = ProcessTable.Read().Of(group);
        // Shells and npm do not pass signals on. Bubblewrap's two processes are not the app's.
        var members = _container?.Recipients(all).ToList()
            ?? all.FindAll(one => !plan.IsIsolated || (one.Id != group && one.Parent != group));
        Action<int> signal = isGraceful ? id => NativeProcesses.Signal(id, plan.StopSignal) : NativeProcesses.Kill;
        members.ForEach(member => signal(member.Id));
        if (!isGraceful || members.Count == 0)
            Kill();
    }

    void Kill()
    {
        _container?.Kill();
        if (_group is > 0 and var group)
            NativeProcesses.Kill(-group);
    }

    void Supervise(int group, LimitWatch limits)
    {
        using var ended = new ManualResetEventSlim();
        var watcher = new Thread(() => Watch(group, limits, ended)) { Name = "sandbox limits" };
        watcher.Start();
        var code = NativeProcesses.Wait(group) ?? 1;
        var wasStopped = _isStopping;
        // After SIGTERM, a server may go on with its shutdown although its shell has ended.
        if (!wasStopped || plan.Container?.Init == ContainerInit.Reaper)
        {
            // It may have failed because the kernel refused it a process or a write.
            if (code != 0 && !wasStopped && plan.Container is not { IsExec: true })
                limits.CheckNow(group);
            Kill();
        }
        _container?.WaitForEnd();
        while (NativeProcesses.Wait(-group) is not null)
            continue;
        _group = 0;
        ended.Set();
        Report(limits.Violation is { } violation ? violation with { Code = code }
            : wasStopped ? new(ExitCause.Stopped, code, "was stopped")
            : new(ExitCause.Exited, code, $"exited with code {code}"));
        watcher.Join();
    }

    void Watch(int group, LimitWatch limits, ManualResetEventSlim ended)
    {
        while (limits.Violation is null && !ended.Wait(WatchInterval))
        {
            _container?.ResumeInitIfAlone();
            limits.CheckIfDue(group);
        }
        Kill();
    }

    void Report(ProcessExit exit)
    {
        CloseStreams();
        node.Send(BrokerVerb.Exit, BrokerChannel.Encode(exit));
    }

    void CloseStreams() => Array.ForEach(streams, stream => stream.Dispose());
}
