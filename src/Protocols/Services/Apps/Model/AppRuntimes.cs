namespace QuilActors.Protocols.Services.Apps;

/// <summary>A runtime is one revision of the APIs that a guest sees. A version keeps the runtime with which its code
/// was uploaded, because the values that it has stored may depend on that runtime's faults.</summary>
static class AppRuntimes
{
    public const int First = 1, Latest = 2;

    /// <summary>Gives uploaded code the runtime that its settings name, or else the latest.</summary>
    public static AppManifest Select(AppManifest manifest) => manifest with
    {
        Runtime = !manifest.IsWasm || manifest.Runtime == First ? null : manifest.Runtime ?? Latest,
    };

    /// <summary>What the deployer must know if the settings name no runtime.</summary>
    public static string? NoteOn(AppManifest selected, AppManifest? live)
        => selected.IsJavaScript && live is { IsJavaScript: true, HasFirstRuntime: true }
            ? $"the app moved from runtime 1 to {Latest}, which changes some results of crypto.subtle; if it has "
                + "stored hashes or ciphertexts, read the upgrade guide, or set `runtime = 1` in app.conf"
            : null;
}
