namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Finds the subscriptions that match a topic, and remembers them for one transaction.</summary>
sealed class RouteCache(TableTransaction tx)
{
    readonly Dictionary<string, List<(string Key, Subscription Subscription)>> _known = [];
    int _checkedChanges;

    /// <summary>The matching rows of the filter index, in the order of their keys.</summary>
    /// <param name="from">The key at which to resume.</param>
    public IEnumerable<(string Key, Subscription Subscription)> Of(string topic, string? from)
    {
        for (; _checkedChanges < tx.Changes.Count; _checkedChanges++)
        {
            if (tx.Changes[_checkedChanges].Key.StartsWith(BrokerRows.Filters, StringComparison.Ordinal))
                _known.Clear();
        }
        return from is null && _known.TryGetValue(topic, out var known) ? known : Read(topic, from ?? "");
    }

    IEnumerable<(string Key, Subscription Subscription)> Read(string topic, string from)
    {
        var found = new List<(string Key, Subscription Subscription)>();
        var prefixes = Topics.FiltersOf(topic, path => tx.Rows.CountUnder(BrokerRows.Filters + path) > 0)
            .ConvertAll(filter => $"{BrokerRows.Filters}{filter}\0");
        prefixes.Sort(StringComparer.Ordinal);
        foreach (var prefix in prefixes)
        {
            var isBegun = from.StartsWith(prefix, StringComparison.Ordinal);
            if (!isBegun && string.CompareOrdinal(prefix, from) < 0)
                continue;
            foreach (var row in tx.Rows.Under(prefix, isBegun ? from[prefix.Length..] : ""))
            {
                found.Add((row.Key, tx.Read<Subscription>(row)));
                yield return found[^1];
            }
        }
        if (from.Length == 0)
            _known[topic] = found;
    }
}
