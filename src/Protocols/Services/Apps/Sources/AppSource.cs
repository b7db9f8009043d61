namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the builds of an app need beside its files. It may exist before the app. Property names are a stored
/// format.</summary>
/// <param name="Seed">For <see cref="GeneratedVariables"/>.</param>
sealed record AppSource(string App, string Seed)
{
    public const string Prefix = "app-source/";

    /// <summary>See <see cref="BuildFlags"/>.</summary>
    public IReadOnlyList<string> Flags { get => field ?? []; init; }

    /// <summary>The flags of its access, for an administrator's build that creates the app.</summary>
    public IReadOnlyList<string>? FirstFlags { get; init; }

    /// <summary>The folder or Compose file within the source; null for its root.</summary>
    public string? Path { get; init; }

    /// <summary>The values that only builds get, in place of a developer's shell and .env. They come from an uploaded
    /// .env or a <see cref="SourceChange"/>; all others are in the <see cref="VariableList"/>.</summary>
    public IReadOnlyDictionary<string, string> Variables { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary><c>USER:PASSWORD</c>, by registry.</summary>
    public IReadOnlyDictionary<string, string> Logins { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>The pasted Compose file that was last deployed.</summary>
    public string? Compose { get; init; }

    /// <summary>The Git branch of the app itself; null for main or master.</summary>
    public string? Branch { get; init; }

    public GitRepository? Repository { get; init; }

    /// <summary>Null if other branches are not deployed.</summary>
    public PreviewSettings? Previews { get; init; }

    /// <summary>Only this mark allows the app and its data to be removed unasked.</summary>
    public PreviewMark? Preview { get; init; }

    /// <summary>The name of the file that <see cref="Path"/> names; null for a folder.</summary>
    public string? ComposeFile => Path?.Split('.') is [_, .., "yaml" or "yml"] ? Path.Split('/')[^1] : null;

    public static bool IsPreview(TableTransaction tx, string app) => Find(tx, app)?.Preview is not null;

    public static AppSource? Find(TableTransaction tx, string app) => tx.Get<AppSource>(Prefix + app);

    public static AppSource Require(TableTransaction tx, string app) => Find(tx, app) ?? throw new Refusal(
        BuildRows.NoSuchBuild, $"no member has built '{app}'; push to it, or run `quil app deploy --remote`");

    public static AppSource FindOrNew(TableTransaction tx, string app)
    {
        const int SourcesMax = 10_000;
        if (Find(tx, app) is { } known)
            return known;
        if (!AppNames.IsValid(app))
            throw Input.Wrong("the name of an app", $"up to {AppNames.CharsMax} letters, digits and inner hyphens");
        tx.RequireFewer(Prefix, SourcesMax, "apps with builds");
        tx.RequireAdminSpace();
        return new(app, NewSecret(tx));
    }

    public static string NewSecret(TableTransaction tx) => Convert.ToHexStringLower(tx.RandomBytes(16));

    public bool IsProduction(string branch) => Branch is null ? branch is "main" or "master" : branch == Branch;

    /// <summary>Through a shared cache, a token's build could run code in an administrator's.</summary>
    public string CacheOf(bool isByAdmin) => $"{App}.{AppPassword.HashOf($"{Seed} {isByAdmin}")[..12]}";

    /// <summary>Describes those that only an administrator can replace.</summary>
    public IEnumerable<string> SecretNames() =>
    [
        .. Variables.Keys.Select(static name => $"{name} (build variable)"),
        .. Logins.Keys.Select(static host => $"{host} (registry login)"),
        .. Previews?.Variables.Keys.Select(static name => $"{name} (variable of previews)") ?? [],
        .. Repository?.Token is null ? [] : (string[])["the repository's token"],
        .. Repository is null ? [] : (string[])["the webhook's secret at the Git host"],
        "SERVICE_* (generated variables, if its Compose file uses any)",
    ];

    public void Save(TableTransaction tx) => tx.Put(Prefix + App, this);

    public override string ToString() => App;
}

/// <param name="Token">A password, or <c>USER:PASSWORD</c>; null for a public repository.</param>
sealed record GitRepository(string Url, string? Token, string HookSecret)
{
    public override string ToString() => Url;
}

/// <summary>What the previews of an app get.</summary>
sealed record PreviewSettings
{
    /// <summary>The app whose data each new preview starts with; null for none.</summary>
    public string? DataFrom { get; init; }

    /// <summary>The names of the app's variables, secrets and registries that previews get too.</summary>
    public IReadOnlyList<string> Shared { get => field ?? []; init; }

    /// <summary>The origins that previews may reach.</summary>
    public IReadOnlyList<string> Outbound { get => field ?? []; init; }

    /// <summary>Variables for previews only. Responses have empty values.</summary>
    public IReadOnlyDictionary<string, string> Variables { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>Generated; a request cannot set it.</summary>
    public string? Password { get; init; }
}

/// <param name="IsFetched">Whether its branch is in the parent's repository.</param>
sealed record PreviewMark(string Parent, string Branch, long Expires, bool IsFetched)
{
    /// <summary>The names of the secrets that its last deploy gave it.</summary>
    public IReadOnlyList<string> Given { get => field ?? []; init; }
}
