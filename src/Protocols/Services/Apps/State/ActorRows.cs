namespace QuilActors.Protocols.Services.Apps;

/// <summary>Exists for each app that has actor rows.</summary>
/// <param name="Bytes">The memory of those rows.</param>
/// <param name="WakeAt">The time of the app's one table alarm, which serves all of its actors.</param>
sealed record ActorUsageRow(string App, long Bytes = 0, long? WakeAt = null)
{
    /// <summary>Null unless the app has adopted the rows. See <see cref="KeptActors.Origin"/>.</summary>
    public long? Origin { get; init; }
}

/// <summary>The rows of one app's actors, with their memory accounted for. Keys are relative to the app.</summary>
sealed class ActorRows(TableTransaction tx, string app, long serial)
{
    readonly string _prefix = PrefixOf(tx.Get<ActorUsageRow>(UsageKey(serial))?.Origin ?? serial);

    public TableTransaction Transaction => tx;

    public string App => app;

    public long Serial => serial;

    /// <summary>The bytes that this transaction has added; negative if it has freed some.</summary>
    public long Growth { get; private set; }

    /// <returns>Null if the app has no actor rows.</returns>
    public static ActorRows? Find(TableTransaction tx, long serial)
        => tx.Get<ActorUsageRow>(UsageKey(serial)) is { } usage ? new(tx, usage.App, serial) : null;

    /// <summary>Gives the rows to a new app. Its first table alarm finds the alarms that are due.</summary>
    public static void Adopt(TableTransaction tx, AppRow app, KeptActors kept)
    {
        tx.Put(UsageKey(app.Serial), new ActorUsageRow(app.Name, kept.Bytes) { Origin = kept.Origin });
        Find(tx, app.Serial)!.Save(wakeAt: tx.Now);
    }

    public static void Discard(TableTransaction tx, KeptActors kept)
    {
        tx.Put(TableTransaction.ActorBytesKey, tx.Get<long>(TableTransaction.ActorBytesKey) - kept.Bytes);
        tx.Discard(PrefixOf(kept.Origin));
    }

    public byte[]? this[string key] => tx.Rows[_prefix + key];

    public T? Get<T>(string key) => tx.Get<T>(_prefix + key);

    public int Count(string prefix) => tx.Rows.CountUnder(_prefix + prefix);

    /// <summary>The keys with a prefix, in order and without that prefix.</summary>
    public IEnumerable<string> Keys(string prefix, string from = "")
        => tx.Rows.Under(_prefix + prefix, from).Select(row => row.Key[(_prefix.Length + prefix.Length)..]);

    public void Put<T>(string key, T value) => Measure(() => tx.Put(_prefix + key, value));

    public void PutBytes(string key, byte[] value) => Measure(() => tx.PutBytes(_prefix + key, value));

    public void Remove(string key) => Measure(() => tx.Remove(_prefix + key));

    /// <summary>A dynamic threshold, as for the shared buffer of a switch: an app may use as much as it leaves free.
    /// The largest app is therefore refused first, and there is always room for a small one.</summary>
    public void RequireSpace()
    {
        if (Growth <= 0)
            return;
        var own = tx.Get<ActorUsageRow>(UsageKey(serial))?.Bytes ?? 0;
        var available = ActorLimits.TotalBytesMax - (tx.Get<long>(TableTransaction.ActorBytesKey) - own);
        if (own + Growth > available / 2)
        {
            throw new Refusal(Refusal.OverLimit, $"the actors of the app {app} have reached their limit of "
                + $"{available / 2097152.0:0.#} MiB, which is half of what other apps leave of "
                + $"{ActorLimits.TotalBytesMax >> 20} MiB; remove some with `quil app actor rm`");
        }
    }

    /// <summary>Ends the changes: updates the totals and moves the table alarm.</summary>
    public void Save(long? wakeAt)
    {
        var before = tx.Get<ActorUsageRow>(UsageKey(serial)) ?? new(app);
        var after = before with { Bytes = before.Bytes + Growth, WakeAt = wakeAt };
        if (Growth != 0)
            tx.Put(TableTransaction.ActorBytesKey, tx.Get<long>(TableTransaction.ActorBytesKey) + Growth);
        if (after.Bytes == 0)
            tx.Remove(UsageKey(serial));
        else if (after != before)
            tx.Put(UsageKey(serial), after);
        if (before.WakeAt is { } previous && previous != wakeAt)
            tx.ClearAlarm(previous, ActorStateService.Alarm, $"{serial}");
        if (wakeAt is { } next && next != before.WakeAt)
            tx.SetAlarm(next, ActorStateService.Alarm, $"{serial}");
        Growth = 0;
    }

    /// <summary>Takes the rows from their app, and stops their alarms.</summary>
    public KeptActors Detach()
    {
        Save(wakeAt: null);
        var usage = tx.Get<ActorUsageRow>(UsageKey(serial))!;
        tx.Remove(UsageKey(serial));
        return new(usage.Origin ?? serial, usage.Bytes);
    }

    static string UsageKey(long serial) => $"app-actors/{serial:x}";

    static string PrefixOf(long serial) => UsageKey(serial) + "/";

    void Measure(Action change)
    {
        var before = tx.Rows.Bytes;
        change();
        Growth += tx.Rows.Bytes - before;
    }
}
