namespace QuilActors.Protocols.Services.Apps;

/// <summary>Which services of an app reach each other, and by which names, as under Docker Compose.</summary>
/// <param name="project">The app's name.</param>
sealed class StackNetworks(string project, AppProcess process)
{
    public const string Default = "default";

    readonly bool _isSeparated = process is { IsStrict: true, Stack: { } stack } && Separates(stack);

    public static IReadOnlyList<string> Of(StackService service) => service.Networks ?? [Default];

    /// <summary>Whether one shared network would let a service reach more than its file allows.</summary>
    static bool Restricts(AppStack? stack)
        => stack is not null && (Separates(stack) || stack.Services.Any(one => one.IsInternal == true));

    /// <summary>For an app that has not chosen its isolation, or whose networks or limits have no effect.</summary>
    public static IEnumerable<string> Warnings(AppProcess process)
    {
        const string remedy = "set `strict-isolation = on` in app.conf";
        if (process.IsStrict != true && Restricts(process.Stack))
            yield return $"the networks are merged, and none is internal; to honour them, {remedy}";
        if (process.IsStrict != true && process.Stack?.Services.Any(one => (one.Processors ?? one.Threads) > 0) == true)
            yield return $"cpus and pids_limit are ignored; to honour them, {remedy}";
        if (process.IsStrict is null)
        {
            yield return "the app has no strict isolation: it cannot read its limits, files in memory do not "
                + $"count, and fewer system calls are filtered; {remedy}, or `off` to keep this";
        }
    }

    /// <summary>Drops the settings that have no effect, so that they restart nothing.</summary>
    public StackService Apply(StackService service) => service with
    {
        Networks = _isSeparated ? Of(service) : null,
        IsInternal = process.IsStrict == true ? service.IsInternal : null,
    };

    /// <param name="from">The networks of the sandbox that asks; null for all.</param>
    public StackService? Find(string host, IReadOnlyList<string>? from)
    {
        var reached = process.Stack!.Services.Where(one => Shared(one, from).Any()).ToList();
        return Named(reached, host) ?? reached.SelectMany(one => Shared(one, from)).Distinct()
            .SelectMany(network => new[] { $".{project}_{network}", $".{project.Replace('-', '_')}_{network}" }
                .Where(suffix => host.EndsWith(suffix, StringComparison.OrdinalIgnoreCase))
                .Select(suffix => Named(reached.FindAll(one => Of(one).Contains(network)), host[..^suffix.Length])))
            .FirstOrDefault(one => one is not null);
    }

    /// <summary>The answer to a reverse lookup; null if the service is out of reach.</summary>
    public string? FullNameOf(string service, IReadOnlyList<string>? from)
        => process.Stack!.Find(service) is { } found && Shared(found, from).FirstOrDefault() is { } network
            ? $"{project}-{service}-1.{project}_{network}" : null;

    static bool Separates(AppStack stack)
        => stack.Services.Any(one => stack.Services.Any(other => !Shared(one, Of(other)).Any()));

    static IEnumerable<string> Shared(StackService service, IReadOnlyList<string>? networks)
        => networks is null ? Of(service) : Of(service).Intersect(networks);

    /// <summary>An app's name has hyphens where that of its project had underscores.</summary>
    StackService? Named(List<StackService> services, string host) => ServiceRules.FindByHost(services, host)
        ?? services.Find(one => host.Replace('_', '-')
            .Equals($"{project}-{one.Name.Replace('_', '-')}-1", StringComparison.OrdinalIgnoreCase));
}
