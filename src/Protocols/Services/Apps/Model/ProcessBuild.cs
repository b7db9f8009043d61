namespace QuilActors.Protocols.Services.Apps;

/// <summary>A process app as a client has built it.</summary>
/// <param name="Name">Overrides the name in app.conf.</param>
/// <param name="Process">Its commands and archives. Those keys that app.conf has take precedence.</param>
sealed record ProcessBuild(string Name, AppProcess Process)
{
    /// <summary>The content of app.conf, if there is one.</summary>
    public byte[]? Conf { get; init; }

    /// <summary>The name of the process's image. With it, the app's needs decide how the image runs.</summary>
    public string? ImageReference { get; init; }

    /// <summary>The same for an image from an archive, unless the app keeps the plain layout.</summary>
    public string? ArchiveName { get; init; }

    /// <summary>Accepts changes after which a service may start without its data.</summary>
    public bool IsForced { get; init; }

    /// <summary>The values of <c>--outbound</c>; absent keeps those of the live version.</summary>
    public IReadOnlyList<string>? Outbound { get; init; }

    /// <summary>False if a client's JSON has left out a field, or has a null in a list.</summary>
    public bool IsComplete() => this is { Name: not null, Process: not null }
        && HasNoNull([.. Process.Workers.Values, .. Process.Defaults.Values, .. Process.Volumes ?? []])
        && HasNoNull([.. Process.Scratch ?? []])
        && Process.Runtimes.All(static one => one is { Packages: { } packages }
            && HasNoNull([one.Name, one.Version, .. packages]))
        && IsComplete(Process.Image) && (Process.Tcp ?? []).All(static one => one is { Target.Service: not null })
        && Process.Stack is null or { Services: not null, Web: null or { Service: not null } }
        && Process.Stack?.Choices?.IsWellFormed() != false
        && (Process.Stack?.Services ?? []).All(IsComplete);

    /// <summary>Combines the build, its app.conf and the flags of earlier deploys.</summary>
    /// <param name="live">Null for a new app.</param>
    /// <param name="parse">Reads app.conf, with a manifest that supplies absent values.</param>
    /// <param name="opens">Whether a new app gets <see cref="AppProcess.IsOpenByDefault"/>.</param>
    public AppManifest Resolve(
        AppManifest? live, Func<byte[], AppManifest, AppManifest> parse, bool opens = false, FlagAdvice? advice = null)
    {
        var isOpen = live is null ? opens && !Process.IsCompose : live.Process?.IsOpenByDefault == true;
        var flag = Process.PublicFlag ?? live?.Process?.PublicFlag ?? live?.Site?.PublicFlag;
        var memory = Process.IsCompose ? AppStack.DefaultMemoryBytes : AppProcess.DefaultMemoryBytes;
        var manifest = parse(Conf ?? [], new()
        {
            Name = Name,
            Http = AppHttp.Private with { IsPublic = flag ?? false },
            Limits = AppLimits.Default with { MemoryBytes = memory },
            Outbound = Process.IsCompose || isOpen ? ["*"] : [],
            OutboundFlag = Outbound is null ? null : OutboundChoice.Parse(Outbound),
            Process = (Process.IsCompose ? Process : Inheriting(live?.Process)) with
            { PublicFlag = flag, MustAnswer = true },
        });
        var isStrict = manifest.Process!.IsStrict ?? (live?.Process is { } earlier ? earlier.IsStrict : true);
        manifest = manifest with
        { Process = manifest.Process with { IsStrict = isStrict, IsOpenByDefault = isOpen ? true : null } };
        if (!Process.IsCompose)
        {
            var process = AddOns.Complete(manifest.Process!, manifest.Limits);
            if ((ImageReference ?? (ImageStack.HasPlainLayout(live?.Process) ? null : ArchiveName)) is { } name)
                process = ImageStack.Arrange(process, name, Process.Image, live?.Process);
            manifest = manifest with { Process = process };
        }
        if (!IsForced && live?.Process?.Stack is { } running && manifest.Process!.Stack is { } next)
            StackHazards.RequireNone(Name, running, next, advice);
        // Where an earlier flag and app.conf disagree, the app is private.
        var isPublic = Process.PublicFlag ?? (flag != false && manifest.Http.IsPublic);
        return manifest with { Name = Name, Http = manifest.Http with { IsPublic = isPublic } };
    }

    static bool IsComplete(ImageConfig? image) => image is null
        || (image is { Entrypoint: { } entry, Cmd: { } cmd, Environment: { } env }
            && HasNoNull([image.Platform, image.WorkingDirectory, .. entry, .. cmd, .. env.Values])
            && HasNoNull([.. image.Volumes ?? [], .. image.Health?.Command ?? []]));

    static bool IsComplete(StackService? service) => service is not null && IsComplete(service.Image)
        && HasNoNull([service.Name, service.Reference, .. service.Aliases, .. service.DroppedCapabilities])
        && HasNoNull([.. service.Entrypoint ?? [], .. service.Command ?? [], .. service.Health?.Command ?? []])
        && HasNoNull([.. service.Environment.Values, .. service.Exports.Values, .. service.ExtraHosts.Values])
        && HasNoNull([.. service.Networks ?? []])
        && service.Mounts.All(static one => one is { Path: not null })
        && service.Files.All(static one => one is { Path: not null, Content: not null })
        && service.DependsOn.All(static one => one is { Service: not null });

    static bool HasNoNull(string?[] values) => Array.TrueForAll(values, static value => value is not null);

    /// <summary>A deploy that does not repeat a flag keeps the data that the flag gave the app.</summary>
    AppProcess Inheriting(AppProcess? live) => live is { IsCompose: true }
        ? throw new Refusal(Refusal.Invalid, $"'{Name}' runs from a Compose file, and this deploy would drop its "
            + $"services; deploy that file, or first run `quil app rm {Name}`, which keeps the volume")
        : Process with
        {
            HasDatabase = Process.HasDatabase || live?.HasDatabase == true,
            Volumes = VolumeFolders.Normalize([.. Process.Volumes ?? [], .. ImageStack.VolumesOf(live)]),
            Stack = AddOns.StackOf([.. AddOns.In(Process), .. AddOns.In(live)]),
        };
}
