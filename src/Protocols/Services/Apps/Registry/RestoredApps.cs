using System.Text.Json;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A restored network starts no app, since the original may still run, and would send the same mail.</summary>
static class RestoredApps
{
    /// <summary>Disables the app of this row, and leaves any other row as it is.</summary>
    public static Row Hold(Row row)
    {
        if (!row.Key.StartsWith(AppRows.Prefix, StringComparison.Ordinal)
            || JsonSerializer.Deserialize(row.Value, RegistryJson.Default.AppRow) is not { IsDisabled: false } app)
            return row;
        app = app with { IsDisabled = true, IsRestored = true };
        return row with { Value = JsonSerializer.SerializeToUtf8Bytes(app, RegistryJson.Default.AppRow) };
    }
}
