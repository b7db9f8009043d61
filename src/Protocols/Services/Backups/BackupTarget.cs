namespace QuilActors.Protocols.Services.Backups;

/// <summary>Where scheduled backups are stored.</summary>
/// <param name="Location">An absolute path, or <c>https://HOST/BUCKET[/PREFIX]</c>.</param>
/// <param name="Region">Null to use the one that the server names.</param>
sealed record BackupTarget(
    string Location, string? AccessKeyId = null, string? SecretAccessKey = null, string? Region = null)
{
    const int CharsMax = 700;

    public bool IsBucket => IsUrl(Location);

    public static bool IsUrl(string location) => location.Contains("://", StringComparison.Ordinal);

    /// <summary>The message does not repeat the location, which may contain a password.</summary>
    public static string? FindFault(string location) => location switch
    {
        { Length: > CharsMax } => $"a backup target has at most {CharsMax} characters",
        _ when !IsUrl(location) => Path.IsPathFullyQualified(location) && !location.Any(char.IsControl) ? null
            : "a folder for backups needs an absolute path, and a bucket a URL like https://HOST/BUCKET",
        _ when location.Contains('@', StringComparison.Ordinal) => "the URL of a bucket must not contain credentials",
        _ when Uri.TryCreate(location, UriKind.Absolute, out var url)
            && url is { Scheme: "https" or "http", Query: "", Fragment: "" } && url.AbsolutePath.Trim('/') != ""
            => null,
        _ => "name a bucket as https://HOST/BUCKET[/PREFIX], such as https://s3.eu-west-1.amazonaws.com/my-backups",
    };

    /// <returns>Null if the target is well formed.</returns>
    public string? FindFault() => FindFault(Location) ?? IsBucket switch
    {
        false when (AccessKeyId ?? SecretAccessKey ?? Region) is not null => "a folder has no credentials or region",
        true when !IsWord(AccessKeyId) || SecretAccessKey is not { Length: > 0 and <= CharsMax }
            => "a bucket needs an access key id without spaces, and its secret",
        true when Region is not null && !IsWord(Region) => "a region is a name like eu-west-1",
        _ => null,
    };

    /// <summary>Leaves out the credentials.</summary>
    public override string ToString() => Location;

    static bool IsWord(string? text)
        => text is { Length: > 0 and <= CharsMax } && !text.AsSpan().ContainsAnyExceptInRange('!', '~');
}
