namespace QuilActors.Sandbox;

/// <summary>The sandbox of a node that runs no processes.</summary>
sealed class NoSandbox(string problem) : IProcessSandbox
{
    public static NoSandbox NeedsLinux { get; }
        = new("process apps need Linux; run the node in a Linux virtual machine, or in WSL 2");

    public static NoSandbox SwitchedOff { get; } = new("process apps are switched off; set quil.apps.processes = on");

    public Task<ProcessSupport> SupportAsync(CancellationToken cancel)
        => Task.FromResult(new ProcessSupport(problem, MachineRuntimes.Platform, []));

    public Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => Task.FromException(new Refusal(Refusal.Unavailable, problem));

    public Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel)
        => Task.FromException<ISandboxedProcess>(new Refusal(Refusal.Unavailable, problem));
}
