using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>One request to IAM, with the parameters that many operations share.</summary>
sealed record IamCall(TableTransaction Tx, Input Input, string Action)
{
    /// <summary>The punctuation that names may have.</summary>
    public const string Marks = "+=,.@_-";

    /// <summary>The policy action, without <c>iam:</c>.</summary>
    public string Right { get; } = Operations.ActionOf("iam", Action);

    public bool IsRead
        => Action.StartsWith("Get", StringComparison.Ordinal) || Action.StartsWith("List", StringComparison.Ordinal);

    public RequestKeys Keys => Action.StartsWith("Attach", StringComparison.Ordinal)
        || Action.StartsWith("Detach", StringComparison.Ordinal)
            ? RequestKeys.None.With("iam:PolicyARN", Input.Required("PolicyArn")) : RequestKeys.None;

    /// <summary>The sort key at which the requested page begins.</summary>
    public string PageStart => Input.Text("Marker") is [_, .. var start] ? start : "";

    public static Refusal NoSuch(string what) => new("NoSuchEntity", $"there is no {what}");

    public static Refusal InUse(string remedy) => new("DeleteConflict", remedy);

    /// <summary>For features that do not exist here, but that tools list before they delete a user or role.</summary>
    public static JsonObject EmptyList(string name) => new() { [name] = new JsonArray(), ["IsTruncated"] = false };

    /// <summary>Null for the path <c>/</c>, as in rows.</summary>
    public string? ReadPath(string name)
    {
        if (Input.Text(name, 512) is not ({ } path and not "/"))
            return null;
        return path is ['/', .., '/'] && Input.IsName(path, 512, Marks + "/") ? path
            : throw Input.Wrong($"{name} '{path}'", $"letters, digits and {Marks} between slashes, like /staff/");
    }

    public bool MatchesPath(IamRow row)
        => (row.Path ?? "/").StartsWith(Input.Text("PathPrefix") ?? "", StringComparison.Ordinal);

    public string ReadDocument(string name)
    {
        var text = Input.Required(name, int.MaxValue).TrimStart('\uFEFF');
        return text.Length <= Policy.CharsMax ? text : throw new Refusal(Refusal.OverLimit,
            $"{name} has {text.Length} characters, and the limit is {Policy.CharsMax}; split the policy");
    }

    /// <summary>Reads and validates a policy for users, groups and roles.</summary>
    public string ReadPolicy()
    {
        var text = ReadDocument("PolicyDocument");
        Policy.Validate(Tx, text);
        return text;
    }

    /// <summary>The requested page of a short list.</summary>
    public JsonObject Page<T>(string name, IEnumerable<T> items, Func<T, string> key, Func<T, JsonNode?> view)
        => PageOfSorted(name, items.OrderBy(key, StringComparer.Ordinal), key, view);

    /// <summary>It reads only as many items as the page needs.</summary>
    public JsonObject PageOfSorted<T>(string name, IEnumerable<T> items, Func<T, string> key, Func<T, JsonNode?> view)
    {
        var (page, next) = Take(items, key);
        return new() { [name] = page.ToJson(view), ["IsTruncated"] = next is not null, ["Marker"] = next };
    }

    public (List<T> Items, string? Next) Take<T>(IEnumerable<T> sorted, Func<T, string> key)
    {
        var (start, size) = (PageStart, (int)(Input.Number("MaxItems", 1, 1_000) ?? 100));
        var items = sorted.SkipWhile(item => string.CompareOrdinal(key(item), start) < 0).Take(size + 1).ToList();
        return items.Count > size ? (items[..size], "p" + key(items[size])) : (items, null);
    }
}
