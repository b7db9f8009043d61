using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>The public keys of a home's nodes. It identifies a node whose folder is lost.</summary>
/// <param name="Nodes">The current key of each node, by name.</param>
/// <param name="Replaced">Former keys, oldest first.</param>
sealed record Roster(SortedDictionary<string, Bytes32> Nodes, List<ReplacedKey> Replaced)
{
    public const string FileName = "roster.json";

    /// <summary>Empty for a home that has none yet.</summary>
    /// <exception cref="SetupException">The file is damaged.</exception>
    public static Roster Read(string home)
    {
        var path = Path.Combine(home, FileName);
        try
        {
            return !File.Exists(path) ? new([], [])
                : JsonSerializer.Deserialize(File.ReadAllBytes(path), RosterJson.Default.Roster)
                    ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new SetupException($"{path} is damaged",
                "copy it from a backup, or delete it: `quil up` and `quil init` rebuild it from the node keys");
        }
    }

    public void Set(string name, Bytes32 key)
    {
        if (Nodes.TryGetValue(name, out var former) && former != key)
            Replaced.Add(new ReplacedKey(name, former));
        Replaced.RemoveAll(one => one.Key == key);
        Nodes[name] = key;
    }

    /// <summary>Adds the nodes whose key file can be read. A node reports an unusable key itself when it starts.
    /// </summary>
    public Roster WithKeysOf(DevnetLayout layout)
    {
        foreach (var node in layout.Nodes.Where(static node => File.Exists(node.KeyFile)))
        {
            try
            {
                Set(node.Name, NodeKeys.Read(node.Name, node.KeyFile).PublicKey);
            }
            catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
            {
                // The recorded key stays.
            }
        }
        return this;
    }

    public bool Knows(Bytes32 key) => Nodes.ContainsValue(key) || Replaced.Exists(one => one.Key == key);

    public void Write(string home) => SettingsFile.WriteIfRoom(
        Path.Combine(home, FileName), JsonSerializer.SerializeToUtf8Bytes(this, RosterJson.Default.Roster));
}

sealed record ReplacedKey(string Name, Bytes32 Key);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    Converters = [typeof(HexConverter)])]
[JsonSerializable(typeof(Roster))]
sealed partial class RosterJson : JsonSerializerContext;
