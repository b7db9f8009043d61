using System.Formats.Tar;
using System.IO.Compression;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The tar files of <c>quil app volume</c> on this machine.</summary>
static class VolumeArchive
{
    /// <returns>Null unless the file's name asks for compression.</returns>
    public static Stream? CompressorFor(string path, Stream file)
        => Path.GetExtension(path).ToLowerInvariant() is ".gz" or ".tgz"
            ? new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true) : null;

    /// <summary>Decides where an archive belongs, so that its files do not land where the app cannot see them.
    /// </summary>
    /// <param name="given">The user's choice, if any.</param>
    /// <param name="kept">The folders that the app keeps.</param>
    public static string RootOf(Stream tar, string? given, IReadOnlyList<string> kept)
    {
        var folders = kept.Count == 0 ? "no folder" : string.Join(", ", kept);
        if (given is not null)
        {
            return kept.Count == 0 || IsVisible(given) ? given : throw new CliException(
                ExitCode.Usage, "Usage", $"{given} is not in the volume", $"the app keeps {folders}");
        }
        // An export has only names such as data/notes.txt, and a folder that was packed from within has none of them.
        var names = tar.CanSeek ? KindsOfNames(tar, KindOf) : [];
        return (names.Contains(NameKind.Node), names.Contains(NameKind.Kept), names.Contains(NameKind.Other)) switch
        {
            // A stack's export also has the node's own files, and the folders that are no longer mounted.
            (true, true, _) or (_, true, false) => "/",
            (false, false, true) when kept is [var only] => only,
            _ => throw new CliException(ExitCode.Usage, "Usage",
                $"it is not clear where the archive's files belong, as the app keeps {folders}",
                "name the folder that it replaces with --path, or give --path / for an export"),
        };

        NameKind KindOf(string name) => VolumeFolders.Covers([$"/{ServiceRules.NodeFolder}"], Absolute(name))
            ? NameKind.Node : IsVisible(name) ? NameKind.Kept : NameKind.Other;

        bool IsVisible(string name) => VolumeFolders.Covers(kept, Absolute(name))
            || kept.Any(folder => VolumeFolders.Covers([Absolute(name)], folder));
    }

    /// <returns>Empty for the root.</returns>
    static string Absolute(string name)
        => string.Concat(name.Split('/').Where(static part => part is not ("" or ".")).Select(part => $"/{part}"));

    static HashSet<NameKind> KindsOfNames(Stream tar, Func<string, NameKind> kindOf)
    {
        var isCompressed = (tar.ReadByte(), tar.ReadByte()) == (0x1f, 0x8b);
        tar.Position = 0;
        try
        {
            using var unpacked = isCompressed ? new GZipStream(tar, CompressionMode.Decompress, leaveOpen: true) : null;
            using var reader = new TarReader(unpacked ?? tar, leaveOpen: true);
            var found = new HashSet<NameKind>();
            while (reader.GetNextEntry() is { } entry)
            {
                if (entry is not PaxGlobalExtendedAttributesTarEntry && Absolute(entry.Name).Length > 0)
                    found.Add(kindOf(entry.Name));
            }
            return found;
        }
        catch (Exception fault) when (fault is InvalidDataException or EndOfStreamException or FormatException
            or NotSupportedException or OverflowException)
        {
            throw new CliException(ExitCode.Failed, "BadArchive", $"the tar file cannot be read: {fault.Message}",
                "make one with `tar -C FOLDER -czf data.tgz .`");
        }
        finally
        {
            tar.Position = 0;
        }
    }

    enum NameKind { Kept, Node, Other }
}
