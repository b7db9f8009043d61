using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>All the inputs from which a runner builds a guest's initial memory.</summary>
sealed class AppProgram
{
    public AppProgram(AppManifest manifest, IReadOnlyDictionary<string, string> secrets)
    {
        Manifest = manifest;
        Environment = manifest.Vars.ToImmutableSortedDictionary(StringComparer.Ordinal).SetItems(secrets);
        Id = new(SHA256.HashData(
            JsonSerializer.SerializeToUtf8Bytes(manifest with { Vars = Environment }, AppJson.Default.AppManifest)));
    }

    public AppManifest Manifest { get; }

    /// <summary>Variables and secrets, sorted by name.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; }

    /// <summary>A cache key. It depends on the secrets, so it is never shown.</summary>
    public Bytes32 Id { get; }
}
