namespace QuilActors.Cli.Apps;

/// <summary>The files that a build adds to an app to start and configure its server.</summary>
static class ServerFiles
{
    /// <summary>It is hidden, so that no server publishes it.</summary>
    public const string Folder = ".quil-server";

    public static void Add(SourceFolder copy, string name, string text) => copy.Replace($"{Folder}/{name}", text);
}
