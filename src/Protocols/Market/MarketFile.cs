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

    /// <summary>Null until the market has opened consensus. The file expires with it.</summary>
    public TrustedCheckpoint? Checkpoint { get; init; }

    public Bytes32 Filter => Genesis.Filter;

    public MarketTerms Terms => Genesis.Profile.Market;

    /// <summary>Whether it describes the same chain as an earlier file, without dropping its recovery.</summary>
    public bool Continues(MarketFile earlier) => Genesis.FirstSelector() == earlier.Genesis.FirstSelector()
        && (Genesis.Recovery is not null || earlier.Genesis.Recovery is null);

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
        if (Checkpoint is { } checkpoint)
        {
            root["checkpoint"] = new JsonObject
            {
                ["frame"] = checkpoint.At.Number,
                ["selector"] = checkpoint.At.Selector.ToString(),
                ["time"] = new DateTime(checkpoint.Time.Ticks, DateTimeKind.Utc),
                ["seats"] = new JsonArray([.. checkpoint.Keys.Select(static key => (JsonNode?)key.ToString())]),
            };
        }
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
        if (string.IsNullOrWhiteSpace(text))
            throw new GenesisException("the file is empty, as after a `quil market file` that has failed");
        try
        {
            using var document = JsonDocument.Parse(text);
            return Read(document.RootElement);
        }
        // The last two are thrown for half of a surrogate pair.
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new GenesisException(text.AsSpan().TrimStart().StartsWith('<')
                ? "not valid JSON, but a web page" : $"not valid JSON: {e.Message}");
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
            : new MarketFile(genesis, [.. nodes.EnumerateArray().Select(ReadNode)])
            { Checkpoint = root.TryGetProperty("checkpoint", out _) ? ReadCheckpoint(root, genesis.Filter) : null };
    }

    static TrustedCheckpoint ReadCheckpoint(JsonElement root, Bytes32 filter)
    {
        var item = GenesisFile.Field(root, "checkpoint", JsonValueKind.Object);
        var seats = GenesisFile.Field(item, "seats", JsonValueKind.Array);
        if (!GenesisFile.Field(item, "frame", JsonValueKind.Number).TryGetUInt64(out var frame)
            || !GenesisFile.Field(item, "time", JsonValueKind.String).TryGetDateTimeOffset(out var time)
            || seats.GetArrayLength() is 0 or > ValidatorTerms.SeatsMax)
            throw new GenesisException($"checkpoint needs a frame, a time and 1 to {ValidatorTerms.SeatsMax} seats");
        return new TrustedCheckpoint(filter, new(frame, Hex(GenesisFile.Field(item, "selector", JsonValueKind.String))),
            new Instant(time.UtcTicks), [.. seats.EnumerateArray().Select(Hex)]);

        static Bytes32 Hex(JsonElement text) => Bytes32.TryParse(text.ToString(), out var value) ? value
            : throw new GenesisException("the checkpoint's selector and seats must have 64 hex digits each");
    }

    static Multiaddr ReadNode(JsonElement item, int index)
        => item.ValueKind == JsonValueKind.String && Multiaddr.TryParse(item.GetString()!.Trim(), out var address)
            && address.Peer is not null
            ? address
            : throw new GenesisException($"nodes[{index}] must look like /dns4/n1.example/tcp/8336/p2p/ID");
}
