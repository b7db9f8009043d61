using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The first process of a container, or of a further command in one.</summary>
[SupportedOSPlatform("linux")]
sealed class ContainerProcess(string folder, ContainerPlan plan)
{
    static readonly ConcurrentDictionary<string, ContainerProcess> Running = [];
    static readonly string[] NewSession = ["--new-session"];

    // Bubblewrap outside the container; zero with runc, which does not stay.
    int _monitor;

    // It has its own session, and is zero once it has ended.
    volatile int _first;
    volatile bool _isInitPaused;
    string _thread = "";

    // The container in which a further command runs.
    ContainerProcess? _host;

    string[] Options
        => ["--userns", BubblewrapProcess.FirstNamespace, .. plan.CreatesSession ? [] : NewSession, .. PidOptions];

    string[] PidOptions => plan.IsExec ? ["--pidns", BubblewrapProcess.SecondNamespace]
        : plan.Init == ContainerInit.None ? ["--unshare-pid", "--as-pid-1"] : ["--unshare-pid"];

    /// <summary>Moves the thread of a further command into its container's namespaces, unless it is there.</summary>
    public void Join()
    {
        if (!plan.IsExec || _host is not null)
            return;
        _host = Running.GetValueOrDefault(folder) ?? throw new IOException("its container has ended");
        ThreadNamespaces.Join(_host._thread);
    }

    /// <returns>The id of the process group.</returns>
    public int Start(LaunchPlan launch, SafeHandle[] streams)
    {
        Join();
        _thread = ThreadNamespaces.CurrentThread;
        var group = plan.Runc is null ? StartBubblewrap(launch, streams, _host)
            : _first = RuncProcess.Start(launch, streams);
        if (_host is null)
            Running[folder] = this;
        return group;
    }

    /// <summary>Tini would end the container with its command, which may be a shell whose server is still shutting
    /// down. It is therefore paused until <see cref="ResumeInitIfAlone"/>.</summary>
    public void PrepareStop()
    {
        const int stop = 19;
        if (plan is not { Runc: not null, IsExec: false, Init: ContainerInit.SignalsAll }
            || _first is not (> 0 and var init))
            return;
        NativeProcesses.Signal(init, stop);
        _isInitPaused = true;
    }

    public void ResumeInitIfAlone()
    {
        const int resume = 18;
        if (_isInitPaused && _first is > 0 and var init
            && ProcessTable.Read().Of(init).TrueForAll(one => one.Id == init || one.IsZombie))
            NativeProcesses.Signal(init, resume);
    }

    /// <summary>Chooses the processes that receive the stop signal.</summary>
    public IEnumerable<ProcessTable.Entry> Recipients(List<ProcessTable.Entry> all) => plan switch
    {
        { IsExec: true } => all.Where(one => one.Id != _monitor),
        { Init: ContainerInit.None } => all.Where(one => one.Id == _first),
        { Init: ContainerInit.Reaper } => all.Where(one => one.Parent == _first).OrderBy(one => one.Started).Take(1),
        _ => all.Where(one => one.Id != _monitor && one.Id != _first),
    };

    public void Kill()
    {
        if (_first is not (> 0 and var first))
            return;
        NativeProcesses.Kill(first);
        NativeProcesses.Kill(-first);
    }

    /// <summary>Call this once the group's leader has ended. Bubblewrap leaves its child to the broker.</summary>
    public void WaitForEnd()
    {
        Running.TryRemove(new(folder, this));
        if (_first > 0 && plan.Runc is null)
            NativeProcesses.Wait(_first);
        _first = 0;
    }

    /// <summary>Bubblewrap enters the user namespace as its owner, which lets any user mount there and still see the
    /// owners of all files.</summary>
    int StartBubblewrap(LaunchPlan launch, SafeHandle[] streams, ContainerProcess? host)
    {
        // From namespaces of its own, a container could replace the mount points that a further command uses.
        using var users = host?.Open("user")
            ?? SystemTool.CreateUserNamespace(plan.Unshare, MapIds, allowsNesting: false);
        using var processes = host?.Open("pid");
        SafeHandle[] namespaces = processes is null ? [users] : [users, processes];
        (_monitor, _first) = BubblewrapProcess.Start(launch, streams, Options, namespaces);
        return _monitor;
    }

    SafeFileHandle Open(string kind) => ThreadNamespaces.Open($"{(kind == "pid" ? _first : _monitor)}", kind);

    void MapIds(int process)
    {
        File.WriteAllText($"/proc/{process}/uid_map", plan.Ids.ToMap());
        File.WriteAllText($"/proc/{process}/gid_map", plan.Ids.ToMap(without: plan.User.SpareGroup()));
    }
}
