using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Objects that all tasks of a job see as files.</summary>
/// <param name="Folder">Relative to the root: empty, or with a final slash.</param>
sealed record SharedFiles(JobLocation Source, string Folder)
{
    public const byte FormatVersion = 1;

    /// <summary>Reads <c>BUCKET[/PREFIX][=/FOLDER]</c>.</summary>
    public static SharedFiles Parse(string text) => text.LastIndexOf("=/", StringComparison.Ordinal) is >= 0 and var at
        ? new(JobLocation.Parse(text[..at]), $"{text[(at + 1)..].TrimEnd('/')}/"[1..])
        : new(JobLocation.Parse(text), "with/");

    /// <summary>Joins the files into one, which is stored like the files of apps.</summary>
    /// <exception cref="Refusal">A path is bad.</exception>
    public static byte[] Pack(IReadOnlyList<TaskFile> files)
    {
        if (WasiTask.FindBadPath(files) is { } bad)
        {
            throw new Refusal(Refusal.Invalid, $"a shared file cannot be /{FailureText.Of(bad)}: the path is invalid, "
                + "is taken, or lies in /out or /tmp; rename the object, or choose another folder");
        }
        return TaskFile.Encode(TaskFile.BytesOf(files), files.Count, writer =>
        {
            writer.U8(FormatVersion);
            TaskFile.WriteAll(writer, [.. files.OrderBy(static file => file.Path, StringComparer.Ordinal)]);
        }).ToArray();
    }

    public static TaskFile[] Unpack(ReadOnlySpan<byte> packed) => Fields.Split(packed, static (ref reader) =>
    {
        reader.Version(FormatVersion);
        return TaskFile.ReadAll(ref reader, TaskLimits.SharedFilesMax);
    });

    public string PathOf(string key) => Folder + Source.NameOf(key);
}
