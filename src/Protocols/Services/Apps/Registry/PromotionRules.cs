namespace QuilActors.Protocols.Services.Apps;

/// <summary>Puts the code of one app's version into another app's live version. All that is not named here stays the
/// target's, so a promotion never carries access, data or secrets across.</summary>
static class PromotionRules
{
    const string NoCode = "a database without code";

    /// <param name="takesSettings">Whether the source's vars and schedules replace the target's.</param>
    /// <exception cref="Refusal">The code does not fit the target.</exception>
    public static AppManifest Apply(AppManifest source, AppManifest target, bool takesSettings)
    {
        if (source.Function is not null || target.Function is not null)
            throw new Refusal(Refusal.Invalid, "a Lambda function is not promoted; move its alias instead");
        if (KindOf(source) != KindOf(target) || KindOf(source) == NoCode)
            throw Misfit(source, target, $"it is {KindOf(source)}, and '{target.Name}' is {KindOf(target)}");
        if (source.Process?.Stack is { } stack && source.Process.IsCompose
            && !stack.Services.Select(NameOf).ToHashSet().SetEquals(target.Process!.Stack!.Services.Select(NameOf)))
            throw Misfit(source, target, "the two have different services");
        if (target.Process is { IsCompose: true, Stack: { } own })
        {
            StackHazards.RequireNone(
                target.Name, own, own with { Services = [.. WithImages(own, source.Process!.Stack!)] });
        }
        return target with
        {
            Main = source.Main,
            Code = source.Code,
            Runtime = source.Runtime,
            WarmUp = source.WarmUp,
            Site = target.Site is { Bucket: not null } ? target.Site
                : source.Site is { Bucket: null } site ? site with { PublicFlag = target.Site?.PublicFlag } : null,
            Http = target.Http with { Routes = source.Http.Routes },
            Bindings = [.. target.Bindings.Where(one => !IsActor(one)), .. source.Bindings.Where(IsActor)],
            Process = source.Process is { } process ? WithCode(target.Process!, process) : null,
            Vars = takesSettings ? source.Vars : target.Vars,
            Triggers = !takesSettings ? target.Triggers
                : [.. target.Triggers.Where(one => !IsSchedule(one)), .. source.Triggers.Where(IsSchedule)],
        };
    }

    /// <summary>What the code was tested with, and now lacks.</summary>
    /// <param name="next">The result of <see cref="Apply"/>.</param>
    public static IEnumerable<string> Notes(AppManifest source, AppManifest next)
    {
        List<string> settings =
        [
            .. source.Vars.Except(next.Vars).Select(static one => $"vars.{one.Key}"),
            .. source.Triggers.Where(IsSchedule).Except(next.Triggers)
                .Select(static one => $"the schedule '{one.Source}'"),
        ];
        if (settings is [_, ..])
            yield return $"not taken from '{source.Name}': {string.Join(", ", settings)}; --with-settings takes them";
        List<string> lacking =
        [
            .. source.Bindings.Select(static one => one.Name).Except(next.Bindings.Select(static one => one.Name))
                .Select(static name => $"bindings.{name}"),
            .. AddOns.In(source.Process).Select(NameOf).Except(AddOns.In(next.Process).Select(NameOf)),
            .. ImageStack.VolumesOf(source.Process).Except(ImageStack.VolumesOf(next.Process))
                .Select(static path => $"the volume {path}"),
        ];
        if (lacking is [_, ..])
            yield return $"'{next.Name}' lacks {string.Join(", ", lacking)}; only a deploy of its own adds that";
        if (next.Process is { IsCompose: true })
            yield return "only the images were taken; the services keep their commands, variables and mounted files";
    }

    static string NameOf(StackService service) => service.Name;

    static bool IsActor(AppBinding binding) => binding.Kind == BindingKind.Actor;

    static bool IsSchedule(AppTrigger trigger) => trigger.Kind == TriggerKind.Schedule;

    /// <summary>A build knows whether its app has a SQLite database.</summary>
    static string KindOf(AppManifest manifest) => manifest.Process switch
    {
        null => manifest.Main is null ? "a site" : "a Wasm app",
        { IsCompose: true } => "a Compose project",
        { HasOnlyAddOns: true } => NoCode,
        { HasOwnCode: false } => "an image that runs as a stack",
        { HasDatabase: true } => "a process app with a SQLite database",
        _ => "a process app",
    };

    static Refusal Misfit(AppManifest source, AppManifest target, string cause) => new(
        Refusal.Invalid, $"'{source.Name}' cannot be promoted, because {cause}; deploy '{target.Name}' itself");

    static AppProcess WithCode(AppProcess target, AppProcess source) => target.IsCompose
        ? target with { Stack = target.Stack! with { Services = [.. WithImages(target.Stack, source.Stack!)] } }
        : target with
        {
            Web = source.Web,
            Release = source.Release,
            Workers = source.Workers,
            Archives = source.Archives,
            Image = source.Image,
            ImageReference = source.ImageReference,
            Runtimes = source.Runtimes,
            Platform = source.Platform,
            Defaults = source.Defaults,
            IsJava = source.IsJava,
            Health = source.Health,
            MustAnswer = source.MustAnswer,
            StopTime = source.StopTime,
            Scratch = source.Scratch,
            Grant = source.Grant,
            Stack = target.HasOwnCode ? target.Stack : WithOwnImage(target, source.Stack!),
        };

    static IEnumerable<StackService> WithImages(AppStack target, AppStack source) =>
        from service in target.Services
        let tested = source.Find(service.Name)!
        select service with
        {
            Reference = tested.Reference,
            Digest = tested.Digest,
            Image = tested.Image,
            Archives = tested.Archives,
            Grant = tested.Grant,
        };

    /// <summary>For the stack of <see cref="ImageStack"/>, whose release command is a service.</summary>
    static AppStack WithOwnImage(AppProcess target, AppStack source)
    {
        var (mounts, addOns) = (target.Stack!.Find(AppProcess.WebType)!.Mounts, AddOns.In(target).ToList());
        var own = source.Services.Where(static one => one.IsApp).Select(one => one with
        {
            Mounts = mounts,
            DependsOn = one.DependsOn is [{ Service: AppProcess.ReleaseType }] ? one.DependsOn
                : addOns.ConvertAll(static other => new ServiceDependency(other.Name, DependencyCondition.Healthy)),
        });
        return target.Stack with { Services = [.. own, .. addOns], Web = source.Web };
    }
}
