using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Audit;

/// <summary>Picks what a record may say about a request. Only listed fields are copied, so a new field that holds a
/// secret is safe by default.</summary>
static class AuditNames
{
    const int FieldsMax = 64, ItemsMax = 16, ValueCharsMax = 300;

    static readonly FrozenSet<string> OfRequest = FrozenSet.Create(StringComparer.OrdinalIgnoreCase,
        "Name", "UserName", "NewUserName", "GroupName", "NewGroupName", "RoleName", "RoleArn", "RoleSessionName",
        "Role", "PolicyName", "PolicyArn", "VersionId", "AccessKeyId", "Status", "QueueName", "QueueUrl", "SourceArn",
        "KeyId", "SourceKeyId", "DestinationKeyId", "TargetKeyId", "AliasName", "GrantId", "GranteePrincipal",
        "FunctionName", "EventSourceArn", "StatementId", "Principal", "ResourceArn", "ClientId", "Topic",
        "App", "Bucket", "Address", "Machine", "Who", "To", "Units", "Scope", "Domain", "Code",
        "Owner", "Without", "Seconds", "Counts", "Zone", "SizeBytes", "BudgetUnits", "BondUnits", "BondMinUnits",
        "TargetUnits", "Coin", "Coins", "Signal", "RecoveryOnly", "NewPath", "SetAsDefault", "MaxSessionDuration",
        "Actions", "Operations", "Label", "TaskHandle", "DestinationArn", "PendingWindowInDays", "KeySpec",
        "RotationPeriodInDays", "BypassPolicyLockoutSafetyCheck", "State", "Enabled", "ScheduleExpression", "AuthType",
        "FunctionVersion", "Qualifier", "Runtime", "Handler", "MemorySize", "Timeout", "TagKeys", "Attributes");

    static readonly FrozenSet<string> OfResponse = FrozenSet.Create(StringComparer.OrdinalIgnoreCase,
        "Name", "App", "Version", "KeyId", "SourceKeyId", "AccessKeyId", "GrantId", "UUID");

    static readonly FrozenSet<string> OfHostCall = ["binding", "key", "topic"];

    /// <param name="user">As in <see cref="Call.User"/>; null if the caller is not authenticated.</param>
    public static string PrincipalOf(string? user) => user is null ? AuditRecord.Anonymous
        : user == Call.Root ? "root" : Principal.RoleOf(user) is null ? "user/" + user : user.Replace(':', '/');

    /// <summary>Empty unless it looks like an id, because clients sometimes send the secret in its place.</summary>
    public static string KeyIdOf(string? claimed)
        => claimed is ['A', 'K' or 'S', ..] && claimed.All(static c => c is >= 'A' and <= 'Z' or >= '0' and <= '9')
            ? claimed : "";

    /// <summary>The names in a JSON request, and those that its response has assigned, as <c>field=value</c>.</summary>
    /// <param name="inUrl">The names from the request's URL, which come first.</param>
    public static string In(ReadOnlySpan<byte> request, ReadOnlySpan<byte> response, string inUrl = "")
    {
        List<string> fields = inUrl.Length > 0 ? [inUrl] : [], assigned = [];
        Collect(request, OfRequest, depthMax: 1, fields);
        Collect(response, OfResponse, depthMax: 2, assigned);
        var known = string.Join(' ', fields) + " ";
        assigned.RemoveAll(field => known.Contains($"={field.Split('=', 2)[1]} ", StringComparison.Ordinal));
        return string.Join(' ', fields.Concat(assigned));
    }

    /// <summary>The same for the head of an app's call to a binding.</summary>
    public static string InHostCall(ReadOnlySpan<byte> head)
    {
        var fields = new List<string>();
        Collect(head, OfHostCall, depthMax: 1, fields);
        return string.Join(' ', fields);
    }

    static void Collect(ReadOnlySpan<byte> json, FrozenSet<string> wanted, int depthMax, List<string> fields)
    {
        var reader = new Utf8JsonReader(json);
        try
        {
            while (!json.IsEmpty && fields.Count < FieldsMax && reader.Read())
            {
                if (reader.TokenType == JsonTokenType.PropertyName && reader.CurrentDepth <= depthMax
                    && reader.GetString() is { } name && wanted.Contains(name) && reader.Read()
                    && (name.ToLowerInvariant() is "attributes" or "counts" ? NamesOf(reader) : ValueOf(reader))
                        is { } value)
                    fields.Add($"{name}={(name == "AccessKeyId" ? KeyIdOf(value) : value)}");
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // A malformed request is recorded with the names before the fault.
        }
    }

    /// <summary>The names in a map of settings, with the values that are numbers. A text may be a policy.</summary>
    static string? NamesOf(Utf8JsonReader reader) => reader.TokenType != JsonTokenType.StartObject ? null
        : string.Join(',', JsonElement.ParseValue(ref reader).EnumerateObject().Take(ItemsMax)
            .Select(static one => long.TryParse($"{one.Value}", out var number) ? $"{one.Name}:{number}" : one.Name));

    /// <summary>The plain values at the start of an array.</summary>
    static string? ItemsOf(Utf8JsonReader reader)
    {
        var items = new List<string?>();
        while (items.Count < ItemsMax && reader.Read()
            && reader.TokenType is JsonTokenType.String or JsonTokenType.Number)
            items.Add(ValueOf(reader));
        return items.Count > 0 ? string.Join(',', items) : null;
    }

    static string? ValueOf(Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.String => reader.GetString(),
        JsonTokenType.StartArray => ItemsOf(reader),
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False => Encoding.UTF8.GetString(reader.ValueSpan),
        _ => null,
    } is { } text ? text[..Math.Min(text.Length, ValueCharsMax)] : null;
}
