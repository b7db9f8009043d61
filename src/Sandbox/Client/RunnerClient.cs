using System.Runtime.CompilerServices;
using System.Text;

namespace QuilActors.Sandbox;

/// <summary>Runs guests in a child process, which starts on first use. It never loads Wasmtime into the node.</summary>
/// <param name="warn">Receives what the operator should know.</param>
sealed class RunnerClient(
    StartRunner start, Func<AppFile, CancellationToken, Task<byte[]>> readFile, Action<string> warn)
    : IGuestRunner, IAsyncDisposable
{
    const int AttemptsMax = 2;

    static readonly AppLimits StripLimits = AppLimits.Highest with { Time = TimeSpan.FromMinutes(2) };

    readonly RunnerSupervisor _runners = new(start, warn);
    readonly ProgramReader _reader = new(readFile);

    // Separate, so that long compilations do not delay JavaScript apps.
    readonly LoadQueue _scriptLoads = new(new(4)), _wasiLoads = new(new(3));

    // Loading is deterministic, so a description stays valid when the runner evicts the program or restarts.
    readonly ConditionalWeakTable<AppProgram, LoadedProgram> _descriptions = [];

    /// <param name="cacheFolder">For compiled code; see <see cref="CacheFolder"/>.</param>
    public RunnerClient(
        string cacheFolder, Func<AppFile, CancellationToken, Task<byte[]>> readFile, Action<string> warn)
        : this(cancel => ChildRunner.StartAsync(cacheFolder, warn, cancel), readFile, warn)
    {
    }

    /// <summary>Null while no runner is alive.</summary>
    public int? ProcessId => _runners.Current?.Id;

    public ITaskRunner Tasks
        => LazyInitializer.EnsureInitialized(ref field, () => new TaskRunner(_runners, SendAsync));

    /// <summary>The user's cache folder, which lets all nodes of a machine share one compilation of QuickJS.</summary>
    /// <param name="fallback">For a user without a writable home folder.</param>
    public static string CacheFolder(string fallback)
    {
        if (Environment.GetEnvironmentVariable("QUIL_CODE_CACHE") is { Length: > 0 } chosen)
            return Path.GetFullPath(chosen);
        var caches = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } configured
            ? configured
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        var shared = Path.Combine(caches, "quil", "code");
        // Under sudo the variables may name another user's home, from which root must not load native code.
        if (Environment.IsPrivilegedProcess && !shared.StartsWith("/root/", StringComparison.Ordinal))
            return fallback;
        return Path.IsPathRooted(shared) && CodeCache.TryCreatePrivate(shared) ? shared : fallback;
    }

    /// <summary>A client that runs only <see cref="Tasks"/>, in an <see cref="IsolatedRunner"/>.</summary>
    public static RunnerClient Isolated(IProcessSandbox sandbox, string cacheFolder, int cores, Action<string> warn)
        => new(cancel => IsolatedRunner.StartAsync(sandbox, IsolatedRunner.SpecOf(cacheFolder, cores), warn, cancel),
            NoFileAsync, warn);

    /// <summary>Starts and stops a runner. Returns why this machine cannot run guests, or null if it can.</summary>
    public static async Task<string?> FindProblemAsync()
    {
        await using var client = new RunnerClient(cacheFolder: "", NoFileAsync, warn: _ => { });
        return await client.TryStartAsync();
    }

    /// <returns>Why the runner did not start; null if it runs.</returns>
    public async Task<string?> TryStartAsync()
    {
        try
        {
            await _runners.GetAsync();
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }

    public async Task<GuestResult> RunAsync(GuestCall call, IGuestHost host)
    {
        var request = CallRequest.Of(call);
        if (_runners.Current is { } runner && await runner.TryRunAsync(request, host) is { } result)
            return result;
        try
        {
            return await LoadAndRunAsync(request, host, () => QueueLoadAsync(call.Program, files: null));
        }
        catch (Refusal refusal)
        {
            return new(CallOutcome.Unavailable, refusal.Message);
        }
    }

    public async Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
    {
        if (_descriptions.TryGetValue(program, out var known))
            return known;
        var loaded = await QueueLoadAsync(program, files).WaitAsync(cancel);
        _descriptions.AddOrUpdate(program, loaded);
        return loaded;
    }

    public async Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
    {
        var message = GuestMessage.Of(new() { ["kind"] = "strip", ["path"] = path }, Encoding.UTF8.GetBytes(source));
        if (message.Body.Length > AppLimits.MessageBytesMax)
        {
            throw new Refusal(IGuestRunner.InvalidCode, $"{path}: a TypeScript file may have at most "
                + $"{AppLimits.MessageBytesMax >> 20} MiB; compile it to JavaScript in the build command");
        }
        var stripper = ProgramSource.TypeStripper;
        var request = new CallRequest(stripper.Id, message, StripLimits, Seed: default, StartedAt: 0, IsFresh: false);
        Task LoadStripper() => _scriptLoads.RunAsync(app: "", stripper.Id, () => SendAsync(stripper));
        var result = await LoadAndRunAsync(request, host: null, LoadStripper).WaitAsync(cancel);
        return result.Outcome switch
        {
            CallOutcome.Ok => Encoding.UTF8.GetString(result.Output.Body.Span),
            CallOutcome.RunnerLost or CallOutcome.Unavailable => throw new Refusal(Refusal.Unavailable, result.Detail),
            _ => throw result.ToRefusal(path, StripLimits),
        };
    }

    public ValueTask DisposeAsync() => _runners.DisposeAsync();

    static Task<byte[]> NoFileAsync(AppFile file, CancellationToken cancel)
        => throw new FileNotFoundException("this runner has no apps", file.Path);

    async Task<GuestResult> LoadAndRunAsync(CallRequest request, IGuestHost? host, Func<Task> load)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            await load();
            if (_runners.Current is { } runner && await runner.TryRunAsync(request, host) is { } result)
                return result;
        }
        throw new Refusal(Refusal.Unavailable, "the app runner could not keep the program loaded");
    }

    Task<LoadedProgram> QueueLoadAsync(AppProgram program, IReadOnlyDictionary<string, byte[]>? files)
        => (program.Manifest.IsJavaScript ? _scriptLoads : _wasiLoads).RunAsync(
            program.Manifest.Name, program.Id, async () => await SendAsync(await _reader.ReadAsync(program, files)));

    async Task<LoadedProgram> SendAsync(ProgramSource source)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var runner = await _runners.GetAsync();
            if (await runner.TryLoadAsync(source) is { } loaded)
                return loaded;
        }
        throw new Refusal(Refusal.Unavailable, "the app runner ended while it loaded the program");
    }
}
