using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What becomes of a bind mount. Its source is never a folder of a node: it is a part of the app's volume,
/// which begins empty or with the user's files.</summary>
sealed class BindRules(ComposeFolder folder)
{
    static readonly string[] TimeZoneFiles = ["/etc/localtime", "/etc/timezone", "/etc/TZ", "/usr/share/zoneinfo"];

    static readonly string[] SystemTrees =
    [
        "/bin", "/boot", "/dev", "/etc", "/lib", "/lib64", "/proc", "/run", "/sbin", "/sys", "/usr", "/var/run",
        "/var/lib/docker", "/var/lib/containers", "/tmp/.X11-unix",
    ];

    /// <summary>An app may have a folder of its own in these.</summary>
    static readonly string[] SystemFolders = ["/", "/home", "/root", "/var", "/var/lib", "/var/log"];

    /// <summary>Files that mark the data folder of PostgreSQL, MySQL or MongoDB.</summary>
    static readonly string[] ServerData = ["PG_VERSION", "ibdata1", "WiredTiger"];

    readonly string[] _ignored = new SourceFolder(folder.Root).Read(IgnoreRules.FileName).Split('\r', '\n');

    /// <summary>Shipped files need no place in the volume unless some service can write to them.</summary>
    public static List<PlannedService> Settle(List<PlannedService> services)
    {
        var writable = services.SelectMany(static service => service.Mounts).Select(static one => one.Mount)
            .Where(static one => !one.IsReadOnly).Select(static one => one.Source).OfType<string>().ToList();
        return services.ConvertAll(service => service with { Mounts = [.. service.Mounts.Select(Settled)] });

        PlannedMount Settled(PlannedMount one) => one.Files is null || IsWritten(one.Mount.Source!) ? one
            : one with { Mount = one.Mount with { Kind = MountKind.Project, Source = null } };

        bool IsWritten(string source) => VolumeFolders.Covers(writable, source)
            || writable.Exists(inner => VolumeFolders.Covers([source], inner));
    }

    /// <inheritdoc cref="AppStack.Ignored"/>
    public string? Ignored(Diagnostics report)
    {
        // A database that an earlier deploy has uploaded must stay, even if the project no longer has it.
        var unusual = folder.Databases.Where(static name => !DatabaseFiles.HasName(name))
            .Select(static name => $"**/{string.Concat(name.Select(static one => $"\\{one}"))}");
        var text = string.Join('\n', IgnoreRules.Private.Concat(DatabaseFiles.Patterns).Concat(unusual)
            .Concat(_ignored.Where(line => line is not ("" or ['#', ..]))));
        if (text.Length <= StackRules.IgnoredCharsMax)
            return text;
        report.Warn(new(IgnoreRules.FileName, folder.Root), $"has more than {StackRules.IgnoredCharsMax} characters, "
            + "so a file that you delete stays in a writable bind; shorten it");
        return null;
    }

    /// <param name="source">As it is written.</param>
    /// <param name="mount">Has the target.</param>
    /// <returns>Null if it is ignored or refused.</returns>
    public PlannedMount? Plan(Field field, string source, ServiceMount mount)
    {
        var path = ComposeFolder.Resolve(source, field.At.Folder);
        var isOwn = ComposeFolder.IsWithin(path, folder.Root);
        var onHost = OnLinuxHost(source, path);
        if (VolumeFolders.Covers(TimeZoneFiles, onHost))
        {
            field.Note("the mount of the time zone is ignored: set the variable TZ instead");
            return null;
        }
        if (onHost is "/dev/random" or "/dev/urandom" && mount.Path is "/dev/random" or "/dev/urandom")
        {
            field.Note($"the mount of {onHost} is ignored: each service has its own");
            return null;
        }
        if (HostAccess(onHost, isOwn || folder.Allows(path), mount) is { } reason)
        {
            field.Refuse($"{source} is {reason}");
            return null;
        }
        var files = TryList(field, source, path, mount);
        if (files?.Find(ServerData) is { } marker && !mount.IsReadOnly)
        {
            field.Refuse($"{source} holds the files of a database server ({marker}), which a later deploy would copy "
                + $"over the live ones; list their folder in {IgnoreRules.FileName}, and load a dump instead");
        }
        else if (files?.Entries is [{ Length: > 0 } only] && IsUnaskedDatabase(only, folder.Relative(path), mount))
        {
            field.Refuse($"{source} is a database, which each deploy would copy over the live one; mount its folder "
                + $"instead, or add to {IgnoreRules.FileName} either {folder.Relative(path)} to keep the file of an "
                + $"earlier deploy, or !{folder.Relative(path)} to upload yours");
        }
        return new(mount with { Kind = MountKind.Bind, Source = PlaceOf(source, path, isOwn) }, source, files);
    }

    /// <summary>Windows resolves /etc to C:\etc, but the file means the folder of the machine with Docker.</summary>
    public static string OnLinuxHost(string source, string path)
        => source[0] == '/' && path is [not '/', ':', .. var rest] ? rest.Replace('\\', '/') : path;

    static string? HostAccess(string path, bool isAllowed, ServiceMount mount)
    {
        if (Path.GetFileName(path) is "docker.sock" or "podman.sock" || Path.GetFileName(mount.Path) == "docker.sock")
            return "Docker's socket, but nodes run no Docker, and a service cannot control other containers";
        var isSystem = SystemFolders.Contains(path) || VolumeFolders.Covers(SystemTrees, path)
            || (mount.IsReadOnly && VolumeFolders.Covers(["/var/log"], path));
        return !isSystem || isAllowed ? null
            : "a system path, and a service cannot mount those of a node; use a named volume, or the project's files";
    }

    /// <summary>The path in the volume. For a relative source, it is the same in every checkout.</summary>
    string PlaceOf(string source, string path, bool isOwn)
    {
        var home = ComposeFolder.Resolve("~", folder.Root);
        var place = isOwn ? $"project/{folder.Relative(path)}"
            : source[0] is not ('~' or '/') ? string.Join('/', folder.Relative(path).Split('/').Select(Named))
            : source[0] == '~' ? $"home/{Path.GetRelativePath(home, path).Replace(Path.DirectorySeparatorChar, '/')}"
            : $"host/{OnLinuxHost(source, path)}";
        return AppPaths.Normalize(place) ?? place;

        static string Named(string part) => part == ".." ? "parent" : part;
    }

    BoundFiles? TryList(Field field, string source, string path, ServiceMount mount)
    {
        try
        {
            return Ships(field, source, path, mount) ? List(field, path, mount) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CliException)
        {
            field.Refuse($"{source} cannot be uploaded: {e.Message.TrimEnd('.')}; "
                + $"list what the service does not need in {IgnoreRules.FileName}");
            return null;
        }
    }

    bool Ships(Field field, string source, string path, ServiceMount mount)
    {
        var (real, isFolder) = (ComposeFolder.Real(path), Directory.Exists(path));
        if (!Path.Exists(real))
        {
            if (Path.GetExtension(path) is not ("" or ".d") && Path.GetExtension(mount.Path) != "")
                field.Warn($"{source} does not exist, so it becomes an empty folder; if it is a file, create it first");
            return false;
        }
        if (new IgnoreRules(_ignored).Covers(folder.Relative(path), isFolder))
            return false;
        var isServerFolder = isFolder && !mount.IsReadOnly && source[0] is '/' or '~';
        if (!isServerFolder || folder.Allows(path))
            return folder.Require(path, field.At);
        field.Warn($"{source} starts empty; {folder.RemedyFor(real, "your machine's")}");
        return false;
    }

    bool IsUnaskedDatabase(TreeEntry entry, string name, ServiceMount mount) => !mount.IsReadOnly
        && DatabaseFiles.Is(entry) && new IgnoreRules(_ignored).Decide(name, isFolder: false) is null;

    BoundFiles? List(Field field, string path, ServiceMount mount)
    {
        var (rules, prefix) = (new IgnoreRules([.. IgnoreRules.Private, .. _ignored]), folder.Relative(path));
        var files = BoundFiles.List(ComposeFolder.Real(path), Omits);
        if (files.Entries.FirstOrDefault(one => one.LinkTarget is not null && files.Source.RelativeTarget(one) is null)
            is { } link)
            field.Warn($"the link {link.Info.Name} leads out of the mounted folder, so its target is not uploaded");
        if (files.FindScriptWithCrlf() is { } script)
            field.Warn($"{script} has Windows line endings (CRLF), so Linux cannot start it; save it with LF");
        return files.Entries is [{ IsFolder: true, IsShared: false }] ? null : files;

        bool Omits(TreeEntry entry)
        {
            var name = AppPaths.PrefixOf(prefix) + entry.Path;
            var omits = rules.Omits(name, entry.IsFolder);
            if (omits && entry.Info.Name == ".env")
                field.Note($"{name} is not uploaded, unless {IgnoreRules.FileName} has the line !{name}");
            if (omits || !IsUnaskedDatabase(entry, name, mount))
                return omits;
            folder.Databases.Add(entry.Info.Name);
            field.Note($"the database {name} is not uploaded, so that it replaces no live one, unless "
                + $"{IgnoreRules.FileName} has the line !{name}");
            return true;
        }
    }
}
