namespace QuilActors.Sandbox;

/// <summary>Translates between Docker's <c>linux/amd64</c> and the <c>linux-x64</c> of <see cref="ProcessSupport"/>.
/// </summary>
sealed record ImagePlatform(string Os = "unknown", string Architecture = "", string? Variant = null)
{
    /// <summary>Linux on this machine's processor.</summary>
    public static string Native => "linux-" + MachineRuntimes.Platform.Split('-')[1];

    public string Name => $"{Os}-" + Architecture switch
    {
        "amd64" or "x86_64" or "x86-64" => "x64",
        "386" or "i386" => "x86",
        "aarch64" => "arm64",
        var same => same,
    };

    /// <returns>Null if it names no processor.</returns>
    public static string? FromDocker(string? platform) => platform?.Trim().ToLowerInvariant().Split('/') switch
    {
        [var os, var architecture, ..] => new ImagePlatform(os, architecture).Name,
        [not ("linux" or "") and var architecture] => new ImagePlatform("linux", architecture).Name,
        _ => null,
    };

    public static string ForDocker(string name)
        => name.Replace("-x64", "-amd64").Replace("-x86", "-386").Replace('-', '/');
}
