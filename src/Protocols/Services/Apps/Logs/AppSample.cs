using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What an app has used and served on one member in one minute. Durations are microseconds.</summary>
/// <param name="Minute">Since 1970.</param>
/// <param name="Timed">The requests that ran the app's code, whose durations add up to the latency.</param>
readonly record struct AppSample(
    long Minute, long Processor, long MemoryBytes, long Requests, long Errors, long Timed, long Latency,
    long LatencyMax)
{
    /// <returns>Null if the bytes are damaged.</returns>
    public static AppSample? Decode(byte[] bytes)
    {
        var reader = new CanonicalReader(bytes);
        var sample = new AppSample(reader.I64(), reader.I64(), reader.I64(), reader.I64(), reader.I64(), reader.I64(),
            reader.I64(), reader.I64());
        return reader.Complete ? sample : null;
    }

    public byte[] Encode()
    {
        long[] values = [Minute, Processor, MemoryBytes, Requests, Errors, Timed, Latency, LatencyMax];
        return Fields.Join(writer =>
        {
            foreach (var value in values)
                writer.I64(value);
        });
    }

    /// <param name="duration">Null if none of the app's code ran.</param>
    public AppSample WithRequest(bool isError, TimeSpan? duration) => this with
    {
        Requests = Requests + 1,
        Errors = Errors + (isError ? 1 : 0),
        Timed = Timed + (duration is null ? 0 : 1),
        Latency = Latency + Microseconds(duration),
        LatencyMax = Math.Max(LatencyMax, Microseconds(duration)),
    };

    public AppSample WithUsage(TimeSpan processor, long memoryBytes) => this with
    {
        Processor = Processor + Microseconds(processor),
        MemoryBytes = Math.Max(MemoryBytes, memoryBytes),
    };

    static long Microseconds(TimeSpan? span) => (long)span.GetValueOrDefault().TotalMicroseconds;
}
