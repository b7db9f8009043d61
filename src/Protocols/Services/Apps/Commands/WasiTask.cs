using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>One run of a WASI command, with everything that the command can observe. Equal tasks have equal results
/// on all machines. It does not contain the key of its object.</summary>
/// <param name="Engine">See <see cref="ITaskRunner.Engine"/>.</param>
/// <param name="Module">The SHA-256 of the module.</param>
/// <param name="Arguments">The first is the program's name.</param>
/// <param name="Input">Standard input, and the file <c>/in/object</c>.</param>
/// <param name="Shared">Further files. No task sees the changes of another.</param>
sealed record WasiTask(
    Bytes32 Engine, Bytes32 Module, IReadOnlyList<string> Arguments, long Fuel, long MemoryBytes,
    ReadOnlyMemory<byte> Input, IReadOnlyList<TaskFile> Shared) : ICanonical<WasiTask>
{
    public const string InputPath = "in/object", OutputFolder = "out", TemporaryFolder = "tmp";

    /// <summary>The start of every task's clock, and the time of all files: 2020-01-01, in milliseconds since 1970.
    /// </summary>
    public const long StartedAt = 1_577_836_800_000;

    public long InputBytes => Input.Length + TaskFile.BytesOf(Shared);

    /// <summary>Finds a path of shared files that is bad, or collides with what every task has.</summary>
    public static string? FindBadPath(IReadOnlyList<TaskFile> shared) => TaskFile.FindBadPath(
        [new(InputPath, default), new(OutputFolder, default), new(TemporaryFolder, default), .. shared]);

    /// <summary>Fails the reader if the task exceeds <see cref="TaskLimits"/>.</summary>
    public static WasiTask Read(ref CanonicalReader reader)
    {
        var task = new WasiTask(reader.B32(), reader.B32(),
            reader.List(TaskLimits.ArgumentBytesMax, 4, static (ref item) => item.Text(TaskLimits.ArgumentBytesMax)),
            reader.I64(), reader.I64(), reader.Bytes(TaskLimits.DataBytesMax).ToArray(),
            TaskFile.ReadAll(ref reader, TaskLimits.SharedFilesMax));
        if (task.InputBytes > TaskLimits.DataBytesMax || FindBadPath(task.Shared) is not null
            || TaskLimits.ProblemOf(task.Arguments, task.Fuel, task.MemoryBytes) is not null)
            reader.Fail();
        return task;
    }

    /// <summary>Identifies the task, and seeds its random numbers.</summary>
    public Bytes32 ComputeId() => JoinedHash.Of("quil.task/1"u8, Fields.Join(writer =>
    {
        WriteSettings(writer);
        TaskFile.WriteHashes(writer, [new(InputPath, Input), .. Shared]);
    }));

    public ReadOnlyMemory<byte> Encode() => TaskFile.Encode(InputBytes, Shared.Count, Write);

    public void Write(CanonicalWriter writer)
    {
        WriteSettings(writer);
        writer.Bytes(Input.Span);
        TaskFile.WriteAll(writer, Shared);
    }

    void WriteSettings(CanonicalWriter writer)
    {
        writer.B32(Engine);
        writer.B32(Module);
        writer.Count(Arguments.Count);
        foreach (var argument in Arguments)
            writer.Text(argument);
        writer.I64(Fuel);
        writer.I64(MemoryBytes);
    }
}
