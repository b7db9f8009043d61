using System.Text.RegularExpressions;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Changes after which a service would start without its data, and look healthy.</summary>
static partial class StackHazards
{
    /// <param name="live">With its commands.</param>
    /// <exception cref="Refusal">With a line for each such change.</exception>
    public static void RequireNone(string app, AppStack live, AppStack next)
    {
        var hazards = next.Services.SelectMany(one => live.Find(one.Name) is { } had ? Of(app, had, one) : []).ToList();
        if (hazards is [_, ..])
            throw new Refusal(Refusal.Invalid, string.Join('\n', hazards));
    }

    [GeneratedRegex(@"--appendonly\W+yes", RegexOptions.IgnoreCase)]
    private static partial Regex RedisLog();

    static IEnumerable<string> Of(string app, StackService live, StackService next)
    {
        var moves =
            from before in ServiceRules.MountsOf(live)
            join after in ServiceRules.MountsOf(next) on before.Path equals after.Path
            where before is { Source: not null, IsReadOnly: false } && (after.Source ?? before.Source) != before.Source
            select $"{next.Name} keeps {after.Path} in {before.Source}, but would now get {after.Source}, without "
                + "those files; give the mount its old source, or deploy with --force";
        return !HasRedisLog(next) || HasRedisLog(live) ? moves
            : moves.Append($"{next.Name} would now load only its append-only log, and start empty if it has none; run "
                + $"`quil app run {app} --service {next.Name} -- redis-cli config set appendonly yes`, wait until "
                + "`info persistence` shows no rewrite in progress, and deploy with --force");
    }

    static bool HasRedisLog(StackService service)
        => RedisLog().IsMatch(string.Join(' ', [.. service.Entrypoint ?? [], .. service.Command ?? []]));
}
