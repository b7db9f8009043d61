namespace QuilActors.Cli.Apps;

/// <summary>Compose's rules for override files and <c>extends</c>: mappings are merged, lists are appended, and
/// commands and scalars are replaced.</summary>
static class ComposeMerge
{
    /// <summary>Rewrites the keys of a service that have several forms, so that any two can be merged.</summary>
    public static YamlValue Normalize(YamlValue service)
        => service is YamlMap map ? map.Select(static (key, value) => LongForm(key, value) with { Tag = value.Tag })
            : service;

    /// <summary>What is tagged <c>!reset</c> stays in the result until <see cref="WithoutResets"/>.</summary>
    public static YamlValue Merge(YamlValue? earlier, YamlValue later, string key = "") => (earlier, later) switch
    {
        (null or { Tag: YamlValue.Reset }, _) or (_, { Tag: YamlValue.Reset or YamlValue.Override }) => later,
        (YamlMap first, YamlMap second) when key is "environment" or "args"
            => YamlMap.Of(first.At, first.Pairs().Concat(second.Pairs())),
        (YamlMap first, YamlMap second) => YamlMap.Of(
            first.At, first.Pairs().Concat(second.Select((name, value) => Merge(first[name], value, name)).Pairs())),
        (not YamlMap, _) when key is "command" or "entrypoint" or "test" => later,
        (YamlList first, YamlList second) => new YamlList(first.At, [.. first.Items, .. second.Items]),
        _ => later.IsNull ? earlier : later,
    };

    public static YamlValue WithoutResets(YamlValue value) => value switch
    {
        YamlMap map => map.Where(static (_, one) => one.Tag != YamlValue.Reset)
            .Select(static (_, one) => WithoutResets(one)),
        YamlList list => list with { Items = [.. list.Items.Where(static one => one.Tag != YamlValue.Reset)] },
        _ => value,
    };

    static YamlValue LongForm(string key, YamlValue value) => (key, value) switch
    {
        ("environment" or "args" or "labels" or "depends_on" or "networks", YamlList list)
            when list.Items.All(static item => item is YamlScalar { Text: not null })
            => YamlMap.Of(list.At, list.Items.Cast<YamlScalar>().Select(Assignment)),
        ("extra_hosts", YamlMap hosts) => new YamlList(hosts.At, [.. hosts.Pairs().SelectMany(HostLines)]),
        ("env_file" or "tmpfs", YamlScalar { Text: not null }) => new YamlList(value.At, [value]),
        ("build", YamlScalar { Text: not null }) => YamlMap.Of(value.At, ("context", value)),
        ("build", YamlMap) => Normalize(value),
        _ => value,
    };

    static (string, YamlValue) Assignment(YamlScalar item)
    {
        var parts = item.Text!.Split('=', 2);
        return (parts[0], item with { Text = parts.ElementAtOrDefault(1), Spelling = null });
    }

    static IEnumerable<YamlValue> HostLines((string Name, YamlValue Addresses) host)
        => ((host.Addresses as YamlList)?.Items ?? [host.Addresses])
            .Select(one => one is YamlScalar address ? address with { Text = $"{host.Name}={address.Text}" } : one);
}
