using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Settings;

/// <summary>The table service that holds the servers' shared settings, and lets one server at a time restart for them.
/// It does not interpret a setting: each server decides which ones it accepts.</summary>
sealed class SettingsService(TableTransaction tx, Input input)
{
    public const int BytesMax = 128 << 10;
    public const long RestartMsMax = 5 * TimeSpan.MillisecondsPerMinute;

    static readonly TimeSpan WatchMax = TimeSpan.FromSeconds(20);

    NetworkSettings? Stored => tx.Get<NetworkSettings>(NetworkSettings.Key);

    RestartLease? Restart => tx.Get<RestartLease>(RestartLease.Key) is { } lease
        && Math.Abs(tx.Now - lease.Began) < RestartMsMax ? lease : null;

    public JsonObject Run(string action)
    {
        switch (action)
        {
            case nameof(SettingsCalls.Get):
                break;
            case nameof(SettingsCalls.Watch):
                if (Stored?.Revision == input.Number("Revision", 0, long.MaxValue))
                    tx.Waits = (NetworkSettings.Key, WatchMax);
                break;
            case nameof(SettingsCalls.Change):
                Change(SettingsJson.Default.Decode<SettingsChange>(input));
                break;
            case nameof(SettingsCalls.BeginRestart):
                BeginRestart(SettingsJson.Default.Decode<RestartRequest>(input));
                break;
            case nameof(SettingsCalls.EndRestart):
                if (Restart?.Member == SettingsJson.Default.Decode<RestartRequest>(input).Member)
                    tx.Remove(RestartLease.Key);
                break;
            default:
                throw Refusal.UnknownAction(action);
        }
        return SettingsJson.Default.ToOutput(new SettingsState(IsSupported: true, Stored, Restart));
    }

    void Change(SettingsChange change)
    {
        tx.RequireAdminSpace();
        var stored = Stored
            ?? new(0, change.Initial.ToDictionary(static one => one.Key, static one => new SharedValue(one.Value, 0)));
        // With the time, revisions keep rising after the table is restored from an older copy.
        var revision = change.Changes.Count == 0 ? stored.Revision : Math.Max(stored.Revision + 1, tx.Now);
        var values = stored.Values.ToDictionary();
        foreach (var (path, text) in change.Changes)
            values[path] = new(text, revision);
        tx.Put(NetworkSettings.Key, new NetworkSettings(revision, values));
        if (tx.Rows[NetworkSettings.Key]!.Length > BytesMax)
            throw new Refusal(Refusal.OverLimit, $"shared settings may have {BytesMax >> 10} KiB; shorten a list");
        tx.Wake(NetworkSettings.Key);
    }

    void BeginRestart(RestartRequest request)
    {
        if (Restart is { } other && other.Member != request.Member)
            throw new Refusal(SettingsCalls.NotNow, $"{other.Name} restarts first");
        var count = tx.Members.Count;
        var staying = tx.Members.Reachable.Except(DrainRules.Drained(tx)).Select(static key => $"{key}")
            .Except([request.Member, .. request.Unready]).Count();
        // Of one or two servers, none can restart without a pause.
        if (staying < Math.Min((count / 2) + 1, count - 1))
            throw new Refusal(SettingsCalls.NotNow, $"only {staying} of {count} servers would be left in service");
        tx.Put(RestartLease.Key, new RestartLease(request.Member, request.Name, tx.Now));
    }
}
