using QuilActors.Hocon;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Host.Apps;

/// <summary>Builds a manifest from the keys of app.conf. It keeps the manifest as it was after each key, so that a
/// violation of <see cref="ManifestRules"/> can be reported at the line that causes it.</summary>
sealed class AppConfReader(HoconReader root, AppManifest? defaults)
{
    /// <summary>Bounds the work for one section. <see cref="ManifestRules"/> may allow fewer.</summary>
    const int EntriesMax = 256;

    readonly List<(HoconReader Section, string? Key, AppManifest After)> _steps = [];

    // The placeholders keep the intermediate manifests valid until their keys are read.
    AppManifest _app = defaults ?? new() { Name = "app", Main = "index.js" };

    public AppManifest Read()
    {
        var name = defaults is null ? root.Text("name") : root.TextOrNull("name") ?? defaults.Name;
        Set(root, "name", _app with { Name = name.Trim().ToLowerInvariant() });
        ReadSection("site", ReadSite);
        Set(root, "main", _app with { Main = PathOf(root, "main") ?? defaults?.Main });
        ReadSection("process", ReadProcess);
        ReadSection("http", ReadHttp);
        ReadSection("limits", ReadLimits);
        foreach (var (variable, value) in Entries("vars", root.TextEntries))
        {
            var vars = new Dictionary<string, string>(_app.Vars) { [variable] = value };
            Set(root.Child("vars"), variable, _app with { Vars = vars });
        }
        foreach (var (binding, section) in Entries("bindings", root.Children))
            ReadBinding(binding, section);
        foreach (var section in Entries("triggers", root.List))
            ReadTrigger(section);
        Set(root, "outbound", _app with { Outbound = root.TextListOrNull("outbound") ?? _app.Outbound });
        Set(root, "receipts", _app with { HasReceipts = root.BoolOrNull("receipts") ?? _app.HasReceipts });
        Set(root, "warm-up", _app with { WarmUp = root.TextOrNull("warm-up")?.Trim() ?? _app.WarmUp });
        Set(root, "runtime", _app with { Runtime = root.IntOrNull("runtime", AppRuntimes.First, AppRuntimes.Latest) });
        root.Done();
        return _app;
    }

    public void CheckRules()
    {
        if (ViolationOf(_app) is not { } violation)
            return;
        // A Procfile or a flag is at fault, not this file.
        if (defaults?.Process is not null && ViolationOf(defaults with { Name = "app" }) == violation)
            throw new Refusal(Refusal.Invalid, violation);
        var (section, key, _) = _steps.First(step => ViolationOf(step.After) == violation);
        section.Reject(violation, key);
    }

    static string? ViolationOf(AppManifest manifest)
    {
        try
        {
            ManifestRules.Check(manifest);
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }

    void Set(HoconReader section, string? key, AppManifest changed) => _steps.Add((section, key, _app = changed));

    /// <summary>An absent section is read too, so that its keys can be suggested for misplaced ones.</summary>
    void ReadSection(string key, Action<HoconReader> read)
    {
        var section = root.ChildOrEmpty(key);
        read(section);
        section.Done();
    }

    IReadOnlyList<T> Entries<T>(string key, Func<string, IReadOnlyList<T>> read)
    {
        var entries = root.Has(key) ? read(key) : [];
        if (entries.Count <= EntriesMax)
            return entries;
        root.Reject($"has {entries.Count} entries, but app.conf may have at most {EntriesMax} in a section", key);
        return [];
    }

    void ReadSite(HoconReader section)
    {
        var site = new AppSite
        {
            Folder = PathOf(section, "folder"),
            Bucket = section.TextOrNull("bucket")?.Trim(),
            Prefix = section.TextOrNull("prefix"),
            Fallback = PathOf(section, "fallback")?.TrimStart('/'),
        };
        if (root.Has("site"))
            Set(section, null, _app with { Site = site });
    }

    void ReadProcess(HoconReader section)
    {
        void Change(HoconReader at, string key, Func<AppProcess, AppProcess> change)
        {
            if (!at.Has(key))
                return;
            if (defaults?.Process is { IsCompose: true }
                && key is "web" or "release" or "stop-time" or "database" or "volume" or "with")
                at.Reject("does not apply to a Compose file, which has the commands, services and volumes", key);
            else if (_app.Process is { } process)
                Set(at, key, _app with { Process = change(process) });
            else
                at.Reject("is for process apps, which have no `main` and are built by `quil app deploy`", key);
        }

        string? UnlessOff(string key) => section.TextOrNull(key)?.Trim() is not "off" and var text ? text : null;

        Change(section, "web", process => process with { Web = UnlessOff("web") });
        Change(section, "release", process => process with { Release = UnlessOff("release") });
        Change(section, "health", process => UnlessOff("health") is { } path ? process with { Health = path }
            : process with { Health = null, MustAnswer = null });
        Change(section, "stop-time", process => process with { StopTime = section.DurationOrNull("stop-time") });
        Change(section, "instances", process => process with { Instances = section.IntOrNull("instances") });
        Change(section, "idle",
            process => process with { Idle = UnlessOff("idle") is null ? null : section.DurationOrNull("idle") });
        Change(root, "database", process => process with { HasDatabase = root.Bool("database") });
        Change(root, "volume", process => ReadVolumes() is { } paths ? process with { Volumes = paths }
            : process with { Volumes = null, Image = WithoutVolumes(process.Image) });
        Change(root, "scratch", process => process with
        { Scratch = VolumeFolders.Normalize(Entries("scratch", key => root.TextListOrNull(key) ?? [])) });
        Change(root, "tcp", process => process with { Tcp = ReadPublishedPorts() });
        Change(root, "with", ReadAddOns);
        Change(root, "strict-isolation", process => process with { IsStrict = root.Bool("strict-isolation") });
    }

    static ImageConfig? WithoutVolumes(ImageConfig? image) => image is null ? null : image with { Volumes = null };

    AppProcess ReadAddOns(AppProcess process)
    {
        var names = Entries("with", key => root.TextListOrNull(key) ?? []);
        try
        {
            return AddOns.Select(process, names is ["off" or "false" or "no"] ? [] : names);
        }
        catch (Refusal unknown)
        {
            root.Reject(unknown.Message, "with");
            return process;
        }
    }

    List<PublishedPort>? ReadPublishedPorts()
    {
        var ports = new List<PublishedPort>();
        foreach (var (key, value) in Entries("tcp", root.TextEntries))
        {
            if (ServiceTargets.ParsePort(key) is not { } port)
                root.Child("tcp").Reject("must be a port from 1 to 65535, as in `2222 = \"git:22\"`", key);
            else if (ServiceTargets.Parse(value) is not { } target)
                root.Child("tcp").Reject($"must be {ServiceTargets.Form}", key);
            else
                ports.Add(new(port, target));
        }
        return ports is [] ? null : ports;
    }

    IReadOnlyList<string>? ReadVolumes()
    {
        var paths = Entries("volume", key => root.TextListOrNull(key) ?? []);
        return paths is ["off" or "false" or "no"] ? null : VolumeFolders.Normalize(paths);
    }

    void ReadHttp(HoconReader section)
    {
        void SetHttp(string key, AppHttp http) => Set(section, key, _app with { Http = http });

        if (section.BoolOrNull("public") is { } isPublic)
            SetHttp("public", _app.Http with { IsPublic = isPublic });
        if (section.TextListOrNull("hosts") is { } hosts)
            SetHttp("hosts", _app.Http with { Hosts = [.. hosts.Select(host => host.ToLowerInvariant()).Distinct()] });
        if (section.Has("services") && ReadHostTargets(section) is [_, ..] targets)
        {
            var all = _app.Http.Hosts.Union(targets.Select(static one => one.Host));
            SetHttp("services", _app.Http with { Hosts = [.. all], Targets = targets });
        }
        if (section.Has("redirects") && ReadRedirects(section) is { Count: > 0 } redirects)
        {
            var all = _app.Http.Hosts.Union(redirects.Keys);
            SetHttp("redirects", _app.Http with { Hosts = [.. all], Redirects = redirects });
        }
        if (section.Has("affinity"))
            SetHttp("affinity", _app.Http with { Affinity = ReadAffinity(section) });
        if (section.BoolOrNull("compress") is { } compresses)
            SetHttp("compress", _app.Http with { IsUncompressed = compresses ? null : true });
        if (section.TextListOrNull("routes") is { } routes)
            SetHttp("routes", _app.Http with { Routes = routes });
        // The client applies it, since only that knows the ports of the Compose file.
        if (section.TextOrNull("service") is not null && _app.Process is not { IsCompose: true })
            section.Reject("names the web service of a Compose file, but this deploy uses none", "service");
    }

    static AffinityKind? ReadAffinity(HoconReader http) => http.Text("affinity").Trim().ToLowerInvariant() switch
    {
        "off" or "false" or "no" => null,
        "on" or "true" or "yes" => AffinityKind.Cookie,
        "ip" => AffinityKind.Address,
        _ => http.OneOf<AffinityKind>("affinity"),
    };

    static Dictionary<string, string> ReadRedirects(HoconReader http)
    {
        var (section, redirects) = (http.Child("redirects"), new Dictionary<string, string>());
        foreach (var (host, target) in http.TextEntries("redirects"))
        {
            if (target == "" || !host.Contains('.'))
                section.Reject("must be like `\"www.shop.example\" = shop.example`, with quotes", host);
            else if (!redirects.TryAdd(HostPatterns.Normalize(host), HostRedirects.TargetOf(target)))
                section.Reject("is listed twice; remove one", host);
        }
        return redirects;
    }

    static List<HostTarget> ReadHostTargets(HoconReader http)
    {
        var targets = new Dictionary<string, ServicePort>();
        foreach (var (host, value) in http.TextEntries("services"))
        {
            if (ServiceTargets.Parse(value) is not { } target)
                http.Child("services").Reject("must be like `\"api.shop.example\" = \"api:3000\"`, with quotes", host);
            else if (!targets.TryAdd(host.ToLowerInvariant(), target))
                http.Child("services").Reject("is listed twice; remove one", host);
        }
        return [.. targets.Select(static one => new HostTarget(one.Key, one.Value))];
    }

    void ReadLimits(HoconReader section)
    {
        void SetLimits(string key, AppLimits limits) => Set(section, key, _app with { Limits = limits });

        if (section.LongOrNull("fuel") is { } fuel)
            SetLimits("fuel", _app.Limits with { Fuel = fuel });
        if (section.BytesOrNull("memory") is { } memory)
            SetLimits("memory", _app.Limits with { MemoryBytes = memory });
        if (section.BytesOrNull("volume") is { } volume)
            SetLimits("volume", _app.Limits with { VolumeBytes = volume });
        if (section.BytesOrNull("history") is { } history)
            SetLimits("history", _app.Limits with { HistoryBytes = history });
        if (section.BytesOrNull("versions") is { } versions)
            SetLimits("versions", _app.Limits with { VersionsBytes = versions });
        if (section.BytesOrNull("disk") is { } disk)
            SetLimits("disk", _app.Limits with { DiskBytes = disk });
        if (section.DurationOrNull("time") is { } time)
            SetLimits("time", _app.Limits with { Time = time });
    }

    void ReadBinding(string name, HoconReader section)
    {
        var (kind, target) = KindOf<BindingKind>(section);
        var binding = new AppBinding(
            name, kind, target, PrefixOf(section, kind == BindingKind.Bucket), section.BoolOrNull("write") ?? false);
        // Ignoring "write = false" would suggest a restriction that does not exist.
        if (kind is not (BindingKind.Bucket or BindingKind.Graph) && section.Has("write") && !binding.CanWrite)
            section.Reject("only buckets and graphs can be read-only; remove this key", "write");
        Set(section, null, _app with { Bindings = [.. _app.Bindings.Where(other => other.Name != name), binding] });
        section.Done();
    }

    void ReadTrigger(HoconReader section)
    {
        var (kind, source) = KindOf<TriggerKind>(section);
        var trigger = new AppTrigger(kind, source, PrefixOf(section, kind == TriggerKind.Bucket || source == ""));
        trigger = trigger with
        {
            BatchSize = section.IntOrNull("batch-size") ?? trigger.BatchSize,
            Path = section.TextOrNull("path")?.Trim(),
            Command = section.TextOrNull("command")?.Trim(),
            Service = section.TextOrNull("service")?.Trim(),
            Timeout = section.DurationOrNull("timeout"),
            TimeZone = section.TextOrNull("time-zone")?.Trim(),
        };
        Set(section, null, _app with { Triggers = [.. _app.Triggers, trigger] });
        if (kind == TriggerKind.Schedule)
            CheckSchedule(section, source);
        section.Done();
    }

    /// <summary>The service table checks this too, but cannot name the line.</summary>
    static void CheckSchedule(HoconReader section, string expression)
    {
        try
        {
            _ = Timetable.Parse(expression, "UTC", 0);
        }
        catch (Refusal invalid)
        {
            section.Reject(invalid.Message, "schedule");
        }
    }

    static string PrefixOf(HoconReader section, bool isAllowed)
    {
        if (section.Has("prefix") && !isAllowed)
            section.Reject("only buckets have a prefix; remove this key", "prefix");
        return section.TextOrNull("prefix") ?? "";
    }

    /// <summary>Reads the one key that is named after a member of the enum.</summary>
    static (TKind Kind, string Value) KindOf<TKind>(HoconReader section)
        where TKind : struct, Enum
    {
        var keys = Array.ConvertAll(Enum.GetNames<TKind>(), static name => name.ToLowerInvariant());
        if (Array.FindAll(keys, section.Has) is [var key])
            return (Enum.Parse<TKind>(key, ignoreCase: true), section.Text(key).Trim());
        section.Reject($"needs exactly one of {string.Join(", ", keys)}");
        return (default, "");
    }

    /// <summary>Accepts a leading <c>./</c>, a trailing slash and backslashes. An absolute path stays absolute.
    /// </summary>
    static string? PathOf(HoconReader section, string key)
    {
        var path = section.TextOrNull(key)?.Trim().Replace('\\', '/');
        if (path is null or "" or ['/', ..])
            return path;
        var parts = Array.FindAll(path.Split('/'), static part => part is not ("" or "."));
        return parts.Length == 0 ? "." : string.Join('/', parts);
    }
}
