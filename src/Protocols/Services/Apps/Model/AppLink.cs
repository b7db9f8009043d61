namespace QuilActors.Protocols.Services.Apps;

/// <summary>An administrator's permission for an app to reach a part of another. Property names are a stored format.
/// </summary>
/// <param name="App">The app that is reached.</param>
/// <param name="Service">Null for where that app's URL leads.</param>
/// <param name="HasExports">Whether the service is one of the <see cref="AddOns"/>.</param>
sealed record AppLink(string App, long Serial, string? Service, IReadOnlyList<int> Ports, bool HasExports = false)
{
    /// <summary>ICANN keeps this top-level domain for private use.</summary>
    public const string Domain = ".internal";

    /// <summary>The port of a link without a service.</summary>
    public const int WebPort = 80;

    public string HostName() => $"{Service}.{App}{Domain}".TrimStart('.').ToLowerInvariant();
}

/// <summary>A link as an administrator has typed it.</summary>
/// <param name="Service">A name, or a name and a port; null for the web process, or else the only service.</param>
sealed record LinkChoice(string App, string? Service = null);
