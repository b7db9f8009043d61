namespace QuilActors.Protocols.Services.Apps;

/// <summary>Where in its source a build runs.</summary>
/// <param name="Folder">Empty for the root.</param>
/// <param name="LeadsOutside">Whether a flag names a path outside that folder.</param>
sealed record SourceScope(string Folder, bool LeadsOutside)
{
    public static SourceScope Of(AppSource source, BuildRow build)
    {
        var parts = (source.Path ?? "").Split('/').Where(static one => one is not ("" or "."));
        return new(string.Join('/', parts.SkipLast(source.ComposeFile is null ? 0 : 1)),
            BuildFlags.Of(source, build).Exists(static one => one.Split('=', '/').Contains("..")));
    }
}
