using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Changes after which a service would start without its data, or get the app's URL unasked.</summary>
static partial class StackHazards
{
    /// <param name="live">With its commands.</param>
    /// <exception cref="Refusal">With a line for each such change.</exception>
    public static void RequireNone(string app, AppStack live, AppStack next, FlagAdvice? advice = null)
    {
        advice ??= FlagAdvice.Command;
        var hazards = next.Services
            .SelectMany(one => live.Find(one.Name) is { } had ? Of(app, had, one, advice) : []).ToList();
        if (MovesUrl(live, next))
        {
            hazards.Add($"the app's URL would now lead to {next.Web}; keep it as it is with "
                + $"{advice.Flag("--web", live.Web?.ToString() ?? "none")}, "
                + $"or confirm the change with {advice.Flag("--web", $"{next.Web}")}");
        }
        if (hazards is [_, ..])
            throw new Refusal(Refusal.Invalid, string.Join('\n', hazards));
    }

    /// <summary>Warnings for a live version that has not recorded whether it had an <c>--env-file</c>.</summary>
    public static IEnumerable<string> ChangedVariables(AppStack? live, AppStack? next)
    {
        if (live is not { Choices: null } || next is not { Choices.EnvFiles: [] })
            return [];
        var names = next.Services.SelectMany(service => service.Environment
            .Where(one => (live.Find(service.Name)?.Environment.GetValueOrDefault(one.Key) ?? one.Value) != one.Value))
            .Select(one => one.Key).Distinct().ToList();
        return names is [] ? [] : [$"this version changes {string.Join(", ", names)}; if the live one was deployed "
            + "with --env-file or --file, repeat that flag once"];
    }

    /// <summary>The URL may follow a service that was renamed, or a port that was replaced.</summary>
    static bool MovesUrl(AppStack live, AppStack next)
    {
        if (next is not { Choices.IsWebGuessed: true, Web: { } guess } || guess == live.Web)
            return false;
        if (live.Web is not var (name, port))
            return true;
        if (guess.Service != name)
            return next.Find(name) is not null || live.Find(guess.Service) is not null;
        return next.Find(name)?.Ports.Contains(port) == true || live.Find(name)?.Ports.Contains(port) != true;
    }

    [GeneratedRegex(@"--appendonly\W+yes", RegexOptions.IgnoreCase)]
    private static partial Regex RedisLog();

    static IEnumerable<string> Of(string app, StackService live, StackService next, FlagAdvice advice)
    {
        var moves =
            from before in ServiceRules.MountsOf(live)
            join after in ServiceRules.MountsOf(next) on before.Path equals after.Path
            where before is { Source: not null, IsReadOnly: false } && (after.Source ?? before.Source) != before.Source
            select $"{next.Name} keeps {after.Path} in {before.Source}, but would now get {after.Source}, without "
                + $"those files; give the mount its old source, or deploy with {advice.Flag(BuildFlags.Force)}";
        if (PostgresServer.Of(live)?.FindHazard(app, next, advice) is { } unreadable)
            moves = moves.Append(unreadable);
        return !HasRedisLog(next) || HasRedisLog(live) ? moves
            : moves.Append($"{next.Name} would now load only its append-only log, and start empty if it has none; run "
                + $"`quil app run {app} --service {next.Name} -- redis-cli config set appendonly yes`, wait until "
                + $"`info persistence` shows no rewrite in progress, and deploy with {advice.Flag(BuildFlags.Force)}");
    }

    static bool HasRedisLog(StackService service)
        => RedisLog().IsMatch(string.Join(' ', [.. service.Entrypoint ?? [], .. service.Command ?? []]));
}
