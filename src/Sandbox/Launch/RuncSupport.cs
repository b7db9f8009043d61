namespace QuilActors.Sandbox;

/// <summary>The programs with which a machine starts containers as Docker does.</summary>
/// <param name="Init">A static tini, which runs in any image.</param>
sealed record RuncSupport(string? Program, string? Init)
{
    public const string Remedy = "install runc 1.1 or later and tini, as with `apt install runc tini`";

    public const string Loss = "containers start with bubblewrap, without set-user-id programs, masked paths, "
        + "a writable /dev, or --tty and --user for `quil app run`";

    /// <summary>Why they cannot be used; null if they can.</summary>
    public string? Problem { get; init; }
        = Program is null ? "runc is not installed" : Init is null ? "tini-static is not installed" : null;

    public static RuncSupport Find(SandboxSettings settings)
    {
        return new(settings.LooksForRunc ? Locate("runc") : null, Locate("tini-static") ?? Locate("docker-init"));

        string? Locate(string name)
            => Programs.Find(name, $"{settings.SearchPath}:{Programs.SystemPath}").FirstOrDefault();
    }
}
