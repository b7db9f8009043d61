namespace QuilActors.Gateways.Http;

/// <summary>A named group of admin routes. Routing and `quil palette ls` both read this list, so they cannot
/// disagree.</summary>
interface ICommandPalette
{
    /// <summary>One word, e.g. <c>actor</c>.</summary>
    string Name { get; }

    IReadOnlyList<PaletteCommand> Commands { get; }
}

/// <summary>One admin route and the CLI commands that use it.</summary>
/// <param name="Verbs">E.g. <c>quil actor tree</c>.</param>
/// <param name="Method">GET, POST, PUT or DELETE.</param>
/// <param name="Route">Below <c>/api/v1/</c>.</param>
/// <param name="Handler">Handles the request.</param>
/// <param name="NeedsAllowWrite">Whether the handler requires <c>allow-write</c>; the handler checks it.</param>
sealed record PaletteCommand(
    string Verbs, string Method, string Route, RequestDelegate Handler, bool NeedsAllowWrite = false)
{
    public static PaletteCommand Get(string verbs, string route, RequestDelegate handler)
        => new(verbs, HttpMethods.Get, route, handler);

    /// <summary>A change that the node refuses unless it runs with <c>--allow-write</c>.</summary>
    public static PaletteCommand Change(string verbs, string method, string route, RequestDelegate handler)
        => new(verbs, method, route, handler, NeedsAllowWrite: true);

    public PaletteCommandView View(bool allowWrite)
        => new(Verbs, Method, "/api/v1/" + Route, !NeedsAllowWrite || allowWrite);
}
