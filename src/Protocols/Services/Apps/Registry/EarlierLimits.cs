namespace QuilActors.Protocols.Services.Apps;

/// <summary>The limits of 0.5.0, which apply while that release may have to run an app.</summary>
static class EarlierLimits
{
    const int ServicesMax = 32, ArchivesMax = 8;

    /// <returns>What that release would refuse or drop; null if there is nothing.</returns>
    public static string? ExceededBy(AppManifest manifest) => manifest.Process is not { } process ? null
        : manifest.Limits.VersionsBytes is not null ? "limits.versions"
        : manifest.Limits.DiskBytes is not null ? "limits.disk"
        : process.Stack?.Services.Count > ServicesMax ? $"a stack of more than {ServicesMax} services"
        : IsLarge(process.Archives) || process.Stack?.Services.Any(one => IsLarge(one.Archives)) == true
            ? $"an image of more than {ArchivesMax} archives or {IProcessSandbox.BytesMax >> 30} GiB"
        : ManifestRules.SizeOf(manifest) > ManifestRules.BytesMax
            ? $"a stack with more than {ManifestRules.BytesMax >> 10} KiB of settings" : null;

    static bool IsLarge(IReadOnlyList<AppFile> archives)
        => archives.Count > ArchivesMax || archives.Sum(one => one.Size) > IProcessSandbox.BytesMax;
}
