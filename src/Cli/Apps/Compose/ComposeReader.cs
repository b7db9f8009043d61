using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds and reads a Compose project. It needs neither a node nor a registry.</summary>
/// <param name="shell">The user's environment.</param>
sealed class ComposeReader(DeployFlags deploy, ComposeFlags flags, Variables shell)
{
    static readonly string[] FileNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

    static readonly string[] OverrideNames =
    [
        "compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml",
    ];

    readonly Diagnostics _report = new() { Advice = deploy.Advice };
    readonly SortedSet<string> _fromShell = new(StringComparer.Ordinal), _unset = new(StringComparer.Ordinal);
    readonly HashSet<string> _valued = [];

    /// <summary>Null unless a member builds it.</summary>
    string? Seed => shell(GeneratedVariables.Seed);

    StoredValues Stored => field ??= new(deploy.Stored, _report);

    /// <summary>The Compose file of a folder; null if it has none.</summary>
    public static string? FindIn(string folder) => Existing(folder, FileNames);

    /// <param name="home">The project's folder, as an absolute path. It must have a Compose file, unless the flags
    /// name one.</param>
    /// <exception cref="CliException">With every refusal.</exception>
    public ComposeProject Read(string home)
    {
        var folder = FolderAt(home);
        var (loader, files, tree, variables) = Load(folder, home, marks: null);
        var root = new Field(tree, "", tree.At, _report);
        var active = ActiveServices(root["services"], variables);
        var reader = new ServiceReader(root, folder, loader)
        {
            IsDryRun = deploy.IsDryRun,
            SkipsBuild = deploy.SkipsBuild,
        };
        var services = ShareBuilds(BindRules.Settle(active.ConvertAll(name => reader.Read(name, active))));
        ReadTopLevel(root);
        var mountsConf = MountsConf(services, root["configs"], home);
        var configured = mountsConf ? null : ProcessProject.WebServiceIn(home);
        var chosen = flags.Web ?? configured;
        if (configured is not null && configured != chosen)
        {
            _report.Warn(new(AppConf.FileName, home),
                $"http.service has no effect, because of {deploy.Advice.Flag("--web", chosen)}");
        }
        var web = WebChoice.Choose(services, chosen, root["services"]);
        var project = new ComposeProject(variables(ComposeLoader.ProjectNameVariable)!,
            files.ConvertAll(folder.NameOf), services, web, mountsConf, loader.Interpolator.Inserted, _report)
        {
            Choices = ChoicesIn(folder) with { IsWebGuessed = chosen is null },
            Unset = [.. _unset],
            Ignored = new BindRules(folder).Ignored(_report),
        };
        Check(project.Draft(), root["services"]);
        if (_fromShell.Count > 0 && Seed is null)
            _report.Note(tree.At with { Line = 0 }, $"takes {string.Join(", ", _fromShell)} from your shell");
        _report.ThrowIfRefused();
        var again = new ComposeReader(deploy, flags with { Contents = folder.Contents }, shell);
        return project with { References = again.FindReferences(home, services, active) };
    }

    /// <summary>The project's name, even if its services would be refused.</summary>
    public string ReadName(string home)
    {
        var folder = FolderAt(home);
        var loader = new ComposeLoader(folder, _report, Stored);
        var given = loader.WithEnvFiles(FromShell, Absolute(flags.EnvFiles, "."), home);
        return loader.Load(FindFiles(folder, given), given).Variables(ComposeLoader.ProjectNameVariable)!;
    }

    static string? Existing(string folder, string[] names)
        => names.Select(name => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    static List<string> Absolute(IEnumerable<string> paths, string folder)
        => [.. paths.Select(path => ComposeFolder.Resolve(path, folder))];

    /// <summary>A service may name the image that another one builds, which no registry has.</summary>
    static List<PlannedService> ShareBuilds(List<PlannedService> services) => services.ConvertAll(service
        => service.Image is ImageSource.Registry(var name)
            && services.Find(one => one.BuildTag is { } tag && ImageName.TryParse(tag) == ImageName.TryParse(name))
                is { } builder
            ? service with { Image = builder.Image } : service);

    static void ReadTopLevel(Field root)
    {
        // The loader has used the name, and Compose itself ignores the version.
        root["name"].Text();
        root["version"].Text();
        NetworkReader.ReadDeclared(root["networks"]);
        foreach (var section in (string[])["volumes", "secrets", "configs"])
            root[section].Ignore("no service uses it", root[section].UnreadKeys());
        root.Done();
    }

    (ComposeLoader Loader, List<string> Files, YamlMap Tree, Variables Variables) Load(
        ComposeFolder folder, string home, ReferenceMarks? marks)
    {
        var loader = new ComposeLoader(folder, _report, Stored, marks) { AcceptsTemplates = Seed is not null };
        var given = WithGenerated(loader.WithEnvFiles(Stored.Over(FromShell), Absolute(flags.EnvFiles, "."), home));
        var files = FindFiles(folder, given);
        var (tree, variables) = loader.Load(files, NotingUnset(given));
        return (loader, files, tree, variables);
    }

    /// <summary>Marks make ports and the like invalid, so the refusals of this reading mean nothing.</summary>
    StackReferences? FindReferences(string home, List<PlannedService> services, List<string> active)
    {
        var (folder, marks) = (FolderAt(home), new ReferenceMarks());
        try
        {
            var (loader, _, tree, _) = Load(folder, home, marks);
            var reader = new ServiceReader(new(tree, "", tree.At, _report), folder, loader);
            return marks.Find(tree, services.ConvertAll(one => (one.Settings, reader.ReadTexts(one.Name, "", active))));
        }
        catch (CliException)
        {
            // A reference chooses a file or a service to extend. Its stack needs a build for every change.
            return null;
        }
    }

    /// <summary>Other programs, such as nginx, have files named app.conf too.</summary>
    bool MountsConf(List<PlannedService> services, Field configs, string home)
    {
        var sources = services.SelectMany(static service => service.Mounts).Select(static mount => mount.Origin)
            .Concat(configs.Entries().Select(static config => config.Value["file"].NonEmpty()));
        if (!Absolute(sources.OfType<string>(), home).Contains(Path.Combine(home, AppConf.FileName)))
            return false;
        _report.Note(new(AppConf.FileName, home), "is mounted by a service, so it is not read as the app's settings");
        return true;
    }

    ComposeFolder FolderAt(string home)
        => new(home, [.. flags.AllowedPaths, .. flags.Files, .. flags.EnvFiles], _report)
        {
            Contents = flags.Contents ?? [],
        };

    ComposeChoices ChoicesIn(ComposeFolder folder) => new()
    {
        Web = flags.Web,
        Files = Absolute(flags.Files, ".").ConvertAll(folder.Relative),
        EnvFiles = Absolute(flags.EnvFiles, ".").ConvertAll(folder.Relative),
        Profiles = flags.Profiles,
        SkipsBuild = deploy.SkipsBuild,
        ShellVariables = [.. _fromShell],
        Referenced = Stored.Referenced,
        Valued = Stored.Referenced?.Intersect(_valued).ToList(),
    };

    Variables WithGenerated(Variables given) => Seed is not { } seed ? given
        : name => given(name) ?? GeneratedVariables.ValueOf(name, seed, shell(GeneratedVariables.Url));

    Variables NotingUnset(Variables given) => name =>
    {
        var value = given(name);
        if (value is null or "")
            _unset.Add(name);
        else
            _valued.Add(name);
        return value;
    };

    string? FromShell(string name)
    {
        var value = shell(name);
        if (value is not null)
            _fromShell.Add(name);
        return value;
    }

    /// <summary>As with <c>docker compose -f</c>, naming a file leaves out the override file.</summary>
    List<string> FindFiles(ComposeFolder folder, Variables variables)
    {
        var (usual, extra) = (FindIn(folder.Root), Existing(folder.Root, OverrideNames));
        if (flags.Files is [])
        {
            return variables("COMPOSE_FILE") is [_, ..] listed ? Absolute(listed.Split(Path.PathSeparator), folder.Root)
                : [.. new[] { usual, extra }.OfType<string>()];
        }
        var files = Absolute(flags.Files, ".");
        if (extra is not null && files is [var only] && only == usual)
        {
            var name = deploy.Advice.IsOnMember ? folder.NameOf(extra) : null;
            _report.Note(new(folder.NameOf(extra), folder.Root),
                $"is not applied, unless you add it with {deploy.Advice.Flag(BuildFlags.File, name)}");
        }
        return files;
    }

    List<string> ActiveServices(Field services, Variables variables)
    {
        var chosen = (flags.Profiles is [] ? [variables("COMPOSE_PROFILES") ?? ""] : flags.Profiles)
            .SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries)).ToHashSet();
        var (active, known) = (new List<string>(), new HashSet<string> { "", "*" });
        foreach (var (name, service) in services.Entries())
        {
            var profiles = service["profiles"].Texts();
            known.UnionWith(profiles);
            if (LifecycleReader.HasNoReplicas(service))
                service.Note($"{name} has no replicas, so it does not run");
            else if (profiles is [] || chosen.Contains("*") || chosen.Overlaps(profiles))
                active.Add(name);
            else
                service.Note($"{name} runs only with {deploy.Advice.Flag("--profile", profiles[0])}");
        }
        foreach (var unknown in chosen.Except(known))
            services.Warn($"none has the profile '{unknown}'");
        return active.Count switch
        {
            0 when services.IsOff || !services.IsMap => throw _report.Fatal(
                services.At, "the file has no services; they belong under the top-level key services"),
            0 => throw _report.Fatal(services.At, "every service needs a profile, or has no replicas; "
                + $"choose one with {deploy.Advice.Flag("--profile", "NAME")}"),
            > AppStack.ServicesMax => throw _report.Fatal(
                services.At, $"the stack has {active.Count} services, but may have at most {AppStack.ServicesMax}"),
            _ => active,
        };
    }

    /// <summary>The node checks this too, but cannot name the line.</summary>
    void Check(AppStack stack, Field services)
    {
        foreach (var service in stack.Services)
            Check(services[service.Name], () => StackRules.CheckService(service));
        Check(services, () => StackRules.CheckDependencies(stack));

        void Check(Field field, Action rule)
        {
            try
            {
                rule();
            }
            catch (Refusal broken)
            {
                _report.Refuse(field.At, broken.Message);
            }
        }
    }
}
