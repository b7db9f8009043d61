using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Creates the folder of one sandbox, with the files that the node generates for it.</summary>
[SupportedOSPlatform("linux")]
sealed class SandboxFolder
{
    /// <summary>Subfolders: the app's temporary files and data, and generated files by their path in the sandbox.
    /// </summary>
    public const string Temporary = "tmp", Data = LaunchPlan.Data, Generated = "generated";

    public const string HostName = "app", UserId = "1000";

    /// <summary>The folder in the sandbox that has links to the runtimes.</summary>
    public const string CommandsPath = "/run/quil/bin";

    public const string TerminalType = "xterm";

    const string TopLayer = "top";
    const int TextBytesMax = 1 << 20;

    readonly string[] _archives;
    readonly MachineRuntimes _runtimes;

    /// <param name="archives">The folders of the spec's archives.</param>
    public SandboxFolder(string root, ProcessSpec spec, string[] archives, MachineRuntimes runtimes, int? owner)
    {
        (Root, Spec, _archives, _runtimes, Tree) = (root, spec, archives, runtimes, new(root, owner));
        string[] folders = [LaunchPlan.Merged, LaunchPlan.Changes, LaunchPlan.Work, LaunchPlan.SharedMemory,
            TopLayer, Temporary, Data];
        Array.ForEach(folders, Tree.AddDirectory);
        foreach (var (path, content) in spec.Files)
            Tree.AddFile(FilesFolder + path, content);
        if (spec.Container is { } container)
        {
            User = ResolveUser(spec.Console?.Options?.User ?? container.User);
            if (!container.TrustsUserNames && !ServiceRules.IsRoot(container.User)
                && ResolveUser(container.User).Id == 0)
            {
                throw new Refusal(Refusal.Denied, $"the image makes its user '{container.User}' root, which a deploy "
                    + "token cannot; deploy this version with the scope 'all'");
            }
            AddContainerFolders(container);
            return;
        }
        AddSystemFiles();
        if (spec.IsImage)
            AddMountPoints();
        else
            AddRuntimeLinks();
    }

    public string Root { get; }

    public ProcessSpec Spec { get; }

    public TreeWriter Tree { get; }

    /// <summary>Null unless it is a container.</summary>
    public ImageUser? User { get; }

    public string[] Layers => [.. _archives.Select(archive => Path.GetRelativePath(Root, archive)), TopLayer];

    string FilesFolder => Spec.IsImage ? TopLayer : Generated;

    bool HasShell => !Spec.IsImage
        || Array.Exists(_archives, root => Path.Exists($"{root}/bin/sh") || Path.Exists($"{root}/usr/bin/sh"));

    /// <summary>A spec's command, without the shell if the image has none.</summary>
    public IReadOnlyList<string> CommandOf(ProcessSpec spec)
    {
        if (spec.Command is not ["/bin/sh", "-c", var line] || HasShell)
            return spec.Command;
        if (SimpleCommand.Split(line, Variables()) is { } words)
            return words;
        spec.OnOutput("the image has no /bin/sh, so a command can only have words, quotes and $VARIABLES");
        return spec.Command;
    }

    /// <summary>Put before a command that bubblewrap starts, this makes its terminal the controlling one, for Ctrl-C
    /// and job control. It is empty without a terminal, and for an image that lacks the program.</summary>
    public string[] SessionOf(ProcessSpec spec)
    {
        string[] roots = Spec.IsImage ? _archives : [""];
        return spec.Terminal is not null && Array.Find(["/usr/bin/setsid", "/bin/setsid"],
            path => Array.Exists(roots, root => Path.Exists(root + path))) is { } program ? [program, "-c"] : [];
    }

    /// <inheritdoc cref="ImageUser.Resolve"/>
    public ImageUser ResolveUser(string? setting) => ImageUser.Resolve(
        setting, ReadText(FollowLinks("etc/passwd")) ?? "", ReadText(FollowLinks("etc/group")) ?? "");

    /// <summary>The spec's variables and the sandbox's defaults.</summary>
    public Dictionary<string, string> Variables()
    {
        string[] path = Spec.IsImage ? [Programs.SystemPath] :
        [
            $"{Spec.MountPoint}/.venv/bin", $"{Spec.MountPoint}/node_modules/.bin", CommandsPath,
            .. _runtimes.Locations.Select(one => Path.GetDirectoryName(one.Program)!)
                .Except(Programs.Folders(Programs.SystemPath)),
            Programs.SystemPath, $"{Spec.MountPoint}/bin",
        ];
        var variables = new Dictionary<string, string>(Spec.Environment);
        variables.TryAdd("PATH", string.Join(':', path));
        if (Spec.Terminal is not null)
            variables.TryAdd("TERM", TerminalType);
        variables.TryAdd("HOME",
            User?.Home ?? FindHome() ?? (Spec.IsImage || Spec.IsReadOnly ? "/tmp" : Spec.MountPoint));
        foreach (var (name, value) in MemoryHints.Variables(Spec.Limits.MemoryBytes))
        {
            // Some images change their mode of operation with a number of workers.
            if (name != MemoryHints.Workers || Spec.Container is not { IsService: true })
                variables.TryAdd(name, value);
        }
        if (Spec.Container is { IsService: true } service)
        {
            variables.TryAdd("HOSTNAME", service.HostName);
            return variables;
        }
        variables.TryAdd("LANG", "C.UTF-8");
        // npm would otherwise ask its registry at every start, and be refused.
        variables.TryAdd("NPM_CONFIG_UPDATE_NOTIFIER", "false");
        // That feature creates a sparse file that is larger than the limit on files.
        variables.TryAdd("DOTNET_EnableWriteXorExecute", "0");
        if (!Spec.IsImage && _runtimes.Find(InstalledRuntime.Dotnet) is { } dotnet)
            variables.TryAdd("DOTNET_ROOT", Path.GetDirectoryName(dotnet.Program)!);
        return variables;
    }

    /// <param name="path">Relative to the archives.</param>
    public void AddMountPoint(string path) => Tree.AddDirectory($"{TopLayer}/{path}");

    /// <summary>For a sandbox without mounts: points the scripts of a virtual environment to its real path.</summary>
    public void RelocateScripts(string mountPoint)
    {
        var scripts = _archives.Select(archive => $"{archive}/.venv/bin").Where(Directory.Exists)
            .SelectMany(Directory.EnumerateFiles).Select(path => $".venv/bin/{Path.GetFileName(path)}");
        foreach (var script in scripts)
        {
            if (ReadText(script) is ['#', '!', ..] text)
                Tree.AddFile($"{TopLayer}/{script}", text.Replace($"{Spec.MountPoint}/.venv/", $"{mountPoint}/.venv/"));
        }
    }

    /// <summary>An image may have installed packages in its user's home, and run as another user.</summary>
    string? FindHome()
    {
        try
        {
            return Spec.HomeOf is { } user
                && ImageUser.Resolve(user, ReadText("etc/passwd") ?? "", ReadText("etc/group") ?? "").Home
                    is not "/" and var home ? home : null;
        }
        catch (Refusal)
        {
            return null;
        }
    }

    void AddSystemFiles()
    {
        var id = Spec.AllowsNesting ? "0" : UserId;
        Add("passwd", Existing("passwd") + $"app:x:{id}:{id}::{Variables()["HOME"]}:/bin/sh");
        Add("group", Existing("group") + $"app:x:{id}:");
        Add("hosts", $"127.0.0.1 localhost {HostName}");
        Add("resolv.conf", $"nameserver {OutboundNames.ResolverOf(Spec.Host)}");
        Add("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns");
        Tree.AddLink($"{FilesFolder}/etc/mtab", "/proc/mounts");

        void Add(string name, string text) => Tree.AddFile($"{FilesFolder}/etc/{name}", text + '\n');

        string Existing(string name)
            => Spec.IsImage && ReadText(FollowLinks($"etc/{name}")) is { } old ? old.TrimEnd() + '\n' : "";
    }

    /// <summary>They cover any links of these names, which bubblewrap would follow.</summary>
    void AddMountPoints()
    {
        foreach (var name in (string[])["proc", "dev", "tmp", "data"])
            AddMountPoint(name);
    }

    /// <summary>A folder of the top layer would replace the owner and mode of the image's.</summary>
    void AddContainerFolders(ContainerSpec container)
    {
        const UnixFileMode forAll = (UnixFileMode)0b1_111_111_111;
        // Bubblewrap passes through these as the image's user, whatever the node's umask.
        foreach (var path in (string[])["", $"{TopLayer}/proc", $"{TopLayer}/dev", $"{TopLayer}/sys"])
            Tree.Add(new(path, EntryKind.Directory, ArchiveEntry.Executable, default));
        string[] promised = container.IsService ? [] : ["tmp", "data"];
        foreach (var name in promised.Where(name => !_archives.Any(root => Path.Exists($"{root}/{name}"))))
            Tree.Add(new($"{TopLayer}/{name}", EntryKind.Directory, forAll, default));
    }

    void AddRuntimeLinks()
    {
        foreach (var (name, program) in SharedPaths.Commands(_runtimes))
            Tree.AddLink($"{Generated}{CommandsPath}/{name}", program);
        // A virtual environment names the interpreter of the machine that built it.
        if (_runtimes.Find(InstalledRuntime.Python) is not { } python || ReadText(".venv/pyvenv.cfg") is not { } built)
            return;
        var kept = built.Split('\n').Where(line => line.Split('=')[0].Trim() is not ("home" or "executable"));
        Tree.AddFile($"{TopLayer}/.venv/pyvenv.cfg",
            string.Join('\n', kept.Prepend($"home = {Path.GetDirectoryName(python.Program)}")));
        foreach (var name in (string[])["python", "python3", Path.GetFileName(python.Program)])
            Tree.AddLink($"{TopLayer}/.venv/bin/{name}", python.Program);
    }

    /// <summary>Resolves a path as the image would, in which a link and its target may be in different archives.
    /// </summary>
    string FollowLinks(string path)
    {
        const int linksMax = 40;
        var (reached, rest, links) = ("", path.Split('/'), 0);
        while (rest is [var name, .. var after] && links <= linksMax)
        {
            var next = Path.GetFullPath($"/{reached}/{name}").Trim('/');
            var entry = _archives.Select(Inodes.RealPath)
                .Where(root => Inodes.RealPath($"{root}/{reached}") == Path.Join(root, reached))
                .Select(root => new FileInfo($"{root}/{next}")).LastOrDefault(one => Path.Exists(one.FullName));
            (reached, rest, links) = entry?.LinkTarget is not { } target ? (next, after, links)
                : (target.StartsWith('/') ? "" : reached, target.Split('/').Concat(after).ToArray(), links + 1);
        }
        return reached;
    }

    /// <summary>A small file of the archives; null if there is none, or its path has a link.</summary>
    string? ReadText(string path)
    {
        return _archives.LastOrDefault(IsPlainIn) is { } found ? File.ReadAllText($"{found}/{path}") : null;

        bool IsPlainIn(string archive)
            => new FileInfo($"{archive}/{path}") is { Exists: true, Length: > 0 and <= TextBytesMax }
                && Inodes.RealPath($"{archive}/{path}") == $"{Inodes.RealPath(archive)}/{path}";
    }
}
