namespace QuilActors.Cli.Apps;

/// <summary>Where a registry's API is: at its own host, or at the mirror that the user has chosen.</summary>
/// <param name="Url">A mirror's path precedes the names of repositories.</param>
/// <param name="MayBePlain">Whether HTTP is tried if the server does not speak TLS.</param>
sealed record RegistryAddress(Uri Url, bool MayBePlain)
{
    public const string MirrorVariable = "QUIL_REGISTRY_MIRROR";

    /// <param name="mirrors">A list of <c>REGISTRY=URL</c>. A URL alone is a mirror of Docker Hub.</param>
    public static RegistryAddress Of(string registry, string? mirrors)
    {
        var chosen = registry == ImageName.DockerHub ? ImageName.DockerHubApi : registry;
        const StringSplitOptions Tidy = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        foreach (var mirror in (mirrors ?? "").Split(',', Tidy).Select(static one => one.Split('=', 2, Tidy)))
        {
            if (registry == (mirror is [var origin, _] ? ImageName.RegistryOf(origin) : ImageName.DockerHub))
                chosen = mirror.LastOrDefault("");
        }
        var hasScheme = chosen.Contains("://", StringComparison.Ordinal);
        return Uri.TryCreate(hasScheme ? chosen : $"https://{chosen}", UriKind.Absolute, out var url)
            && url is { Scheme: "https" or "http", UserInfo: "", Query: "" }
            ? new(url, MayBePlain: !hasScheme && url.IsLoopback)
            : throw new CliException(ExitCode.Usage, "Usage", $"{MirrorVariable} has no valid URL for {registry}",
                "write https://HOST or REGISTRY=https://HOST, and store a password with `docker login HOST`");
    }

    public RegistryAddress Plain() => new(new($"http://{Url.Authority}{Url.AbsolutePath}"), MayBePlain: false);

    public Uri Resolve(string repository, string resource)
    {
        var prefix = Url.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries).SkipWhile(part => part == "v2");
        return new(Url, string.Join('/', ["/v2", .. prefix, repository, resource]));
    }
}
