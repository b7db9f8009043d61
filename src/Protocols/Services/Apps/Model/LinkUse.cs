namespace QuilActors.Protocols.Services.Apps;

/// <summary>A connection that a sandbox has opened to a private name.</summary>
/// <param name="App">The sandbox's own app.</param>
/// <param name="Name">That of a link, or of one of the app's own services.</param>
sealed record LinkUse(string App, long Serial, string Name, int Port)
{
    public bool IsToOwnService => !Name.EndsWith(AppLink.Domain, StringComparison.Ordinal);

    /// <summary>The inverse of <see cref="ToString"/>; null if it is malformed.</summary>
    public static LinkUse? Parse(string path) => path.Split('/') is ["", var app, var number, var name, var rest]
        && long.TryParse(number, out var serial) && Input.IsName(name, 253, "._-")
        && ServiceTargets.ParsePort(rest) is { } port ? new(app, serial, name, port) : null;

    public override string ToString() => $"/{App}/{Serial}/{Name}/{Port}";
}
