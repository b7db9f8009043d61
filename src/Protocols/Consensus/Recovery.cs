using System.Globalization;
using System.Text.Json;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>An operator's override for when a third or more of the members are permanently lost and finality has
/// stopped. It names the survivors and a frame. All survivors must have the same recovery.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="From">The frame in which all other members are evicted. It must not exist yet.</param>
/// <param name="MemberKeys">The keys of the survivors.</param>
sealed record Recovery(Bytes32 Filter, ulong From, IReadOnlyList<Bytes32> MemberKeys)
{
    public const string Format = "quilactors-recovery/1";

    /// <summary>The recovery before this one. A replay of the chain needs all of them.</summary>
    internal Recovery? Previous { get; init; }

    /// <summary>This recovery and the earlier ones, newest first.</summary>
    internal IEnumerable<Recovery> History
    {
        get
        {
            for (var one = this; one is not null; one = one.Previous)
                yield return one;
        }
    }

    /// <summary>A further recovery, postponed if the previous one is not due before it.</summary>
    internal static Recovery After(Recovery? previous, Bytes32 filter, ulong from, IReadOnlyList<Bytes32> keys)
        => new(filter, Math.Max(from, (previous?.From ?? 0) + 1), keys) { Previous = previous };

    public string ToJson()
    {
        using var output = new MemoryStream();
        using (var json = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("format", Format);
            json.WriteString("filter", Filter.ToString());
            WriteEntry(json);
            if (Previous is not null)
            {
                json.WriteStartArray("earlier");
                foreach (var earlier in Previous.History.Reverse())
                {
                    json.WriteStartObject();
                    earlier.WriteEntry(json);
                    json.WriteEndObject();
                }
                json.WriteEndArray();
            }
            json.WriteEndObject();
        }
        return System.Text.Encoding.UTF8.GetString(output.ToArray()) + "\n";
    }

    /// <exception cref="GenesisException">The text is not a valid recovery for this network.</exception>
    public static Recovery Parse(string text, Genesis genesis)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object || Text(root, "format") != Format)
                throw new GenesisException($"format must be '{Format}'");
            if (Text(root, "filter") != genesis.Filter.ToString())
                throw new GenesisException("it is for another network");
            Recovery? previous = null;
            if (root.TryGetProperty("earlier", out var earlier))
            {
                if (earlier.ValueKind != JsonValueKind.Array)
                    throw new GenesisException("earlier must be a list of recoveries");
                foreach (var entry in earlier.EnumerateArray())
                    previous = ReadEntry(entry, genesis.Filter, previous);
            }
            return ReadEntry(root, genesis.Filter, previous);
        }
        catch (JsonException e)
        {
            throw new GenesisException($"not valid JSON: {e.Message}");
        }
    }

    void WriteEntry(Utf8JsonWriter json)
    {
        json.WriteNumber("from", From);
        json.WriteStartArray("members");
        foreach (var key in MemberKeys)
            json.WriteStringValue(key.ToString());
        json.WriteEndArray();
    }

    static Recovery ReadEntry(JsonElement entry, Bytes32 filter, Recovery? previous)
    {
        if (entry.ValueKind != JsonValueKind.Object || !entry.TryGetProperty("from", out var from)
            || from.ValueKind != JsonValueKind.Number || !from.TryGetUInt64(out var frame) || frame == 0)
            throw new GenesisException("from must be the number of a frame");
        if (frame <= previous?.From)
            throw new GenesisException("each recovery must be for a later frame than the one before it");
        Bytes32[] keys = [.. Members(entry)];
        return keys.Length > 0 ? After(previous, filter, frame, keys)
            : throw new GenesisException("members must list the public key of at least one surviving member");
    }

    static string? Text(JsonElement root, string name)
        => root.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString() : null;

    static IEnumerable<Bytes32> Members(JsonElement root)
    {
        if (!root.TryGetProperty("members", out var items) || items.ValueKind != JsonValueKind.Array)
            yield break;
        var index = 0;
        foreach (var item in items.EnumerateArray())
        {
            if (item.ValueKind != JsonValueKind.String || !Bytes32.TryParse(item.GetString(), out var key))
            {
                throw new GenesisException(
                    $"members[{index.ToString(CultureInfo.InvariantCulture)}] must be a public key of 64 hex digits");
            }
            index++;
            yield return key;
        }
    }
}
