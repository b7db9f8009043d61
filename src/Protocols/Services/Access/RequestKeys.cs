namespace QuilActors.Protocols.Services.Access;

/// <summary>The condition keys that a service adds to those of the <see cref="Requester"/>.</summary>
/// <param name="find">See <see cref="Find"/>.</param>
sealed class RequestKeys(Func<string, string[]?> find)
{
    /// <summary>Stands for a value that cannot be determined, and is compared by reference. An Allow that depends on
    /// it does not apply, and a Deny does.</summary>
    public static readonly string[] Unknown = [""];

    public static RequestKeys None { get; } = new(static _ => null);

    /// <summary>For a decision that must hold for every request of a principal.</summary>
    public static RequestKeys Any { get; } = new(static key => ConditionKeys.IsOfPrincipal(key) ? null : Unknown);

    public static string[] One(string? value) => value is null ? [] : [value];

    public static string[] One(bool value) => [value ? "true" : "false"];

    /// <summary>The values of the tag that a key like <c>aws:resourcetag/NAME</c> names, ignoring case.</summary>
    public static string[] OfTag(IEnumerable<KeyValuePair<string, string>> tags, string key)
    {
        var name = key[ConditionKeys.StemOf(key).Length..];
        return [.. tags.Where(tag => tag.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(t => t.Value)];
    }

    /// <param name="key">As <see cref="ConditionKeys.Normalize"/> returns it.</param>
    /// <returns>Empty if the request has no such value; null if the key is not one of these.</returns>
    public string[]? Find(string key) => find(key);

    public RequestKeys With(string name, string? value)
        => new(key => key.Equals(name, StringComparison.OrdinalIgnoreCase) ? One(value) : find(key));

    /// <summary>Falls back to other keys.</summary>
    public RequestKeys Or(RequestKeys? others) => others is null ? this : new(key => find(key) ?? others.Find(key));
}
