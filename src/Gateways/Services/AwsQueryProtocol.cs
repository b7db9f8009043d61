using System.Text;
using System.Text.Json.Nodes;
using System.Xml;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Services;

/// <summary>The AWS query protocol: converts forms to the services' JSON, and responses to XML. SQS numbers the items
/// of a list or map under the singular of its name. IAM and STS number them under <c>member</c>.</summary>
static class AwsQueryProtocol
{
    public const int ItemsMax = 1_024;

    const int DepthMax = 8;

    /// <summary>An empty list comes as its bare name. Only a description can be set to an empty text.</summary>
    public static JsonObject Read(IReadOnlyDictionary<string, string> items)
        => Fields(items.Where(item => !IsEnvelope(item.Key))
            .Select(item => new Item(item.Key.Split('.', DepthMax), item.Value))
            .Where(item => item is not { Path: [not "Description"], Value: "" }));

    public static byte[] Answer(string service, string action, JsonNode output, string requestId)
        => Document(service, action, new()
        {
            [action + "Result"] = output,
            ["ResponseMetadata"] = new JsonObject { ["RequestId"] = requestId },
        });

    public static byte[] Error(string service, string side, string code, string message, string requestId)
        => Document(service, "Error", new()
        {
            ["Error"] = new JsonObject { ["Type"] = side, ["Code"] = code, ["Message"] = message },
            ["RequestId"] = requestId,
        });

    static bool IsEnvelope(string name) => name is "Action" or "Version" or "Timestamp" or "Expires" or "AWSAccessKeyId"
        || name.StartsWith("X-Amz-", StringComparison.OrdinalIgnoreCase);

    static IEnumerable<IGrouping<string, Item>> Below(IEnumerable<Item> items) => items.GroupBy(
        item => item.Path.FirstOrDefault() ?? throw Input.Wrong("an item of the form", "a value or have parts"),
        item => item with { Path = item.Path[1..] });

    static JsonNode ValueOf(IEnumerable<Item> items) => items.ToList() switch
    {
        [{ Path: [] } only] => JsonValue.Create(only.Value),
        var all when all.TrueForAll(item => item.Path is ["member", _, ..])
            => new JsonArray([.. InOrder(Below(all).Single())]),
        var all => Fields(all),
    };

    static IEnumerable<JsonNode> InOrder(IEnumerable<Item> numbered)
        => Below(numbered).OrderBy(one => one.Key.PadLeft(9), StringComparer.Ordinal).Select(ValueOf);

    static JsonObject Fields(IEnumerable<Item> items)
    {
        JsonObject fields = [];
        foreach (var field in Below(items))
        {
            var isMap = field.Key is "Attribute" or "Tag" or "MessageAttribute" or "MessageSystemAttribute";
            var isBatch = field.Key.EndsWith("BatchRequestEntry", StringComparison.Ordinal);
            if (!isMap && !isBatch && field.Key is not ("TagKey" or "AWSAccountId" or "ActionName")
                && !field.Key.EndsWith("AttributeName", StringComparison.Ordinal))
            {
                fields[field.Key] = ValueOf(field);
                continue;
            }
            // A single one may come without its number.
            var numbered = field.Select(item
                => item.Path is [[>= '0' and <= '9', ..], ..] ? item : item with { Path = ["1", .. item.Path] });
            var members = InOrder(numbered);
            fields[isBatch ? "Entries" : field.Key == "ActionName" ? "Actions" : field.Key + "s"]
                = isMap ? Map(field.Key, members) : new JsonArray([.. members]);
        }
        return fields;
    }

    static JsonObject Map(string name, IEnumerable<JsonNode> members)
    {
        JsonObject map = [];
        foreach (var member in members)
        {
            if (member is not JsonObject pair || (pair["Name"] ?? pair["Key"]) is not JsonValue key)
                throw Input.Wrong($"each {name}", "a name with a value");
            map[key.ToString()] = pair["Value"]?.DeepClone() ?? "";
        }
        return map;
    }

    static byte[] Document(string service, string action, JsonObject content)
    {
        using var bytes = new MemoryStream();
        // A carriage return that is written as it is would be read as a line feed, and fail the body's MD5.
        using var xml = XmlWriter.Create(
            bytes, new() { Encoding = new UTF8Encoding(false), NewLineHandling = NewLineHandling.Entitize });
        xml.WriteStartElement(action + "Response", service switch
        {
            "sqs" => "http://queue.amazonaws.com/doc/2012-11-05/",
            "iam" => "https://iam.amazonaws.com/doc/2010-05-08/",
            _ => "https://sts.amazonaws.com/doc/2011-06-15/",
        });
        Inside(content);
        xml.WriteEndElement();
        xml.Flush();
        return bytes.ToArray();

        void Inside(JsonNode? node)
        {
            if (node is JsonValue)
                xml.WriteString(Legal(node.ToString()));
            foreach (var (name, child) in Children(node))
            {
                xml.WriteStartElement(name);
                Inside(child);
                xml.WriteEndElement();
            }
        }

        IEnumerable<(string, JsonNode?)> Children(JsonNode? node) => node switch
        {
            JsonArray items => items.Select(item => ("member", item)),
            JsonObject fields => fields.Where(field => service == "sqs" || field.Value is not null).SelectMany(
                field => service == "sqs" ? Flat(action, field.Key, field.Value) : [(field.Key, field.Value)]),
            _ => [],
        };
    }

    static IEnumerable<(string, JsonNode?)> Flat(string action, string name, JsonNode? value) => value switch
    {
        JsonArray items => items.Select(item => (name switch
        {
            "Successful" or "Results" => action + "ResultEntry",
            "Failed" => "BatchResultErrorEntry",
            "queueUrls" => "QueueUrl",
            _ => name[..^1],
        }, item)),
        JsonObject map when name is "Attributes" or "MessageAttributes" or "Tags" => map.Select(pair => (name[..^1],
            (JsonNode?)new JsonObject
            { [name == "Tags" ? "Key" : "Name"] = pair.Key, ["Value"] = pair.Value?.DeepClone() })),
        _ => [(name, value)],
    };

    /// <summary>A refusal may quote what XML cannot hold.</summary>
    static string Legal(string text) => text.All(XmlConvert.IsXmlChar) ? text : string.Concat(text.EnumerateRunes()
        .Select(rune => !rune.IsBmp || XmlConvert.IsXmlChar((char)rune.Value) ? rune : Rune.ReplacementChar));

    sealed record Item(string[] Path, string Value);
}
