using System.Text.RegularExpressions;
using OrasProject.Oras.Registry;

namespace QuilActors.Cli.Apps;

/// <summary>An image in a registry, with Docker's defaults filled in.</summary>
/// <param name="Digest">Takes precedence over the tag.</param>
sealed partial record ImageName(string Registry, string Repository, string Tag, string? Digest)
{
    public const string DockerHub = "docker.io", DockerHubApi = "registry-1.docker.io";

    const string Official = "library/";
    const int CharsMax = 600;

    [GeneratedRegex(@"^(sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})\z")]
    private static partial Regex DigestSyntax();

    public static bool IsDigest(string text) => DigestSyntax().IsMatch(text);

    /// <summary>Docker Hub has several host names.</summary>
    public static string RegistryOf(string host)
        => host.ToLowerInvariant() is not ("index.docker.io" or DockerHubApi) and var other ? other : DockerHub;

    public static ImageName? TryParse(string text)
    {
        var parts = text.Trim().Split('@', 2);
        var digest = parts.ElementAtOrDefault(1);
        if (text.Length > CharsMax || (digest is not null && !IsDigest(digest)))
            return null;
        var (registry, path) = parts[0].Split('/', 2) is [var host, var rest] && IsHost(host)
            ? (RegistryOf(host), rest) : (DockerHub, parts[0]);
        if (registry == DockerHub && !path.Contains('/', StringComparison.Ordinal))
            path = Official + path;
        return Reference.TryParse($"{registry}/{path}", out var parsed)
            ? new(registry, parsed.Repository!, parsed.ContentReference ?? "latest", digest) : null;

        static bool IsHost(string first)
            => first == "localhost" || (first.AsSpan().ContainsAny('.', ':') && !first.StartsWith('.'));
    }

    /// <summary>The short form that people type.</summary>
    public override string ToString()
    {
        var path = Registry != DockerHub ? $"{Registry}/{Repository}"
            : Repository.StartsWith(Official, StringComparison.Ordinal) ? Repository[Official.Length..] : Repository;
        return Digest is null ? $"{path}:{Tag}" : Tag == "latest" ? $"{path}@{Digest}" : $"{path}:{Tag}@{Digest}";
    }
}
