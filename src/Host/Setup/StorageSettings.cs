namespace QuilActors.Host.Setup;

/// <summary>A file beside <c>node.conf</c> that says where a restore put the node's data and journal. It is separate
/// because <c>quil up</c> and <c>quil init</c> rewrite <c>node.conf</c>.</summary>
static class StorageSettings
{
    public const string FileName = "storage.conf";

    /// <summary>The last line of a <c>node.conf</c> in that folder; empty if the folder has no such file.</summary>
    public static string IncludeIn(string folder)
        => File.Exists(Path.Combine(folder, FileName)) ? $"include \"{FileName}\"\n" : "";
}
