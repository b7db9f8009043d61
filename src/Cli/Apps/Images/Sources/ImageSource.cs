namespace QuilActors.Cli.Apps;

/// <summary>Where an image comes from.</summary>
abstract record ImageSource
{
    static readonly string[] Dockerfiles = ["Dockerfile", "Containerfile", "dockerfile"];
    static readonly string[] Indexes = ["index.json", "manifest.json"];
    static readonly string[] ArchiveEndings = [".tar", ".tgz", ".gz", ".xz", ".zst", ".oci"];

    /// <summary>As in <c>linux/arm64</c>; null for that of the members.</summary>
    public string? Platform { get; init; }

    /// <summary>Interprets the value of <c>--image</c>. A file takes precedence over a registry's name.</summary>
    /// <exception cref="CliException">It is neither.</exception>
    public static ImageSource Of(string text)
    {
        var isArchiveName = Array.Exists(ArchiveEndings, end => text.EndsWith(end, StringComparison.OrdinalIgnoreCase));
        if (File.Exists(text))
        {
            var file = new FileInfo(text);
            return !isArchiveName && file.Name.Split('.').Intersect(Dockerfiles).Any()
                ? new Build(file.DirectoryName!) { Dockerfile = file.Name } : new Archive(text);
        }
        if (File.Exists(Path.Join(text, "oci-layout")))
            return new Archive(text);
        if (Directory.Exists(text) && DockerfileIn(text) is not null)
            return new Build(Path.GetFullPath(text));
        // A project often has a folder such as nginx for the settings of that image.
        var isName = !isArchiveName && ImageName.TryParse(text) is not null;
        if (Directory.Exists(text) && (!isName || Array.Exists(Indexes, one => File.Exists(Path.Join(text, one)))))
            return new Archive(text);
        return isName ? new Registry(text)
            : throw new CliException(ExitCode.NotFound, "NoFile",
                $"there is no file {Path.GetFullPath(text, Directory.GetCurrentDirectory())}",
                "name a registry's image in lower case, as in nginx:1.27, a Dockerfile, or a file from `docker save`");
    }

    /// <returns>The file's name, or null.</returns>
    public static string? DockerfileIn(string folder)
        => Array.Find(Dockerfiles, name => File.Exists(Path.Join(folder, name)));

    public sealed record Registry(string Name) : ImageSource;

    /// <summary>An OCI layout, or the output of <c>docker save</c>.</summary>
    public sealed record Archive(string Path) : ImageSource;

    /// <param name="Context">An absolute path.</param>
    public sealed record Build(string Context) : ImageSource
    {
        /// <summary>Absolute, or relative to the context; null for the usual names.</summary>
        public string? Dockerfile { get; init; }

        /// <summary>The text of the Dockerfile, in place of a file.</summary>
        public string? Inline { get; init; }

        public string? Target { get; init; }

        public string? Network { get; init; }

        public IReadOnlyDictionary<string, string> Args { get; init; } = new Dictionary<string, string>();

        /// <summary>The values that <c>RUN --mount=type=secret</c> can ask for, by id.</summary>
        public IReadOnlyDictionary<string, string> Secrets { get; init; } = new Dictionary<string, string>();
    }
}
