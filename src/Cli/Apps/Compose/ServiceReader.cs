using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads one service of a merged Compose project.</summary>
sealed class ServiceReader(Field root, ComposeFolder folder, ComposeLoader loader)
{
    /// <summary>In a user namespace, the kernel allows none of what they are for.</summary>
    static readonly string[] PowerlessCapabilities = ["AUDIT_WRITE", "MKNOD", "NET_RAW"];

    readonly MountReader _mounts = new(root, folder, loader);

    /// <summary>Whether no image will be built, so that a Dockerfile need not exist yet.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Whether a service with <c>build</c> is pulled by its <c>image</c> instead.</summary>
    public bool SkipsBuild { get; init; }

    /// <param name="active">The names of the services that run.</param>
    public PlannedService Read(string name, IReadOnlyCollection<string> active)
    {
        var service = root["services"][name];
        var (reference, image) = ReadImage(service);
        var links = active.SelectMany(other => NetworkReader.LinksOf(root["services"][other]))
            .Where(link => link.Service == name).Select(static link => link.Alias);
        var (limits, memory) = (service["deploy"]["resources"]["limits"], service["mem_limit"].Bytes());
        var (processors, threads) = (service["cpus"].Limit<double>(), service["pids_limit"].Limit<int>());
        var settings = ReadTexts(name, reference, active) with
        {
            User = service["user"].Text()?.TrimEnd(':') is [_, ..] user ? user : null,
            WorkingDirectory = service["working_dir"].NonEmpty(),
            SharedMemoryBytes = service["shm_size"].Bytes(),
            IsReadOnly = service["read_only"].Bool() == true,
            HostName = service["hostname"].NonEmpty(),
            Aliases = [.. NetworkReader.ReadAliases(service).Concat(links).Except([name])],
            ExtraHosts = NetworkReader.ReadExtraHosts(service),
            Networks = NetworkReader.ReadNetworks(service, root["networks"]),
            IsInternal = NetworkReader.IsInternal(service, root["networks"]),
            NoNewPrivileges = ReadSecurityOptions(service),
            DroppedCapabilities = ReadCapabilities(service),
            MemoryBytes = limits["memory"].Bytes() ?? memory,
            Processors = limits["cpus"].Limit<double>() ?? processors,
            Threads = limits["pids"].Limit<int>() ?? threads,
        };
        image = image with { Platform = service["platform"].NonEmpty() };
        var planned = new PlannedService(settings, image)
        {
            BuildTag = image is ImageSource.Build ? service["image"].NonEmpty() : null,
            AlwaysPulls = service["pull_policy"].Text() == "always",
            Mounts = _mounts.ReadMounts(service),
            Ports = NetworkReader.ReadPorts(service),
        };
        UnsupportedKeys.Report(service);
        if (EarlyAnswers.WarningOf(planned.Settings) is { } warning)
            service.Warn(warning);
        return RedisRule.Apply(planned, service);
    }

    /// <summary>Reads what <see cref="StackReferences.TextsOf"/> needs, and looks at no image or mount.</summary>
    public StackService ReadTexts(string name, string reference, IReadOnlyCollection<string> active)
    {
        var service = root["services"][name];
        return LifecycleReader.Apply(new(name, reference)
        {
            Entrypoint = ReadCommand(service["entrypoint"]),
            Command = ReadCommand(service["command"]) is [_, ..] command ? command : null,
            Environment = ReadEnvironment(service),
            Files = _mounts.ReadFiles(service),
        }, root["services"], active);
    }

    static IReadOnlyList<string>? ReadCommand(Field command)
    {
        if (command.IsList)
            return command.Texts();
        if (command.Text() is not { } line)
            return null;
        var split = CommandWords.Split(line);
        if (split is null)
            command.Refuse("a quote or bracket is not closed, or it ends with a backslash");
        else if (split.Operator is { } symbol)
            command.Warn($"no shell runs it, so it ends before the {symbol}, as under Docker; use sh -c '...'");
        return split?.Words;
    }

    static bool? ReadSecurityOptions(Field service)
    {
        bool? forbids = null;
        foreach (var item in service["security_opt"].Items())
        {
            if ($"{item.Text()}".ToLowerInvariant().Split(':', '=') is ["no-new-privileges", .. var value])
                forbids = value is not ["false" or "f" or "0"];
            else
                item.Note("security_opt is ignored, except for no-new-privileges: the node configures the sandbox");
        }
        return forbids;
    }

    static List<string> ReadCapabilities(Field service)
    {
        var added = service["cap_add"].Items();
        foreach (var item in added)
        {
            if (PowerlessCapabilities.Contains(NameOf(item)))
                item.Note($"the capability {NameOf(item)} is ignored by the kernel in a service");
            else if (!ServiceRules.Capabilities.Contains(NameOf(item)))
                item.Refuse($"{NameOf(item)} is beyond Docker's default capabilities; remove it if it is optional");
        }
        var dropped = service["cap_drop"].Items().ConvertAll(NameOf);
        return [.. ServiceRules.Capabilities.Where(one => dropped.Contains("ALL") || dropped.Contains(one))
            .Except(added.Select(NameOf))];

        static string NameOf(Field item)
            => $"{item.Text()}".ToUpperInvariant().Replace("CAP_", "", StringComparison.Ordinal);
    }

    (string Reference, ImageSource Source) ReadImage(Field service)
    {
        var (name, build) = (service["image"].NonEmpty(), service["build"]);
        if (build.IsSet && !SkipsBuild && ReadBuild(build, canPull: name is not null) is { } built)
            return built;
        if (name is null)
        {
            service["image"].Refuse(SkipsBuild ? $"needs a value with {service.Advice.Flag(BuildFlags.NoBuild)}"
                : "the service needs image or build");
        }
        else if (ImageName.TryParse(name) is null)
            service["image"].Refuse($"'{name}' is not the name of an image, such as postgres:17");
        return (name ?? "", new ImageSource.Registry(name ?? ""));
    }

    /// <returns>Null if the image is pulled instead.</returns>
    (string Reference, ImageSource Source)? ReadBuild(Field build, bool canPull)
    {
        var written = build["context"].NonEmpty() ?? ".";
        var context = ComposeFolder.Resolve(written, build["context"].At.Folder);
        var inline = build["dockerfile_inline"].NonEmpty();
        var dockerfile = ComposeFolder.Resolve(build["dockerfile"].NonEmpty() ?? "Dockerfile", context);
        var isMissing = inline is null && !File.Exists(dockerfile);
        if (isMissing && canPull)
        {
            build.Warn($"there is no file {folder.NameOf(dockerfile)}, so the image is pulled instead");
            return null;
        }
        if (written.Contains("://", StringComparison.Ordinal) || written.StartsWith("git@", StringComparison.Ordinal))
            build["context"].Refuse("a remote context is not supported; clone it into the project");
        else if (folder.Require(context, build["context"].At) && folder.Require(dockerfile, build.At) && isMissing)
        {
            Action<string> report = IsDryRun ? build.Warn : build.Refuse;
            report($"there is no file {folder.NameOf(dockerfile)}, which a deploy needs");
        }
        var source = new ImageSource.Build(context)
        {
            Dockerfile = inline is null ? dockerfile : null,
            Inline = inline,
            Target = build["target"].NonEmpty(),
            Network = build["network"].NonEmpty(),
            Args = loader.Stored.ForStep(build["args"].At, () => Assign(build["args"], [])),
        };
        if (source.Network == "host")
            build["network"].Warn("the build's commands reach the local services of your machine");
        build.Ignore("the image is built for this deploy, with the builder's defaults",
            "cache_from", "cache_to", "labels", "no_cache", "platforms", "pull", "shm_size", "tags");
        build.Done();
        return (StackService.BuiltPrefix + folder.Relative(context), source);
    }

    Dictionary<string, string> ReadEnvironment(Field service)
    {
        var (own, values) = (Assign(service["environment"], []), new Dictionary<string, string>());
        foreach (var item in service["env_file"].Items())
        {
            var (isOptional, isRaw) = (false, false);
            var name = (item.IsMap ? item["path"] : item).Required();
            if (item.IsMap)
            {
                isOptional = item["required"].Bool() == false;
                isRaw = item["format"].Parse<bool>("raw", static text => text == "raw" ? true : null) == true;
                item.Done();
            }
            if ((name is null ? null : ComposeFolder.Resolve(name, item.At.Folder)) is { } path)
                loader.ReadServiceFile(path, item.At, Outer, values, isRaw, isOptional);

            string? Outer(string variable) => loader.ValueOf(variable, item.At) ?? own.GetValueOrDefault(variable);
        }
        foreach (var (name, _) in values.Where(static one => Field.IsGarbled(one.Value)))
            service["env_file"].Refuse($"the value of {name} is not UTF-8; save the file as UTF-8");
        return Assign(service["environment"], values);
    }

    /// <summary>A name without a value takes that of the project's variable, and is otherwise unset.</summary>
    Dictionary<string, string> Assign(Field assignments, Dictionary<string, string> values)
    {
        if (assignments.IsList)
        {
            assignments.Refuse("each item must be text such as NAME=value; put one with a colon in quotes");
            return values;
        }
        foreach (var (name, field) in assignments.Entries())
        {
            if (name.EndsWith(' '))
                field.Refuse("the name ends with a space; write NAME=value");
            if (field.IsRespelled)
                field.Note($"YAML changes the spelling of {name}'s value, as under Docker; quotes would keep it");
            if ((field.Text() ?? loader.Insert(name, field.At)) is { } value)
                values[name] = value;
            else
                values.Remove(name);
        }
        return values;
    }
}
