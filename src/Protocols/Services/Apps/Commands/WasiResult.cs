using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>How a task ended. Users see these names, and the numbers are hashed.</summary>
enum WasiOutcome : byte
{
    Ok,

    /// <summary>The exit code is not 0.</summary>
    ExitError,
    Trap,
    OutOfFuel,
    OutOfMemory,
    OutputTooLarge,

    /// <summary>Something in <c>/out</c> cannot become an object.</summary>
    BadOutput,
    StackOverflow,
    TimedOut,
    RunnerLost,
}

/// <summary>What a <see cref="WasiTask"/> has produced.</summary>
/// <param name="Fuel">The fuel used.</param>
/// <param name="Files">Those of <c>/out</c>, and <see cref="StandardOutput"/>. A failed task has none.</param>
sealed record WasiResult(WasiOutcome Outcome, int ExitCode, long Fuel, IReadOnlyList<TaskFile> Files)
    : ICanonical<WasiResult>
{
    /// <summary>The file with standard output. It is omitted if it is empty and there are other files.</summary>
    public const string StandardOutput = "stdout";

    // Decoding replaces an invalid byte with a character of three.
    const int TextBytesMax = 3 * TaskLimits.LogBytesMax;

    /// <summary>The cause of a failure. It is not hashed.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The end of the error output. It is not hashed.</summary>
    public string Log { get; init; } = "";

    /// <summary>After a failure, the end of standard output. It is neither hashed nor sent by workers.</summary>
    public string Printed { get; init; } = "";

    /// <summary>False if the outcome depends on the machine, so that another one may succeed.</summary>
    public bool IsDeterministic
        => Outcome is not (WasiOutcome.StackOverflow or WasiOutcome.TimedOut or WasiOutcome.RunnerLost);

    public long OutputBytes => TaskFile.BytesOf(Files);

    public static WasiResult Failure(WasiOutcome outcome, string detail) => new(outcome, 0, 0, []) { Detail = detail };

    /// <summary>Fails the reader if a path could leave its folder, or the output exceeds <see cref="TaskLimits"/>.
    /// </summary>
    public static WasiResult Read(ref CanonicalReader reader)
    {
        var (detail, log) = (reader.Text(TextBytesMax), reader.Text(TextBytesMax));
        var result = new WasiResult((WasiOutcome)reader.U8(), (int)reader.U32(), reader.I64(),
            TaskFile.ReadAll(ref reader, TaskLimits.OutputFilesMax));
        if (!Enum.IsDefined(result.Outcome) || result.Fuel < 0 || result.OutputBytes > TaskLimits.DataBytesMax)
            reader.Fail();
        return result with { Detail = detail, Log = log };
    }

    /// <summary>Equal for all runs of a task that end with a deterministic outcome.</summary>
    public Bytes32 ComputeHash() => JoinedHash.Of("quil.task-result/1"u8, Fields.Join(writer =>
    {
        WriteStatus(writer);
        TaskFile.WriteHashes(writer, Files);
    }));

    /// <summary>The ends of both streams, for the user.</summary>
    public string Transcript(int runesEach = int.MaxValue)
    {
        return Printed is "" ? EndOf(Log)
            : $"{EndOf(Log)}{(Log is "" or [.., '\n'] ? "" : "\n")}--- standard output ---\n{EndOf(Printed)}";

        string EndOf(string text) => string.Concat(text.EnumerateRunes().TakeLast(runesEach));
    }

    /// <summary>The form in which a runner answers its node.</summary>
    public ReadOnlyMemory<byte> Encode() => TaskFile.Encode(OutputBytes + Log.Length, Files.Count, writer =>
    {
        Write(writer);
        writer.Text(Printed);
    });

    /// <returns>Null unless the bytes are those of <see cref="Encode"/>.</returns>
    public static WasiResult? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var result = Read(ref reader) with { Printed = reader.Text(TextBytesMax) };
        return reader.Complete ? result : null;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Text(Detail);
        writer.Text(Log);
        WriteStatus(writer);
        TaskFile.WriteAll(writer, Files);
    }

    void WriteStatus(CanonicalWriter writer)
    {
        writer.U8((byte)Outcome);
        writer.U32((uint)ExitCode);
        writer.I64(Fuel);
    }
}
