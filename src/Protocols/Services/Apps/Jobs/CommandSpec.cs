using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The WASI command that a job runs for each object. Such a job belongs to no app.</summary>
/// <param name="Module">Its path is the program's name.</param>
/// <param name="Limits">For each task.</param>
sealed record CommandSpec(AppFile Module, IReadOnlyList<string> Arguments, AppLimits Limits)
{
    /// <summary>Stands for the app's name in the calls and rows of these jobs.</summary>
    public const string App = "_commands";

    /// <summary>Stands for the app's serial.</summary>
    public const long Serial = 0;

    /// <summary>The <see cref="SharedFiles"/> as they were at the start; null for none.</summary>
    public AppFile? Shared { get; init; }

    /// <summary>Null if the members run it.</summary>
    public MarketSpec? Market { get; init; }

    internal JobPlace Place => Market is null ? JobPlace.Members : JobPlace.Market;

    internal Bytes32 ModuleHash => new(Convert.FromHexString(Module.Sha256));

    internal IReadOnlyList<AppFile> Files => Shared is null ? [Module] : [Module, Shared];

    /// <exception cref="Refusal">A limit or an argument is invalid.</exception>
    public void Check()
    {
        if (TaskLimits.ProblemOf([Module.Path, .. Arguments], Limits.Fuel, Limits.MemoryBytes) is { } problem)
            throw new Refusal(Refusal.Invalid, problem);
        if (Limits.Time < TimeSpan.FromSeconds(1) || Limits.Time > AppLimits.Highest.Time)
            throw Input.Wrong("the time limit", $"from 1 to {AppLimits.Highest.Time.TotalSeconds} seconds");
        Market?.Check();
    }

    public WasiTask TaskOf(Bytes32 engine, ReadOnlyMemory<byte> input, IReadOnlyList<TaskFile> shared)
        => new(engine, ModuleHash, [Module.Path, .. Arguments], Limits.Fuel, Limits.MemoryBytes, input, shared);

    /// <summary>Changes if an object must be computed again. It omits the limits and the engine, so that raising a
    /// limit for one object, or an upgrade, does not repeat all others.</summary>
    public string FingerprintOf(AppObjectInfo input) => JoinedHash.Of("quil.task-fingerprint/1"u8, Fields.Join(writer =>
    {
        foreach (var text in (string[])[input.ETag, Module.Sha256, Shared?.Sha256 ?? "", Module.Path, .. Arguments])
            writer.Text(text);
    })).ToString();
}

/// <summary>The next objects of a command's job.</summary>
/// <param name="ListAfter">Null at the end.</param>
sealed record JobPage(IReadOnlyList<AppObjectInfo> Objects, string? ListAfter)
{
    public static JobPage Of(IReadOnlyList<AppObjectInfo> listed)
    {
        var taken = listed.Take(JobListing.ObjectsMax).ToList();
        return new(taken.FindAll(TaskKeys.IsInput), taken.LastOrDefault()?.Key);
    }
}

/// <summary>What the table learns of a task.</summary>
/// <param name="Log">After a failure: the end of what it printed.</param>
sealed record TaskSummary(long Fuel = 0, bool IsReused = false, string? Log = null)
{
    const int LogRunesMax = 800;

    /// <summary>See <see cref="TaskRecord.HasLog"/>.</summary>
    public bool HasLog { get; init; }

    /// <param name="result">Null if the task did not run.</param>
    public static TaskSummary OfFailure(WasiResult? result)
        => new(result?.Fuel ?? 0, Log: result?.Transcript(LogRunesMax) ?? "");
}

/// <param name="Key">That of its object.</param>
sealed record TaskFailure(string Key, string Error, string Log);
