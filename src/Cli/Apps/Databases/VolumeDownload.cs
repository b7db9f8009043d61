using System.IO.Pipelines;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Cli.Apps;

/// <summary>Saves the export of a volume, and reads its headers on the way. The response has begun before the node
/// knows of a lost file, so only the archive can tell.</summary>
static class VolumeDownload
{
    const int BufferBytes = 128 << 10;

    /// <param name="folder">The root of the archive, as the app sees it; null for the whole volume.</param>
    /// <returns>The paths of the lost files, as the app sees them.</returns>
    public static async Task<List<string>> SaveAsync(Func<Stream, Task> download, Stream file, string? folder)
    {
        var pipe = new Pipe(new(pauseWriterThreshold: 8 * BufferBytes, minimumSegmentSize: BufferBytes));
        var reading = Task.Run(() => Copy(pipe.Reader.AsStream(), file, (folder ?? "").TrimEnd('/')));
        await Task.WhenAny(reading, SendAsync()).Unwrap();
        return await reading;

        async Task SendAsync()
        {
            try
            {
                await download(pipe.Writer.AsStream(leaveOpen: true));
                await pipe.Writer.CompleteAsync();
            }
            catch (Exception fault)
            {
                await pipe.Writer.CompleteAsync(fault is IOException ? CutOff() : fault);
            }
        }
    }

    static CliException CutOff() => new(ExitCode.Failed, "ExportCutOff",
        "the export ended early, so no file was written", "see `quil status` and the node's log, and try again");

    static List<string> Copy(Stream tar, Stream file, string folder)
    {
        var (lost, buffer) = (new List<string>(), new byte[BufferBytes]);
        using var copying = new ObservedStream(tar, part => file.Write(part.IsEmpty ? throw CutOff() : part));
        while (TarHeaders.Read(copying) is { } member)
        {
            if (member.Comment?.StartsWith(VolumeExport.LostComment, StringComparison.Ordinal) == true)
                lost.Add($"{folder}/{ByteNames.ToText(member.Comment[VolumeExport.LostComment.Length..])}");
            var size = member.Attributes.Size;
            for (var left = size + TarHeaders.PaddingOf(size).Length; left > 0; left -= BufferBytes)
                copying.ReadExactly(buffer, 0, (int)Math.Min(left, BufferBytes));
        }
        tar.CopyTo(file);
        return lost;
    }
}
