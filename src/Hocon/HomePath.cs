namespace QuilActors.Hocon;

/// <summary>Expands the user's home folder in paths that did not pass through a shell.</summary>
static class HomePath
{
    static readonly string[] _names = ["~", "$HOME", "${HOME}"];

    /// <summary>Expands a leading <c>~</c>, <c>$HOME</c> or <c>${HOME}</c>, unless the literal path exists under
    /// <paramref name="folder"/>.</summary>
    public static string Expand(string path, string folder)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (Array.Find(_names, name => path == name || path.StartsWith(name + '/', StringComparison.Ordinal))
                is not { } home || Path.Exists(Path.Combine(folder, path)))
            return path;
        return Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + path[home.Length..];
    }
}
