using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Host.Apps;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Up;

/// <summary>One node of a local network, run as a child process. Its standard output and error go to its log file; the
/// last error lines are kept to explain an early exit.</summary>
sealed class ChildNode(NodeLayout layout, bool allowWrite, IReadOnlyList<string>? sets = null) : IDisposable
{
    /// <summary>Memory settings that must be in place before the process starts: two malloc arenas instead of eight per
    /// core.</summary>
    static readonly (string Name, string Value)[] MemorySettings = [("MALLOC_ARENA_MAX", "2")];

    const int ErrorLinesKept = 20;
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    readonly Lock _gate = new();
    readonly Queue<string> _errors = new();
    readonly KeyLock _keyLock = KeyLock.Current;
    Process? _process;
    ChildLog? _log;
    string _lastLine = "";
    string _links = "";
    long _lines, _stopLimitFrom, _stopExtensions;
    volatile CliException? _startFailure;

    public NodeLayout Layout { get; } = layout;

    /// <summary>An optional command prefix that runs the node, for example in another network namespace.</summary>
    public IReadOnlyList<string> On { get; init; } = [];

    /// <summary>The program that runs the node; null for this one.</summary>
    public string? Program { get; init; }

    public bool IsHolder { get; init; }

    public bool IsRunning => Running is not null;

    public int? ProcessId
    {
        get { lock (_gate) return Running?.Id; }
    }

    public int? ExitCode
    {
        get { lock (_gate) return _process is { HasExited: true } ended ? ended.ExitCode : null; }
    }

    /// <summary>Its process has ended, or could not be started.</summary>
    public bool HasEnded => _startFailure is not null || ExitCode is not null;

    /// <summary>How often it was started.</summary>
    public int Starts { get; private set; }

    /// <summary>Lines it wrote to its log since the first start.</summary>
    public long Lines
    {
        get { lock (_gate) return _lines; }
    }

    /// <summary>How often the process has asked for more time to stop. An encrypted node always asks once.</summary>
    public long StopExtensions => Volatile.Read(ref _stopExtensions);

    /// <summary>The message of the newest log line; empty if there is none.</summary>
    public string LastLogMessage
    {
        get { lock (_gate) return MessageOf(_lastLine); }
    }

    /// <summary>Processor time of the running process.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            try
            {
                lock (_gate)
                    return Running?.TotalProcessorTime ?? TimeSpan.Zero;
            }
            catch (Exception e) when (e is InvalidOperationException or Win32Exception)
            {
                return TimeSpan.Zero; // It ended.
            }
        }
    }

    public string LastErrors
    {
        get { lock (_gate) return string.Join('\n', _errors); }
    }

    /// <summary>The process if it is running. Locked because other threads read it during a restart, and a disposed or
    /// unstarted process throws.</summary>
    Process? Running
    {
        get { lock (_gate) return _process is { HasExited: false } ? _process : null; }
    }

    /// <summary>The reason for an unexpected exit, taken from the node's standard error.</summary>
    public CliException WhyEnded()
    {
        if (_startFailure is { } failure)
            return failure;
        var lines = LastErrors.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var cause = lines.LastOrDefault(l => l.StartsWith("quil: ", StringComparison.Ordinal))?["quil: ".Length..];
        var hint = lines.LastOrDefault(l => l.StartsWith("hint: ", StringComparison.Ordinal))?["hint: ".Length..];
        return new CliException(ExitCode is > 0 and < 10 ? ExitCode.Value : Shell.ExitCode.Failed, "NodeEnded",
            $"{Layout.Name} ended with exit code {ExitCode}: {cause ?? lines.LastOrDefault() ?? "no error output"}",
            hint ?? $"see {Layout.LogFile}");
    }

    /// <summary>Starts it if its folder allows that; otherwise <see cref="WhyEnded"/> has the cause.</summary>
    public void TryStart()
    {
        try
        {
            if (!File.Exists(Layout.KeyFile))
                throw RequiredKeys.MissingNodeKey(Layout.Name, Layout.KeyFile);
            Start();
            _startFailure = null;
        }
        catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException or Win32Exception)
        {
            _startFailure = new CliException(Shell.ExitCode.Usage, "NodeEnded",
                $"{Layout.Name} cannot start: {e.Message}",
                (e as SetupException)?.Hint ?? $"check the disk and the permissions of {Layout.Folder}");
        }
    }

    /// <summary>Starts <c>quil run</c> with the node's settings. The child exits when its standard input closes, so it
    /// cannot outlive this process.</summary>
    public void Start()
    {
        lock (_gate)
        {
            _log?.Dispose();
            _log = new ChildLog(Layout.LogFile);
            _errors.Clear();
            (_lastLine, _stopExtensions) = ("", 0);
        }
        var program = Program ?? Environment.ProcessPath!;
        var start = new ProcessStartInfo
        {
            FileName = On.Count > 0 ? On[0] : program,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        foreach (var argument in On.Count > 0 ? On.Skip(1).Append(program) : [])
            start.ArgumentList.Add(argument);
        // `dotnet quil.dll` or the apphost: the entry assembly is an argument only in the first case.
        if (Path.GetFileNameWithoutExtension(program) == "dotnet")
            start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, "quil.dll"));
        foreach (var argument in (string[])[
            "run", "--config", Layout.ConfigFile, "--exit-with-parent",
            .. allowWrite ? ["--allow-write"] : (string[])[],
            .. (sets ?? []).SelectMany(set => (string[])["--set", set])])
            start.ArgumentList.Add(argument);
        // Several nodes share one computer. Variables that the user has set take precedence.
        foreach (var (name, value) in MemorySettings)
            start.Environment.TryAdd(name, value);
        if (_keyLock.UsedPassphrase is { } passphrase)
            start.Environment[KeyLock.Variable] = passphrase;
        // A holder runs little code, so compiling it once costs less memory and processor time than tiers do.
        if (IsHolder)
            start.Environment.TryAdd("DOTNET_TieredCompilation", "0");
        var process = Process.Start(start)!;
        process.OutputDataReceived += (_, e) => Keep(e.Data, isError: false);
        process.ErrorDataReceived += (_, e) => Keep(e.Data, isError: true);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        Replace(process);
        Starts++;
        Tell(process, _links);
    }

    /// <summary>Sets the faults injected into its links to other nodes. They persist across restarts.</summary>
    public void SetLinks(string links)
    {
        _links = links;
        if (Running is { } running)
            Tell(running, links);
    }

    static void Tell(Process process, string links)
    {
        try
        {
            process.StandardInput.WriteLine(links);
            process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // It has just exited; Start sends the faults again.
        }
    }

    /// <summary>Sends SIGKILL: no flush and no graceful shutdown.</summary>
    public async Task KillAsync(CancellationToken cancel)
    {
        if (Running is not { } running)
            return;
        running.Kill();
        await running.WaitForExitAsync(cancel);
    }

    /// <summary>Asks the node to stop by closing its standard input. Kills it after <paramref name="silence"/> without
    /// progress, or after <paramref name="most"/> without a <see cref="StopExtension"/>. Returns true if it stopped by
    /// itself.</summary>
    public async Task<bool> StopAsync(TimeSpan silence, TimeSpan most, Action? whileWaiting = null)
    {
        if (Running is not { } running)
            return true;
        running.StandardInput.Close();
        RestartStopLimit();
        var clock = Stopwatch.StartNew();
        var watch = new StallDetector(silence, clock.Elapsed);
        var ended = running.WaitForExitAsync();
        while (Stopwatch.GetElapsedTime(Volatile.Read(ref _stopLimitFrom)) < most
            && clock.Elapsed < most + StopExtension.DurationMax
            && !watch.IsStalled(new ProgressCounters(Lines + StopExtensions, 0, ProcessorTime), clock.Elapsed))
        {
            whileWaiting?.Invoke();
            await ended.WaitAsync(PollInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted)
                return true;
        }
        await KillAsync(CancellationToken.None);
        return false;
    }

    /// <summary>Stops it with timeouts that let its apps drain.</summary>
    /// <param name="whileWaiting">Keeps this process alive meanwhile; see <see cref="StopSignals.Extend"/>.</param>
    public Task<bool> StopAsync(Action? whileWaiting = null)
        => StopAsync(silence: TimeSpan.FromSeconds(10), most: TimeSpan.FromSeconds(25), whileWaiting);

    /// <summary>Completes when the process ends.</summary>
    public Task WhenEnded(CancellationToken cancel)
        => _process is null ? Task.CompletedTask : _process.WaitForExitAsync(cancel);

    public void Dispose()
    {
        _process?.Dispose();
        lock (_gate)
        {
            _log?.Dispose();
            _log = null;
        }
    }

    void Replace(Process process)
    {
        Process? before;
        lock (_gate)
            (before, _process) = (_process, process);
        before?.Dispose();
    }

    void RestartStopLimit() => Volatile.Write(ref _stopLimitFrom, Stopwatch.GetTimestamp());

    void Keep(string? line, bool isError)
    {
        if (line is null)
            return;
        if (isError && line == StopSignals.ExtensionRequest)
        {
            RestartStopLimit();
            Interlocked.Increment(ref _stopExtensions);
            return;
        }
        lock (_gate)
        {
            _log?.Write(line);
            _lines++;
            _lastLine = line;
            if (!isError)
                return;
            _errors.Enqueue(line);
            if (_errors.Count > ErrorLinesKept)
                _errors.Dequeue();
        }
    }

    /// <summary>Lines of the log are JSON; what the runtime itself writes is not.</summary>
    static string MessageOf(string line)
    {
        try
        {
            return line.StartsWith('{') && JsonNode.Parse(line)?["message"]?.ToString() is { Length: > 0 } message
                ? message
                : line;
        }
        catch (JsonException)
        {
            return line;
        }
    }
}
