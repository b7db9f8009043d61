namespace QuilActors.Storage.Migrations;

/// <summary>The index of all shards in one file. Nothing reads it: each shard's index is rebuilt from its atoms.
/// </summary>
static class SingleGraphIndex
{
    public static void Delete(DirectoryInfo folder)
        => Array.ForEach(folder.GetFiles("graphs.db*"), static file => file.Delete());
}
