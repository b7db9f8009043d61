using QuilActors.Host.Apps;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files;
using QuilActors.Sandbox;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Encryption;

/// <summary>Encrypts or decrypts what a stopped node has stored. The journal's state changes first and is marked
/// complete last, so the node can start after any interruption, and a repeated run continues.</summary>
static class NodeConversion
{
    public const string Plain = "plain", Partial = "partly encrypted", Mismatch = "mismatch";

    /// <summary>Also works while the node runs.</summary>
    public static async Task<string> DescribeAsync(NodeSettings settings) => await ReadStateAsync(settings) switch
    {
        null => "no journal",
        var state when new EncryptionRecord(settings.Node).Contradicts(state) => Mismatch,
        { IsComplete: false } => Partial,
        { IsOn: true } => "encrypted",
        _ => Plain,
    };

    /// <param name="progress">Gets the number of rows converted so far.</param>
    /// <exception cref="SetupException">The node runs, its settings forbid it, or its disk or database failed.
    /// </exception>
    public static async Task RunAsync(NodeSettings settings, bool isOn, Action<long> progress, CancellationToken cancel)
    {
        if (settings.Encryption.IsOn == !isOn)
        {
            throw new SetupException($"the settings of {settings.Node.Name} would undo this at its next start",
                "set quil.encryption.at-rest to auto", SetupFault.Conflict);
        }
        var cleanups = new Stack<Func<ValueTask>>();
        try
        {
            if (HasJournal(settings))
            {
                var mode = isOn ? EncryptionMode.On : EncryptionMode.Off;
                var store = await StoreSetup.OpenStoppedAsync(
                    settings with { Encryption = new(mode) { IsConverting = true } },
                    NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile), cleanups.Push);
                await ConvertAsync(store, settings.Node.Data, progress, cancel);
                new EncryptionRecord(settings.Node).Write(store.Encryption with { IsComplete = true });
            }
            else if (!isOn)
                new EncryptionRecord(settings.Node).Delete();
            StorageEncryption.SetDefault(Path.GetDirectoryName(settings.Node.GenesisFile)!, isOn);
        }
        catch (JournalFullException e)
        {
            throw new SetupException(e.Cause, "the data folder and $TMPDIR each need room for a copy of the journal; "
                + "free that and repeat the command", SetupFault.DiskFull);
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
        finally
        {
            while (cleanups.TryPop(out var end))
                await end();
        }
    }

    static async Task ConvertAsync(StoreSetup store, string data, Action<long> progress, CancellationToken cancel)
    {
        var database = store.Actors.Database!;
        if (Directory.Exists(data))
        {
            StorageEncryption.PrepareIndexes(database, data);
            DeleteAppCaches(Path.Combine(data, "apps"), database.Cipher.Key!);
        }
        if (store.Encryption.IsComplete)
        {
            await database.Vacuum(cancel);
            return;
        }
        await new JournalConversion(database, progress).RunAsync(cancel);
        await (store.Encryption with { IsComplete = true }).WriteAsync(database);
    }

    static void DeleteAppCaches(string apps, StorageKey key)
    {
        var encrypted = new EncryptedCopies(Path.Combine(apps, EncryptedCopies.FolderName), key, SpareBytes, Fail);
        new EncryptedVolumes(key, SpareBytes, Fail).EncryptAll(Path.Combine(apps, "volumes"));
        encrypted.EncryptAll(Path.Combine(apps, "databases"));
        foreach (var folder in Directory.Exists(apps) ? Directory.GetDirectories(apps) : [])
        {
            if (Path.GetFileName(folder) == "databases")
                LastCopies.DeleteOthers(folder);
            else if (Path.GetFileName(folder) is not (EncryptedCopies.FolderName or "volumes"))
                FileTree.Delete(folder);
        }

        long SpareBytes() => DiskUsage.SpareOf(apps, DiskUse.ExistingData);

        static void Fail(string problem)
            => throw new SetupException(problem, "then repeat the command", SetupFault.DiskFull);
    }

    static async Task<EncryptionState?> ReadStateAsync(NodeSettings settings)
    {
        try
        {
            if (settings.Journal.Store == JournalStoreSetting.Sqlite)
                return HasJournal(settings) ? await SavedJournal.ReadEncryptionAsync(FileOf(settings)) : null;
            await using var store = await StoreSetup.OpenToReadAsync(
                settings.Journal.Postgres, NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile));
            return await EncryptionState.ReadAsync(store.Database);
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    static bool HasJournal(NodeSettings settings)
        => settings.Journal.Store == JournalStoreSetting.Postgres || File.Exists(FileOf(settings));

    static string FileOf(NodeSettings settings) => Path.Combine(settings.Node.Data, DataFolder.JournalFile);
}
