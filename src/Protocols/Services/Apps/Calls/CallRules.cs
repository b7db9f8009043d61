using System.Buffers.Binary;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The ids of calls, and the errors for exceeded limits.</summary>
static class CallRules
{
    public const int IdRandomBytes = 10;

    const int DetailCharsMax = 8_192;

    static readonly string[] NodeApiErrors =
        ["Node.js modules are not available", "Buffer is not defined", "require is not defined"];

    /// <summary>Tapes do not record this response, so a change makes the replay of earlier calls differ.</summary>
    public static GuestMessage TooManyHostCalls { get; } = GuestMessage.Error("TooManyCalls",
        $"a call may make at most {AppLimits.HostCallsMax} host calls, including waits for timers; "
        + "use batches, or split the work with a queue");

    public static GuestMessage ResponseTooLarge { get; } = GuestMessage.Error(IAppObjects.TooLarge,
        $"the response exceeds the limit of {AppLimits.MessageBytesMax >> 20} MiB; request it in parts");

    /// <summary>A UUID of version 7 (RFC 9562).</summary>
    public static string NewId(long unixMilliseconds, ReadOnlySpan<byte> random)
    {
        Span<byte> id = stackalloc byte[16];
        BinaryPrimitives.WriteInt64BigEndian(id, unixMilliseconds << 16);
        random[..IdRandomBytes].CopyTo(id[6..]);
        id[6] = (byte)(0x70 | (id[6] & 0x0F));
        id[8] = (byte)(0x80 | (id[8] & 0x3F));
        return new Guid(id, bigEndian: true).ToString();
    }

    /// <summary>Returns the canonical form of an id that a user has typed.</summary>
    /// <exception cref="Refusal">It is not a UUID.</exception>
    public static string ParseId(string text) => Guid.TryParse(text, out var id) ? id.ToString()
        : throw Input.Wrong($"the call id '{text}'", "a UUID, as in the response header x-quil-call");

    /// <summary>The status that an HTTP client gets for a failed call.</summary>
    public static int HttpStatusOf(CallOutcome failure) => failure switch
    {
        CallOutcome.TooManyRequests => 429,
        CallOutcome.BadAnswer or CallOutcome.AnswerTooLarge => 502,
        CallOutcome.RunnerLost or CallOutcome.Unavailable => 503,
        CallOutcome.TimedOut => 504,
        _ => 500,
    };

    public static GuestResult NoSlot(SlotPool pool, SlotLimits slots) => new(CallOutcome.TooManyRequests,
        $"no slot became free: this node runs {slots.Calls} such calls at once, {slots.CallsPerApp} per app, within "
        + $"{slots.MemoryBytes >> 20} MiB, {slots.MemoryBytesPerApp >> 20} per app" + (pool == SlotPool.Jobs ? ""
            : "; raise quil.apps.calls, quil.apps.calls-per-app or quil.apps.memory"));

    /// <summary>Bounds the detail of a failure, and adds the exceeded limit with the setting that raises it.</summary>
    public static GuestResult Explain(GuestResult result, AppLimits limits, AppManifest manifest)
    {
        if (result.Outcome == CallOutcome.Ok)
            return result;
        var detail = result.Detail.Length > DetailCharsMax ? result.Detail[..DetailCharsMax] + "..." : result.Detail;
        var limit = EngineHint(manifest, detail) ?? LimitOf(result.Outcome, limits, manifest);
        // The closing line of the log has only the first line of the detail.
        var lines = detail.Trim().Split('\n', 2);
        lines[0] += lines[0].Length > 0 && limit.Length > 0 ? $"; {limit}" : limit;
        return result with { Detail = string.Join('\n', lines) };
    }

    /// <returns>Null unless the error of a function on QuickJS suggests that it needs Node.js.</returns>
    public static string? EngineHint(AppManifest manifest, string error)
        => manifest is { Function: not null, IsJavaScript: true } && LacksNodeApi(error)
            ? $"to run on Node.js, set the function's variable {FunctionSettings.EngineVariable}=node" : null;

    /// <summary>Whether an error of QuickJS is about a module or global that Node.js may have.</summary>
    public static bool LacksNodeApi(string error)
        => Array.Exists(NodeApiErrors, text => error.Contains(text, StringComparison.Ordinal));

    static string LimitOf(CallOutcome outcome, AppLimits limits, AppManifest manifest)
    {
        var (highest, isFunction) = (AppLimits.Highest, manifest.Function is not null);
        return outcome switch
        {
            CallOutcome.OutOfFuel => $"the limit is {limits.Fuel} units of fuel; "
                + Remedy(limits.Fuel < highest.Fuel, "fuel", "Timeout"),
            CallOutcome.OutOfMemory => $"the limit is {limits.MemoryBytes / 1048576.0:0.#} MiB of memory; "
                + Remedy(limits.MemoryBytes < highest.MemoryBytes, "memory", "MemorySize"),
            CallOutcome.TimedOut => $"the limit is {limits.Time.TotalSeconds:0.###} s; "
                + Remedy(limits.Time < highest.Time && limits.Time == manifest.Limits.Time, "time", "Timeout"),
            CallOutcome.StackOverflow => "the stack has a fixed size; use less recursion",
            CallOutcome.AnswerTooLarge => $"the limit is {AppLimits.MessageBytesMax >> 20} MiB and cannot be raised; "
                + "serve large files from a site, or in ranges",
            _ => "",
        };

        string Remedy(bool canRaise, string key, string functionSetting) => !canRaise ? "it cannot be raised"
            : isFunction ? $"raise the function's {functionSetting}" : $"raise limits.{key} in app.conf";
    }
}
