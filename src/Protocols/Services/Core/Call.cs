using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>A request for one operation of a service.</summary>
/// <param name="Service">The service name, as in a SigV4 credential scope.</param>
/// <param name="Action">The operation name, as in the AWS API.</param>
/// <param name="User">The user whose policies apply; <see cref="Root"/> may do everything.</param>
/// <param name="Origin">Scheme and host under which the client knows the gateway.</param>
/// <param name="Input">A JSON object.</param>
sealed record Call(string Service, string Action, string User, string Origin, byte[] Input)
{
    public const string Root = "";

    /// <summary>The service for a node's internal calls; clients cannot reach it.</summary>
    public const string Inner = "inner";

    public const int InputBytesMax = TableLimits.CallBytesMax, OriginCharsMax = 300;

    /// <summary>The serial of the user who signed it. The call is refused once that user is deleted.</summary>
    internal long? UserSerial { get; init; }

    /// <summary>Null if no client made the call.</summary>
    internal RequestContext? Context { get; init; }

    /// <summary>Running it twice does no harm, so the node's client repeats it after a transient failure. This is not
    /// sent to the leader.</summary>
    internal bool IsIdempotent { get; init; }

    public static Call Of(string service, string action, JsonObject input)
        => new(service, action, Root, "", Answer.Utf8(input));

    internal Call Idempotent(bool isIdempotent = true) => this with { IsIdempotent = isIdempotent };

    internal void Write(CanonicalWriter writer)
    {
        foreach (var name in (ReadOnlySpan<string>)[Service, Action, User, Origin])
            writer.Text(name);
        writer.Bytes(Input);
        writer.I64(UserSerial ?? -1);
        Context?.Write(writer);
    }

    internal static Call Read(ref CanonicalReader reader)
    {
        const int Most = TableLimits.CallBytesMax;
        return new(reader.Text(Most), reader.Text(Most), reader.Text(Most), reader.Text(Most),
            reader.Bytes(Most).ToArray())
        {
            UserSerial = reader.I64() is >= 0 and var serial ? serial : null,
            Context = reader.Remaining > 0 ? RequestContext.Read(ref reader) : null,
        };
    }
}

/// <summary>The response to a call: a JSON object, or an error code and message.</summary>
sealed record Answer(byte[] Output, string Code = "", string Message = "")
{
    public bool IsRefusal => Code.Length > 0;

    internal static JsonWriterOptions Compact => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Fields without a value are left out.</summary>
    public static Answer Of(JsonObject output) => new(Utf8(output.Tidy()));

    public static Answer Unavailable(string why) => new([], Refusal.Unavailable, why);

    public static byte[] Utf8(JsonNode node)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Compact))
            node.WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <exception cref="Refusal">The call was refused.</exception>
    public JsonObject Open() => IsRefusal ? throw new Refusal(Code, Message) : JsonNode.Parse(Output)!.AsObject();

    internal void Write(CanonicalWriter writer)
    {
        writer.Bytes(Output);
        writer.Text(Code);
        writer.Text(Message);
    }

    internal static Answer Read(ref CanonicalReader reader)
        => new(reader.Bytes(int.MaxValue).ToArray(), reader.Text(int.MaxValue), reader.Text(int.MaxValue));
}

/// <summary>A service error: it ends the call and rolls back its changes. Codes are those that the service's clients
/// know. The constants here are shared, and the gateway maps them to each service's own codes.</summary>
sealed class Refusal(string code, string message)
    : Exception(message.Length > CharsMax ? message[..CharsMax] + "..." : message)
{
    public const string Unavailable = "ServiceUnavailable", Denied = "AccessDenied", Failed = "InternalFailure";
    public const string Invalid = "InvalidParameterValue", Missing = "MissingParameter", NoAction = "InvalidAction";
    public const string OverLimit = "OverLimit";
    internal const string DiskFull = "InsufficientStorage", OverQuota = "QuotaExceeded";

    const int CharsMax = 600;

    public string Code => code;

    /// <summary>A finer code, for decisions within this node.</summary>
    internal string? Reason { get; init; }

    public Answer Answer => new([], code, Message);

    public static Refusal UnknownAction(string action) => new(NoAction, $"the operation '{action}' is not supported");
}

/// <summary>Helpers for building JSON responses.</summary>
static class JsonOutput
{
    public static JsonArray ToJson<T>(this IEnumerable<T> items, Func<T, JsonNode?> write)
        => new([.. items.Select(write)]);

    public static JsonObject ToJson(this IEnumerable<KeyValuePair<string, string>> pairs)
        => new(pairs.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));

    /// <summary>Null for an empty array or object, since scripts test whether some fields are present.</summary>
    public static JsonNode? UnlessEmpty(this JsonNode node)
        => node is JsonArray { Count: 0 } or JsonObject { Count: 0 } ? null : node;

    /// <summary>Removes the fields that have no value.</summary>
    public static JsonObject Tidy(this JsonObject output)
    {
        for (var at = output.Count - 1; at >= 0; at--)
        {
            if (output.GetAt(at).Value is null)
                output.RemoveAt(at);
        }
        return output;
    }
}
