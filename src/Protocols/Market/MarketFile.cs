using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>The public description of a market. Its users trust the genesis and its recoveries, but not the nodes.
/// </summary>
/// <param name="Nodes">Addresses of nodes that follow the chain, each with a peer id.</param>
sealed record MarketFile(Genesis Genesis, IReadOnlyList<Multiaddr> Nodes)
{
    public const string Name = "market.json", Format = "quilactors-market/1";

    public const int BytesMax = 30 * 1024, NodesMax = 32;

    static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    public Bytes32 Filter => Genesis.Filter;

    public MarketTerms Terms => Genesis.Profile.Market;

    public string ToJson()
    {
        var root = new JsonObject
        {
            ["format"] = Format,
            ["nodes"] = new JsonArray([.. Nodes.Select(static node => (JsonNode?)node.ToString())]),
            ["genesis"] = JsonNode.Parse(GenesisFile.ToJson(Genesis)),
        };
        if (Genesis.Recovery is { } recovery)
            root["recovery"] = JsonNode.Parse(recovery.ToJson());
        return root.ToJsonString(Indented) + "\n";
    }

    /// <exception cref="GenesisException">The text is not a valid market file.</exception>
    public static MarketFile Parse(string text) => ParseWithOptionalNodes(text) is { Nodes.Count: > 0 } file
        ? file
        : throw new GenesisException("nodes must list at least one address");

    /// <summary>For the description that a member gives its account's own holders, which do not dial it.</summary>
    public static MarketFile ParseWithOptionalNodes(string text)
    {
        if (text.Length > BytesMax)
            throw new GenesisException($"a market file has at most {BytesMax} bytes");
        try
        {
            using var document = JsonDocument.Parse(text.TrimStart('\uFEFF'));
            return Read(document.RootElement);
        }
        // The last two are thrown for half of a surrogate pair.
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new GenesisException($"not valid JSON: {e.Message}");
        }
    }

    static MarketFile Read(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
            throw new GenesisException("the file must contain a JSON object");
        if (GenesisFile.Field(root, "format", JsonValueKind.String).GetString() is var format && format != Format)
            throw new GenesisException($"format is '{format}', but a market file has '{Format}'");
        var genesis = GenesisFile.Parse(GenesisFile.Field(root, "genesis", JsonValueKind.Object).GetRawText());
        if (root.TryGetProperty("recovery", out var recovery))
            genesis = genesis with { Recovery = Recovery.Parse(recovery.GetRawText(), genesis) };
        var nodes = GenesisFile.Field(root, "nodes", JsonValueKind.Array);
        return nodes.GetArrayLength() > NodesMax
            ? throw new GenesisException($"nodes must list at most {NodesMax} addresses")
            : new MarketFile(genesis, [.. nodes.EnumerateArray().Select(ReadNode)]);
    }

    static Multiaddr ReadNode(JsonElement item, int index)
        => item.ValueKind == JsonValueKind.String && Multiaddr.TryParse(item.GetString()!.Trim(), out var address)
            && address.Peer is not null
            ? address
            : throw new GenesisException($"nodes[{index}] must look like /dns4/n1.example/tcp/8336/p2p/ID");
}
