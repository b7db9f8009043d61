namespace QuilActors.Protocols.Services.Apps;

/// <summary>Names the flags of <c>quil app deploy</c> as the caller of a deploy can pass them.</summary>
/// <param name="App">Empty for the command.</param>
sealed record FlagAdvice(DeployCaller Caller, string App)
{
    /// <summary>A variable of a build's sandbox.</summary>
    public const string Variable = "QUIL_BUILD_CALLER";

    public static FlagAdvice Command { get; } = new(DeployCaller.Command, "");

    /// <summary>Whether a member builds it, and so has no other files than the source.</summary>
    public bool IsOnMember => App != "";

    /// <param name="build">Null unless a member builds it.</param>
    public static FlagAdvice Of(BuildClaim? build) => build is null ? Command : new(build.Caller, build.App);

    /// <param name="text">From <see cref="ToString"/>; null for the command.</param>
    public static FlagAdvice Parse(string? text)
        => text?.Split(':') is [var name, var app] && Enum.TryParse<DeployCaller>(name, out var caller)
            ? new(caller, app) : Command;

    /// <summary>A phrase that can follow "with".</summary>
    /// <param name="name">Such as <c>--web</c>.</param>
    public string Flag(string name, string? value = null)
    {
        var quoted = value is null || !value.AsSpan().ContainsAny("* ") ? value : $"'{value}'";
        var (typed, bare) = (value is null ? name : $"{name} {quoted}", name.TrimStart('-'));
        var option = value is null ? bare : $"{bare}={quoted}";
        return (Caller, name) switch
        {
            (DeployCaller.Command, _) => typed,
            // Without the hyphens, it only allows another history.
            (DeployCaller.Push, BuildFlags.Force) => $"-o {name}",
            (DeployCaller.Push, _) => $"-o {option}",
            (DeployCaller.Form, BuildFlags.Public) => $"a tick in {Name(name)}",
            (DeployCaller.Form, BuildFlags.Private) => $"no tick in {Name(name)}",
            (DeployCaller.Form, "--database") => $"SQLite in {Name(name)}",
            (DeployCaller.Form, _) when FieldOf(name) is not null => $"{value ?? "a value"} in {Name(name)}",
            (DeployCaller.Form, _) => $"{(value is null ? bare : $"{bare}={value}")} in the field Flags",
            (_, BuildFlags.Public or BuildFlags.Private or BuildFlags.Outbound) => Quil($"access {App} {typed}"),
            (_, BuildFlags.Force or BuildFlags.DiscardFiles or BuildFlags.AdoptData or "--pull")
                => Quil($"builds repeat {App} {typed}"),
            (_, BuildFlags.DryRun or BuildFlags.Reset) => Quil($"deploy --remote {typed}"),
            _ => Quil($"source {App} --flag {option}"),
        };

        static string Quil(string words) => '`' + $"quil app {words}" + '`';
    }

    /// <summary>Names a flag that the caller has passed.</summary>
    public string Name(string flag) => Caller switch
    {
        DeployCaller.Command => flag,
        DeployCaller.Push => Flag(flag),
        DeployCaller.Form when FieldOf(flag) is { } label => $"the field {label}",
        _ => $"the flag {flag.TrimStart('-')}",
    };

    public override string ToString() => $"{Caller}:{App}";

    /// <summary>The label in the dashboard's forms; null if the flag has no field of its own.</summary>
    static string? FieldOf(string flag) => flag switch
    {
        BuildFlags.Public or BuildFlags.Private => "Public",
        "--database" or "--with" => "Database",
        "--web" => "Web service",
        BuildFlags.Outbound => "Outbound access",
        _ => null,
    };
}
