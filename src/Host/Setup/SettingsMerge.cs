using QuilActors.Hocon;
using QuilActors.Protocols.Services.Settings;

namespace QuilActors.Host.Setup;

/// <summary>The rules by which values move between a server's settings and its network's.</summary>
static class SettingsMerge
{
    /// <summary>The server's values for the shared paths.</summary>
    public static Dictionary<string, string> SharedValues(this ServerSettings own)
    {
        var values = ServerHome.ValuesOf(own).Where(static one => SharedPaths.Settable.Contains(one.Key))
            .ToDictionary();
        (values[SharedPaths.Domain], values[SharedPaths.Email]) = (own.Domain, own.Email);
        values[SharedPaths.Directory] = own.AcmeDirectory.AbsoluteUri;
        if (own.AcmeRoots is { } roots)
            values[SharedPaths.Roots] = roots;
        return values;
    }

    /// <summary>Takes what has changed since the server's revision. Its other values stay, even if they differ.
    /// </summary>
    public static ServerSettings Following(this ServerSettings own, NetworkSettings network)
    {
        var changes = SharedPaths.Options.Concat(SharedPaths.Settable)
            .Select(path => (Path: path, Value: network.Values.GetValueOrDefault(path) ?? new(null, 0)))
            .Where(one => one.Value.Revision > own.Revision)
            .ToDictionary(static one => one.Path, static one => one.Value.Text);
        return own.With(changes) with { Revision = network.Revision, Unsent = null };
    }

    /// <summary>Takes all of the network's values.</summary>
    public static ServerSettings Matching(this ServerSettings own, NetworkSettings network)
        => (own with { Revision = ServerSettings.New }).Following(network);

    /// <summary>Ignores paths that are not shared. Null removes a value.</summary>
    /// <exception cref="HoconException">A value is malformed.</exception>
    public static ServerSettings With(this ServerSettings own, IReadOnlyDictionary<string, string?> changes)
    {
        var (values, isChanged) = (ServerHome.ValuesOf(own), false);
        foreach (var (path, text) in changes)
        {
            if (!SharedPaths.Settable.Contains(path) || text == values.GetValueOrDefault(path))
                continue;
            isChanged = true;
            if (text is not null && SettingPairs.Parse($"{path}={text}").TryGetValue(path, out var literal))
                values[path] = literal;
            else
                values.Remove(path);
        }
        var directory = changes.GetValueOrDefault(SharedPaths.Directory);
        return own with
        {
            Domain = changes.GetValueOrDefault(SharedPaths.Domain) ?? own.Domain,
            Email = changes.GetValueOrDefault(SharedPaths.Email) ?? own.Email,
            AcmeDirectory = Uri.TryCreate(directory, UriKind.Absolute, out var url) ? url : own.AcmeDirectory,
            AcmeRoots = changes.GetValueOrDefault(SharedPaths.Roots, own.AcmeRoots),
            Sets = isChanged ? SettingPairs.ToSets(values) : own.Sets,
        };
    }

    /// <summary>Marks what <c>quil server init</c> has changed or named, so that the node sends it.</summary>
    /// <param name="before">Null if the home had no settings.</param>
    public static ServerSettings EditedFrom(this ServerSettings own, ServerSettings? before, IEnumerable<string> named)
    {
        var (old, now) = (before?.SharedValues() ?? [], own.SharedValues());
        var unsent = old.Except(now).Concat(now.Except(old)).Select(static one => one.Key)
            .Concat(named.Where(SharedPaths.Contains)).Concat(before?.Unsent ?? []).ToHashSet();
        // Roots belong to one CA.
        if (unsent.Overlaps([SharedPaths.Directory, SharedPaths.Roots]))
            unsent.UnionWith([SharedPaths.Directory, SharedPaths.Roots]);
        return own with
        {
            Revision = before?.Revision ?? ServerSettings.New,
            Unsent = unsent.Count == 0 ? null : [.. unsent.Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>What a new server takes from the member that admits it.</summary>
    public static ServerSettings ForNewServer(this ServerSettings member) => member with
    {
        Sets = SettingPairs.ToSets(ServerHome.ValuesOf(member, readsFiles: false)
            .Where(static one => SharedPaths.IsCopiedAtJoin(one.Key))),
        Revision = ServerSettings.New,
        Unsent = null,
    };

    /// <summary>The paths that <see cref="ForNewServer"/> leaves out.</summary>
    public static string[] NotCopied(this ServerSettings member) => [.. ServerHome.ValuesOf(member, readsFiles: false)
        .Keys.Where(static one => !SharedPaths.IsCopiedAtJoin(one))];
}
