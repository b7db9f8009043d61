using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;

namespace QuilActors.Host.Servers;

/// <summary>Checks the pairs of <c>quil server set</c>.</summary>
static class SettingsRequest
{
    /// <returns>The new values by path; null removes one.</returns>
    /// <exception cref="Refusal">A pair is not valid, or its path is not shared.</exception>
    public static Dictionary<string, string?> Parse(IEnumerable<string> pairs, ServerSettings current)
    {
        try
        {
            var changes = new Dictionary<string, string?>();
            foreach (var pair in pairs)
            {
                if (SettingPairs.Parse(pair) is not { Count: > 0 } values)
                    throw new Refusal(Refusal.Invalid, $"'{pair}' sets nothing; write PATH=VALUE, or PATH=");
                foreach (var (path, text) in values)
                    changes[RequireSettable(path)] = pair.Split('=', 2) is [_, ""] ? null : text;
            }
            var next = current.With(changes);
            return ServerOverrides.In(SettingsFiles.Resolve(next), next).FirstOrDefault() is { } cause
                ? throw new Refusal(Refusal.Invalid, $"{cause}; keep that name in the list") : changes;
        }
        catch (Exception e) when (SettingsFiles.IsFault(e))
        {
            throw new Refusal(Refusal.Invalid, $"{SettingsFiles.Describe(e)}; nothing was changed");
        }
    }

    static string RequireSettable(string path) => SharedPaths.Settable.Contains(path) ? path
        : throw new Refusal(Refusal.Invalid, SharedPaths.Contains(path)
            ? $"{path} has an option of its own; on one server, as root, run `quil server init` with --domain, "
                + "--email or --acme-directory"
            : $"{path} is not a shared setting; see the list in docs/operations/servers.md, or set it as root on each "
                + $"server, with `quil server init --set` or in {ServerHome.SiteFile}");
}
