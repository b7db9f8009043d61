using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>The limits of a <see cref="TableCache{TState}"/>, for each user and for all together.</summary>
sealed record TableCacheLimits(
    int UserTables = 16, long UserBytes = PageLayout.TableBytesMax,
    int Tables = 1024, long Bytes = 2L * PageLayout.TableBytesMax);

/// <summary>The lookup tables that a node keeps. Readers of a scope share its tables, and each table is charged to the
/// user who had it built. A superseded table stays for the lookups that have begun with it.</summary>
/// <typeparam name="TState">Identifies the data from which a table was built.</typeparam>
sealed class TableCache<TState>(TableCacheLimits limits) where TState : class
{
    readonly TimeSpan _idleMax = TimeSpan.FromMinutes(10);

    /// <summary>The least recently used comes first.</summary>
    readonly List<Entry> _entries = [];

    public bool IsEmpty => _entries.Count == 0;

    /// <summary>The scope's newest table, and the last state for which it is known to be right.</summary>
    public (PageTable Table, TState State)? Newest(LookupScope scope)
        => _entries.Find(entry => entry.State is not null && entry.Scope == scope) is { State: { } state } found
            ? (found.Table, state)
            : null;

    /// <summary>An id alone finds nothing, because permissions are checked for the scope.</summary>
    public PageTable? Use(LookupScope scope, Bytes32 id)
    {
        if (Take(scope, id) is not { } entry)
            return null;
        _entries.Add(entry);
        return entry.Table;
    }

    /// <summary>Makes this the scope's newest table, and evicts others until all limits hold.</summary>
    public void Put(LookupScope scope, PageTable table, TState state, string user, Instant now)
    {
        var newest = Take(scope, table.Layout.Id) ?? new Entry(scope, table, user);
        foreach (var older in _entries.Where(entry => entry.Scope == scope))
            older.State = null;
        (newest.State, newest.LastPut) = (state, now);
        var own = _entries.Where(entry => entry.User == newest.User);
        Evict(own, static _ => 1, limits.UserTables, newest);
        Evict(own, static entry => entry.Table.Layout.TableBytes, limits.UserBytes, newest);
        Evict(_entries, static _ => 1, limits.Tables, newest);
        Evict(_entries, static entry => entry.Table.Layout.TableBytes, limits.Bytes, newest);
        _entries.Add(newest);
    }

    /// <summary>Releases tables with which no lookup has begun recently. Other use does not count, because an old state
    /// keeps compacted files on the disk.</summary>
    public void Expire(Instant now) => _entries.RemoveAll(entry => now - entry.LastPut >= _idleMax);

    Entry? Take(LookupScope scope, Bytes32 id)
    {
        var found = _entries.Find(entry => entry.Table.Layout.Id == id && entry.Scope == scope);
        if (found is not null)
            _entries.Remove(found);
        return found;
    }

    /// <summary>Makes room for an entry at the expense of the user who would then hold the most.</summary>
    void Evict(IEnumerable<Entry> among, Func<Entry, long> cost, long limit, Entry added)
    {
        while (among.ToList() is { Count: > 0 } held && held.Sum(cost) + cost(added) > limit)
        {
            _entries.Remove(held.GroupBy(static entry => entry.User)
                .MaxBy(group => group.Sum(cost) + (group.Key == added.User ? cost(added) : 0))!.First());
        }
    }

    sealed class Entry(LookupScope scope, PageTable table, string user)
    {
        public LookupScope Scope => scope;

        public PageTable Table => table;

        public string User => user;

        /// <summary>Null once it is superseded.</summary>
        public TState? State { get; set; }

        public Instant LastPut { get; set; }
    }
}
