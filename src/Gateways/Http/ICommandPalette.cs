namespace QuilActors.Gateways.Http;

/// <summary>The handlers of a group of admin routes, which <c>quil palette ls</c> lists under one name.</summary>
interface ICommandPalette
{
    /// <summary>One word, e.g. <c>actor</c>.</summary>
    string Name { get; }

    IReadOnlyList<AdminHandler> Handlers { get; }
}
