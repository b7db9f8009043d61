using System.Text.Json;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Validates an app's settings. Messages use the keys of app.conf.</summary>
static class ManifestRules
{
    public const string Identifier = "up to 128 letters, digits and underscores, not starting with a digit";

    public const int BytesMax = 256 << 10, StackBytesMax = 1 << 20;

    const int ItemsMax = 100, PatternCharsMax = 512, MemoryBytesMin = 1 << 20;

    public static bool IsIdentifier(string text) => Input.IsName(text, 128, "_") && !char.IsAsciiDigit(text[0]);

    /// <summary>Checks all that depends neither on the app's files nor on the table.</summary>
    /// <exception cref="Refusal">A setting is invalid.</exception>
    public static void Check(AppManifest manifest)
    {
        Require(AppNames.IsValid(manifest.Name), "name", manifest.Name,
            $"1 to {AppNames.CharsMax} lower-case letters, digits and hyphens, without a hyphen at either end");
        CheckSize(manifest);
        if (manifest.Process is { } process)
            CheckProcess(manifest, process);
        else
            CheckMain(manifest);
        if (manifest.Site is { } site)
            CheckSite(site, manifest.Main);
        if (manifest.IsProcessFunction)
            CheckProcessFunction(manifest);
        CheckVolume(manifest);
        CheckHttp(manifest);
        CheckEnvironment(manifest);
        foreach (var binding in manifest.Bindings)
            CheckBinding(binding, $"bindings.{binding.Name}");
        foreach (var trigger in manifest.Triggers)
            CheckTrigger(trigger, manifest.Process is not null);
        CheckLimits(manifest.Limits, manifest.Process is null ? AppLimits.Highest
            : AppLimits.Highest with { MemoryBytes = AppProcess.MemoryBytesMax });
    }

    /// <summary>Checks that the code has the handlers and classes that the settings rely on.</summary>
    /// <param name="exports">See <see cref="LoadedProgram.Exports"/>.</param>
    public static void CheckExports(AppManifest manifest, IReadOnlyList<string> exports)
    {
        foreach (var actor in manifest.Bindings.Where(one => one.Kind == BindingKind.Actor))
            RequireExport(actor.Target, $"bindings.{actor.Name}", $"export class {actor.Target} {{ ... }}");
        if (manifest.Http.Routes.Count > 0)
            RequireHandler("fetch", "request", "http.routes");
        foreach (var trigger in manifest.Triggers.Where(one => one is { Qualifier: null, IsDisabled: false }))
        {
            var (name, argument) = trigger.Kind == TriggerKind.Schedule ? ("scheduled", "event") : ("queue", "batch");
            RequireHandler(name, argument, $"the trigger '{trigger.Source}'");
        }

        void RequireHandler(string name, string argument, string user)
            => RequireExport(name, user, $"export default {{ {name}({argument}, env) {{ ... }} }}");

        void RequireExport(string name, string user, string example)
        {
            if (!exports.Contains(name))
            {
                throw new Refusal(IGuestRunner.InvalidCode,
                    $"{manifest.Main} does not export {name}, which {user} needs; add `{example}`");
            }
        }
    }

    public static int SizeOf(AppManifest manifest)
        => JsonSerializer.SerializeToUtf8Bytes(manifest, AppJson.Default.AppManifest).Length;

    static void CheckSize(AppManifest manifest)
    {
        (string Key, int Count)[] lists =
        [
            ("bindings", manifest.Bindings.Count), ("triggers", manifest.Triggers.Count),
            ("http.hosts", manifest.Http.Hosts.Count), ("http.routes", manifest.Http.Routes.Count),
            ("outbound", manifest.Outbound.Count),
        ];
        foreach (var (key, count) in lists)
            Require(count <= ItemsMax, $"the number of {key}", $"{count}", $"at most {ItemsMax}");
        var most = manifest.Process?.Stack is null ? BytesMax : StackBytesMax;
        if (SizeOf(manifest) > most)
        {
            throw new Refusal(Refusal.OverLimit, $"the settings and the list of code files exceed {most >> 10} "
                + "KiB; bundle the code, or move large vars into a file");
        }
    }

    static void CheckMain(AppManifest manifest)
    {
        if (manifest.Main is { } main)
        {
            CheckPath("main", main);
            Require(manifest.IsJavaScript || Path.GetExtension(main) == ".wasm" || main == "bootstrap"
                || manifest.IsProcessFunction, "main", main, "a .js, .mjs, .cjs, .ts or .wasm file");
        }
        else if (manifest.Site is null)
        {
            throw new Refusal(Refusal.Invalid, "an app needs main or site, such as `main = index.js`");
        }
        else if (manifest.Bindings.Count + manifest.Triggers.Count + manifest.Http.Routes.Count > 0)
        {
            throw new Refusal(Refusal.Invalid, "bindings, triggers and http.routes need code; set main or remove them");
        }
    }

    static void CheckProcessFunction(AppManifest manifest)
    {
        if (manifest is not { HasReceipts: false, WarmUp: null, Runtime: null }
            || manifest.Bindings.Any(one => one.Kind is BindingKind.Actor or BindingKind.Graph or BindingKind.Topic))
        {
            throw new Refusal(Refusal.Invalid, "a function that runs as a process cannot use receipts, warm-up, "
                + "runtime, or bindings to actors, graphs and topics; remove them from app.conf");
        }
    }

    static void CheckProcess(AppManifest manifest, AppProcess process)
    {
        (string Key, bool IsSet)[] wasmOnly =
        [
            ("main", manifest.Main is not null), ("receipts", manifest.HasReceipts),
            ("warm-up", manifest.WarmUp is not null), ("runtime", manifest.Runtime is not null),
            ("limits.fuel", manifest.Limits.Fuel != AppLimits.Default.Fuel),
            ("a binding to an actor, graph or topic",
                manifest.Bindings.Any(one => one.Kind is BindingKind.Actor or BindingKind.Graph or BindingKind.Topic)),
        ];
        if (Array.Find(wasmOnly, one => one.IsSet).Key is { } key)
            throw new Refusal(Refusal.Invalid, $"{key} is for Wasm apps, and this is a process app; remove it");
        if (!process.HasWeb && (!process.Types().Any() || manifest.Triggers.Any(one => one.Command is null)))
            throw new Refusal(Refusal.Invalid, "this app needs a web process, such as `web: npm start` in a Procfile");
        if (process is { HasWeb: false, HasDatabase: true, HasVolumes: false })
            throw new Refusal(Refusal.Invalid, "a database needs a web process or a volume; add `volume = \"/data\"`");
        CheckCommands(process);
        StackRules.Check(manifest, process);
        Require(process.Health is null || IsUrlPath(process.Health),
            "process.health", $"{process.Health}", "a path such as \"/up\"");
        Require(process.Idle is null or { TotalSeconds: >= 1 },
            "process.idle", $"{process.Idle}", "off, or 1 s or more");
        Require(process.StopTime is not { } stop || (stop > TimeSpan.Zero && stop <= StackRules.StopGraceMax),
            "process.stop-time", $"{process.StopTime}", $"at most {StackRules.StopGraceMax.TotalMinutes} minutes");
        Require((process.Scratch?.Count ?? 0) <= VolumeFolders.CountMax,
            "the number of paths in scratch", $"{process.Scratch?.Count}", $"at most {VolumeFolders.CountMax}");
        foreach (var path in process.Scratch ?? [])
            Require(path is ['/', ..], "scratch", path, "an absolute path as the app sees it, such as \"/app/var\"");
        var (count, most) = (process.Instances ?? 1, ProcessRules.InstancesPerAppMax - process.Workers.Count);
        Require(count >= 1 && count <= most, "process.instances", $"{count}", $"1 to {most}");
        var reason = ProcessRules.WhyOnlyOne(process);
        Require(count == 1 || reason is null, "process.instances", $"{count}", $"1, because {reason}");
    }

    static void CheckVolume(AppManifest manifest)
    {
        var (paths, limit) = (manifest.Process?.Volumes ?? [], VolumeRules.LimitOf(manifest));
        Require(paths.Count <= VolumeFolders.CountMax,
            "the number of folders in volume", $"{paths.Count}", $"at most {VolumeFolders.CountMax}");
        foreach (var path in paths)
        {
            var rule = VolumeFolders.BrokenRule(path, manifest.Process!);
            Require(rule is null, "volume", path, $"{rule}");
        }
        Require(limit is >= VolumeRules.LimitMin and <= VolumeRules.LimitMax, "limits.volume", $"{limit} bytes",
            $"{VolumeRules.LimitMin >> 20} MiB to {VolumeRules.LimitMax >> 30} GiB");
        Require(manifest.Process is not null || manifest.Limits.VolumeBytes is null,
            "limits.volume", $"{limit} bytes", "absent, because only process apps have a volume");
        Require(manifest.Limits.VersionsBytes is null || manifest is { Process: not null, Limits.VersionsBytes: > 0 },
            "limits.versions", $"{manifest.Limits.VersionsBytes} bytes", "positive, and set only for a process app");
        Require(manifest.Limits.DiskBytes is null || manifest is { Process: not null, Limits.DiskBytes: >= 1 << 20 },
            "limits.disk", $"{manifest.Limits.DiskBytes} bytes", "at least 1 MiB, and set only for a process app");
        Require(manifest.Limits.HistoryBytes is null || manifest is { Process: not null, Limits.HistoryBytes: > 0 },
            "limits.history", $"{manifest.Limits.HistoryBytes} bytes", "positive, and set only for a process app");
    }

    static void CheckCommands(AppProcess process)
    {
        Require(process.Workers.Count < ProcessRules.InstancesPerAppMax,
            "the number of workers", $"{process.Workers.Count}", $"below {ProcessRules.InstancesPerAppMax}");
        foreach (var type in process.Workers.Keys)
        {
            Require(Input.IsName(type, 32, "_-")
                && type is not (AppProcess.WebType or AppProcess.ReleaseType or AppProcess.RunType), "a worker's name",
                type, "up to 32 letters, digits, underscores and hyphens, and not web, release or run");
        }
        foreach (var command in new[] { process.Web, process.Release }.OfType<string>().Concat(process.Workers.Values))
            CheckCommand(command);
    }

    static void CheckCommand(string command)
        => Require(!string.IsNullOrWhiteSpace(command) && !command.Contains('\0', StringComparison.Ordinal),
            "a command", command, "a line for /bin/sh, such as \"node server.js\"");

    static void CheckSite(AppSite site, string? main)
    {
        if (site.Fallback is { } fallback)
            CheckPath("site.fallback", fallback);
        switch (site)
        {
            case { Folder: null, Bucket: { } bucket }:
                CheckBucket("site", bucket, site.Prefix ?? "");
                break;
            case { Folder: { } folder, Bucket: null, Prefix: null or "" }:
                if (AppPaths.PrefixOf(folder).Length > 0)
                    CheckPath("site.folder", folder);
                Require(main?.StartsWith(AppPaths.PrefixOf(folder), StringComparison.Ordinal) != true, "site.folder",
                    folder, $"a folder without {main}, or visitors could download the code; move the site to public/");
                break;
            default:
                throw Input.Wrong("site", "either { folder } or { bucket, prefix }");
        }
    }

    public static void CheckHost(string key, string host)
    {
        var isWildcard = HostPatterns.IsWildcard(host);
        var labels = host.Split('.')[(isWildcard ? 1 : 0)..];
        Require(!host.Contains('*') || (isWildcard && labels.Length > 1 && host.LastIndexOf('*') == 0), key, host,
            "a wildcard such as *.shop.example, with one star before a full name");
        Require(host.Length <= 253 && labels.All(AppNames.IsDnsLabel) && !char.IsAsciiDigit(labels[^1][0])
            && labels[^1] != "localhost", key, host,
            "a DNS name in lower case such as shop.example, without a port, and not an IP address or localhost");
    }

    static void CheckHttp(AppManifest manifest)
    {
        foreach (var host in manifest.Http.Hosts)
            CheckHost("an entry of http.hosts", host);
        StackRules.CheckHostTargets(manifest);
        foreach (var (host, target) in manifest.Http.Redirects?.AsEnumerable() ?? [])
        {
            Require(manifest.Http.Hosts.Contains(host) && manifest.Http.TargetOf(host) is null,
                "an entry of http.redirects", host, "one of http.hosts, and not in http.services");
            HostRedirects.CheckTarget(host, target);
        }
        HostRedirects.RequireNoLoop(manifest.Http);
        Require(manifest.Http.Affinity is null || manifest.Process is { HasWeb: true }, "http.affinity",
            $"{manifest.Http.Affinity}".ToLowerInvariant(), "off, because the app has no web process");
        foreach (var route in manifest.Http.Routes)
            Require(IsUrlPath(route), "an entry of http.routes", route, "a path such as \"/api/*\"");
        if (manifest.WarmUp is { } path)
            Require(IsUrlPath(path), "warm-up", path, "a path such as \"/health\"");
        foreach (var origin in manifest.Outbound)
        {
            Require(OutboundOrigin.Parse(origin) is not null,
                "an entry of outbound", origin, "an origin such as \"https://api.example\"");
            Require(manifest.Process is not null || manifest.IsProcessFunction
                || OutboundOrigin.Parse(origin)!.Scheme != "tcp",
                "an entry of outbound", origin, "HTTP or HTTPS, because only process apps have sockets");
        }
    }

    static bool IsUrlPath(string text)
        => text is ['/', ..] and { Length: <= PatternCharsMax } && !text.Any(char.IsControl);

    static void CheckEnvironment(AppManifest manifest)
    {
        var names = new HashSet<string>();
        foreach (var name in manifest.Vars.Keys.Concat(manifest.Bindings.Select(binding => binding.Name)))
        {
            Require(IsIdentifier(name), "a name in vars or bindings", name, Identifier);
            Require(names.Add(name), "a name in vars or bindings", name, "used only once");
            if (manifest.Vars.GetValueOrDefault(name, "").Contains('\0', StringComparison.Ordinal))
                throw Input.Wrong($"vars.{name}", "text without NUL characters");
        }
    }

    static void CheckBinding(AppBinding binding, string key)
    {
        var target = binding.Target;
        switch (binding.Kind)
        {
            case BindingKind.Bucket:
                CheckBucket(key, target, binding.Prefix);
                break;
            case BindingKind.Queue:
                CheckQueue(key, target);
                break;
            case BindingKind.Topic:
                CheckTopic(key, target);
                break;
            case BindingKind.Graph:
                CheckLiteral($"{key}.graph", target);
                Require(target.Length > 0 && !target.Any(" <>\"{}|^`\\".Contains),
                    $"{key}.graph", target, "own, default, a short name or an IRI");
                break;
            case BindingKind.Key:
                Require(Input.IsName(target, 320, ":/_-"), $"{key}.key", target, "the alias, id or ARN of a key");
                break;
            default:
                Require(IsIdentifier(target), $"{key}.actor", target, $"a class name of {Identifier}");
                break;
        }
    }

    /// <summary>Schedule expressions are checked by <see cref="TriggerSetup"/>, which needs the time. So are their
    /// zones, which a client's machine may lack.</summary>
    static void CheckTrigger(AppTrigger trigger, bool isProcess)
    {
        Require(trigger is { TimeZone: null } or { Kind: TriggerKind.Schedule }, "a trigger's time-zone",
            $"{trigger.TimeZone}", "set only for a schedule");
        if (trigger.Command is { } command)
        {
            Require(isProcess && trigger is { Kind: TriggerKind.Schedule, Path: null },
                "a trigger's command", command, "set only for a schedule of a process app, instead of a path");
            CheckCommand(command);
            var timeout = trigger.Timeout ?? ScheduledCommand.DefaultTimeout;
            Require(timeout.TotalSeconds >= 1 && timeout <= ScheduledCommand.TimeoutMax, "a schedule's timeout",
                $"{timeout.TotalSeconds} s", $"1 s to {ScheduledCommand.TimeoutMax.Days} days, such as 30m");
            _ = Timetable.Parse(trigger.Source, "UTC", 0);
            return;
        }
        Require(trigger.Timeout is null, "a trigger's timeout", $"{trigger.Timeout}", "set only with a command");
        Require(trigger.Service is null, "a trigger's service", $"{trigger.Service}", "set only with a command");
        Require(isProcess ? IsUrlPath(trigger.Path ?? "") : trigger.Path is null, "a trigger's path",
            trigger.Path ?? "", isProcess ? "the path to which events are posted, such as \"/events\""
                : "absent, because only process apps receive events by HTTP");
        Require(trigger.BatchSize is >= 1 and <= 10, "a trigger's batch size", $"{trigger.BatchSize}", "1 to 10");
        if (trigger.Kind == TriggerKind.Bucket)
            CheckBucket("triggers", trigger.Source, trigger.Prefix);
        else if (trigger.Kind == TriggerKind.Queue)
            CheckQueue("triggers", trigger.Source);
        else if (trigger.Kind == TriggerKind.Topic)
            CheckTopic("triggers", trigger.Source);
    }

    static void CheckLimits(AppLimits limits, AppLimits most)
    {
        Require(limits.Fuel > 0 && limits.Fuel <= most.Fuel, "limits.fuel", $"{limits.Fuel}", $"1 to {most.Fuel}");
        Require(limits.MemoryBytes >= MemoryBytesMin && limits.MemoryBytes <= most.MemoryBytes,
            "limits.memory", $"{limits.MemoryBytes} bytes", $"1 MiB to {most.MemoryBytes >> 20} MiB");
        Require(limits.Time.TotalMilliseconds >= 1 && limits.Time <= most.Time,
            "limits.time", $"{(long)limits.Time.TotalMilliseconds} ms", $"1 ms to {most.Time.TotalMinutes} minutes");
    }

    static void CheckBucket(string key, string bucket, string prefix)
    {
        Require(bucket.Length is >= 3 and <= 63 && bucket.Split('.').All(AppNames.IsDnsLabel),
            $"{key}.bucket", bucket, "3 to 63 lower-case letters, digits, dots and hyphens");
        Require(bucket != AppNames.Bucket, $"{key}.bucket", bucket, "another bucket, since this one is reserved");
        CheckLiteral($"{key}.prefix", prefix);
    }

    static void CheckQueue(string key, string queue)
    {
        var stem = queue.EndsWith(".fifo", StringComparison.Ordinal) ? queue[..^".fifo".Length] : queue;
        Require(queue.Length <= 80 && Input.IsName(stem, 80, "_-"),
            $"{key}.queue", queue, "1 to 80 letters, digits, underscores and hyphens, optionally ending in .fifo");
        Require(!AppNames.IsReservedQueue(queue),
            $"{key}.queue", queue, "another queue, since names of this form are reserved for apps' own queues");
    }

    static void CheckTopic(string key, string filter)
    {
        Require(Topics.IsFilter(filter) && Topics.Split(filter).Group is null,
            $"{key}.topic", filter, "an MQTT topic or filter such as \"till/+\"");
        CheckLiteral($"{key}.topic", filter);
    }

    /// <summary>The text becomes part of a policy, where wildcards and variables cannot be escaped.</summary>
    static void CheckLiteral(string key, string text) => Require(
        text.Length <= PatternCharsMax && !text.Any(c => c is '*' or '?' || char.IsControl(c))
            && !text.Contains("${", StringComparison.Ordinal),
        key, text, $"at most {PatternCharsMax} characters without *, ?, ${{ or control characters");

    static void CheckPath(string key, string path) => Require(AppPaths.Normalize(path) == path && path.Length > 0,
        key, path, "a relative path with forward slashes, without . or ..");

    public static void Require(bool holds, string key, string value, string rule)
    {
        if (!holds)
            throw new Refusal(Refusal.Invalid, $"{key} is {AppPaths.Quote(value)}, but must be {rule}");
    }
}
