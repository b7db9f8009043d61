using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary><c>members.state</c> beside a node's key: its <see cref="MemberDirectory"/>, as JSON.</summary>
static class MemberDirectoryFile
{
    public const string Name = "members.state";

    const int BytesMax = 1 << 20;

    /// <summary>The node's own directory, or else the newest in its home. A server without any has the keys that
    /// invitations have put into its roster.</summary>
    public static MemberDirectory? Find(string keyFile, string home, Bytes32 filter) => Read(keyFile, filter)
        ?? HomeKeys.Widest(home).Nodes.Select(node => Read(node.KeyFile, filter)).OfType<MemberDirectory>()
            .MaxBy(static one => one.Frame)
        ?? (ServerHome.Is(home) ? OrNull(() => MemberDirectory.OfKeys(filter, Roster.Read(home).Nodes.Values)) : null);

    public static void Write(string keyFile, MemberDirectory directory) => SettingsFile.Write(
        StateMarkerFile.Beside(keyFile, Name),
        JsonSerializer.SerializeToUtf8Bytes(directory, MemberDirectoryJson.Default.MemberDirectory));

    static MemberDirectory? Read(string keyFile, Bytes32 filter) => OrNull(()
        => new FileInfo(StateMarkerFile.Beside(keyFile, Name)) is { Exists: true, Length: <= BytesMax } file
            && JsonSerializer.Deserialize(File.ReadAllBytes(file.FullName), MemberDirectoryJson.Default.MemberDirectory)
                is { } directory && directory.Filter == filter ? directory : null);

    /// <summary>A node that follows the chain needs no directory, and writes a new one.</summary>
    static MemberDirectory? OrNull(Func<MemberDirectory?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is JsonException or SetupException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    Converters = [typeof(HexConverter)])]
[JsonSerializable(typeof(MemberDirectory))]
sealed partial class MemberDirectoryJson : JsonSerializerContext;
