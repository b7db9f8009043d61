namespace QuilActors.Sandbox;

/// <summary>Starts Lambda functions in the sandbox of process apps, with this machine's Node.js and Python.</summary>
sealed class FunctionHost(IProcessSandbox sandbox, IInstanceLinks links, IAppArchives archives, TimeProvider time)
    : IFunctionHost
{
    const string TaskRoot = "/var/task", RuntimeRoot = "/var/runtime";
    const long TempBytesMax = 512 << 20, NodeOverheadMebibytes = 56;

    static readonly Dictionary<FunctionEngine, Interpreter> Interpreters = new()
    {
        [FunctionEngine.Node] = new(InstalledRuntime.Node, "bootstrap.cjs"),
        [FunctionEngine.Python] = new(InstalledRuntime.Python, "bootstrap.py"),
    };

    public async Task PrepareAsync(AppManifest manifest, byte[] zip, CancellationToken cancel)
    {
        await RequireRuntimeAsync(manifest.Function!, cancel);
        await sandbox.UnpackAsync(manifest.Function!.Archive, new UploadedZip(zip), cancel);
    }

    public async Task<GuestResult?> ProbeAsync(AppManifest manifest, CancellationToken cancel)
    {
        var output = new FunctionOutput(static _ => { });
        var spec = SpecOf(manifest, FunctionEnvironment.WithoutCredentials(manifest), output) with { Outbound = [] };
        await using var process = new FunctionProcess(await sandbox.StartAsync(spec, cancel), null, output, time);
        return await process.InitializeAsync().WaitAsync(cancel);
    }

    public async Task<IFunctionProcess> StartAsync(
        AppManifest manifest, IReadOnlyDictionary<string, string> environment, Action<string> log,
        CancellationToken cancel)
    {
        var (function, output) = (manifest.Function!, new FunctionOutput(log));
        if (await RequireRuntimeAsync(function, cancel) is { } found && !IsRequested(found, function.Runtime))
            output.Add($"the function asks for {function.Runtime}, but this node has {found.Name} {found.Version}");
        await sandbox.UnpackAsync(function.Archive, archives, cancel);
        var link = await links.StartAsync(sandbox, SpecOf(manifest, environment, output), port: 0, gate: null, cancel);
        return new FunctionProcess(link.Process, link, output, time);
    }

    /// <param name="requested">Such as <c>nodejs22.x</c> or <c>python3.12</c>.</param>
    static bool IsRequested(InstalledRuntime found, string requested) => found.Version.StartsWith(
        string.Concat(requested.SkipWhile(char.IsAsciiLetter)).TrimEnd('x', '.') + '.', StringComparison.Ordinal);

    static ProcessSpec SpecOf(
        AppManifest manifest, IReadOnlyDictionary<string, string> environment, FunctionOutput output)
    {
        var variables = new Dictionary<string, string>(environment)
        {
            ["AWS_LAMBDA_RUNTIME_API"] = $"127.0.0.1:{FunctionProcess.ApiPort}",
            ["LAMBDA_TASK_ROOT"] = TaskRoot,
            ["LAMBDA_RUNTIME_DIR"] = RuntimeRoot,
            ["PYTHONUNBUFFERED"] = "1",
        };
        variables.TryAdd("LD_LIBRARY_PATH", $"{TaskRoot}:{TaskRoot}/lib");
        variables.TryAdd("NODE_PATH", TaskRoot);
        var spec = new ProcessSpec([manifest.Function!.Archive.Sha256], [$"./{manifest.Main}"])
        {
            MountPoint = TaskRoot,
            IsReadOnly = true,
            FiltersCalls = true,
            Environment = variables,
            Limits = new(manifest.Limits.MemoryBytes, TempBytesMax),
            Listeners = [FunctionProcess.ApiPort],
            Outbound = manifest.Outbound,
            OnOutput = output.Add,
        };
        return Interpreters.GetValueOrDefault(manifest.Function.Engine!.Value) is not { } interpreter ? spec : spec with
        {
            Command = [interpreter.Program, .. OptionsOf(manifest), interpreter.Path, manifest.Main!],
            Files = new Dictionary<string, byte[]> { [interpreter.Path] = interpreter.ReadBootstrap() },
        };
    }

    /// <summary>V8 would size its heap by the machine, and pass the limit before it collects garbage.</summary>
    static string[] OptionsOf(AppManifest manifest)
    {
        var mebibytes = manifest.Limits.MemoryBytes >> 20;
        return manifest.Function!.Engine != FunctionEngine.Node ? []
            : [$"--max-old-space-size={mebibytes - NodeOverheadMebibytes}", $"--max-semi-space-size={mebibytes / 32}"];
    }

    /// <returns>Null for a native program, which needs none.</returns>
    async Task<InstalledRuntime?> RequireRuntimeAsync(FunctionSettings function, CancellationToken cancel)
    {
        var support = await sandbox.SupportAsync(cancel);
        if (support.Problem is { } problem)
            throw new Refusal(Refusal.Invalid, $"this function runs as a process, but {problem}");
        return Interpreters.GetValueOrDefault(function.Engine!.Value) is not { Program: var program } ? null
            : support.Find(program) ?? throw new Refusal(Refusal.Invalid,
                $"{function.Runtime} needs `{program}`; install it on every node's PATH, and restart the nodes");
    }

    sealed class UploadedZip(byte[] zip) : IAppArchives
    {
        public Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
            => read(new MemoryStream(zip, writable: false));
    }

    sealed record Interpreter(string Program, string Bootstrap)
    {
        public string Path => $"{RuntimeRoot}/{Bootstrap}";

        public byte[] ReadBootstrap()
        {
            using var resource = typeof(FunctionHost).Assembly.GetManifestResourceStream(Bootstrap)!;
            var content = new byte[resource.Length];
            resource.ReadExactly(content);
            return content;
        }
    }
}
