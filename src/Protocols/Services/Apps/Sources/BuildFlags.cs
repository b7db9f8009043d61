namespace QuilActors.Protocols.Services.Apps;

/// <summary>The options of <c>quil app deploy</c> that a build takes, each as one word such as
/// <c>--volume=/data</c>.</summary>
static class BuildFlags
{
    public const string DryRun = "--dry-run", Public = "--public", Private = "--private", Image = "--image";
    public const string Reset = "--reset-flags", NoBuild = "--no-build", Force = "--force", File = "--file";
    public const string Outbound = "--outbound", Build = "--build", Context = "--context", Pool = "--pool";
    public const string DiscardFiles = "--discard-files", AdoptData = "--adopt-data";
    const int CountMax = 32, CharsMax = 300;

    /// <summary>These are not kept with the source. Repeating one could undo a later decision.</summary>
    static readonly string[] ForOneBuild = [Public, Private, DryRun, "--pull", Force, Reset, DiscardFiles, AdoptData];

    static readonly string[] Switches = [.. ForOneBuild, "--database", NoBuild];
    static readonly string[] WithValue =
        [Image, "--volume", "--with", "--web", File, "--profile", Outbound, Build, Context, Pool];

    public static string NameOf(string flag) => flag.Split('=')[0];

    public static bool IsLasting(string flag)
        => !ForOneBuild.Contains(flag) && !IsAccess(flag) && NameOf(flag) != Pool;

    /// <summary>Whether it is a part of an <see cref="AccessChange"/>, which each version passes on.</summary>
    public static bool IsAccess(string flag) => NameOf(flag) is Public or Private or Outbound;

    /// <returns>Null if there is no such flag.</returns>
    public static List<string>? OutboundIn(IEnumerable<string> flags)
        => flags.Where(static one => NameOf(one) == Outbound).ToList() is [_, ..] all
            ? OutboundChoice.Parse(all.Select(static one => one[(Outbound.Length + 1)..])) : null;

    /// <returns>Null if there is no such flag.</returns>
    public static string? PoolIn(IEnumerable<string> flags)
        => flags.LastOrDefault(static one => NameOf(one) == Pool)?[(Pool.Length + 1)..];

    /// <summary>Whether a version passes it on to the app's next deploy.</summary>
    public static bool IsRecorded(string flag)
        => IsLasting(flag) && NameOf(flag) is not (Image or NoBuild or Build or Context);

    /// <summary>The source's flags after an administrator's build. The image of a build without files is a
    /// registry's, which would take the place of each later commit. A version does not record where its Compose
    /// files lie.</summary>
    public static List<string> KeptAfter(AppSource source, BuildRow build) => Of(source, build).FindAll(
        one => IsLasting(one)
            && (NameOf(one) is Image or File or Build or Context ? build.HasFiles : source.Flags.Contains(one)));

    public static void Check(IReadOnlyList<string> flags)
    {
        if (flags.Count > CountMax || !flags.All(IsValid))
        {
            throw Input.Wrong("the flags of a build",
                $"up to {CountMax} of {string.Join(", ", Switches.Concat(WithValue.Select(one => $"{one}=VALUE")))}");
        }
        OutboundIn(flags);
    }

    public static List<string> Merge(IEnumerable<string> earlier, IReadOnlyList<string> later)
        => [.. earlier.Where(one => !later.Select(SettingOf).Contains(SettingOf(one))), .. later];

    public static List<string> Of(AppSource source, BuildRow build)
        => Merge(build.Flags.Contains(Reset) ? [] : source.Flags, build.Flags);

    /// <summary>The source's flags, over those that a version has recorded.</summary>
    public static List<string> Over(IEnumerable<string> recorded, AppSource source)
        => Merge(recorded.Where(one => NameOf(one) != File || source.ComposeFile is null), source.Flags);

    /// <summary>Those that give a new app the data and the services of this one.</summary>
    public static IEnumerable<string> Of(AppProcess? process) => process switch
    {
        null => [],
        { IsCompose: true, Stack.Choices: var choices } => Of(choices ?? new()),
        _ =>
        [
            .. Enumerable.Repeat("--database", process.HasDatabase ? 1 : 0),
            .. Each("--volume", ImageStack.VolumesOf(process)),
            .. Each("--with", AddOns.In(process).Select(AddOns.ChoiceOf)),
        ],
    };

    public static IEnumerable<string> Of(ComposeChoices choices) =>
    [
        .. Each("--web", choices.Web is { } web ? [web] : []),
        .. Each(File, choices.Files),
        .. Each("--profile", choices.Profiles),
    ];

    static string SettingOf(string flag)
        => NameOf(flag) == Build ? Image : flag == Private ? Public : NameOf(flag);

    static IEnumerable<string> Each(string name, IEnumerable<string>? values)
        => values?.Select(value => $"{name}={value}") ?? [];

    static bool IsValid(string? flag) => flag is { Length: <= CharsMax } && !flag.Any(char.IsControl)
        && (Switches.Contains(flag) || (flag.Split('=', 2) is [var name, [_, ..]] && WithValue.Contains(name)));
}
