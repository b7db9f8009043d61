using System.Text;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The stored outputs of one object, with their <see cref="TaskRecord"/>.</summary>
/// <param name="requireLease">Throws once the part is no longer this member's. It precedes all writes, so that a member
/// that was cut off, or whose job was cancelled, does not overwrite the outputs of a later job.</param>
sealed class TaskOutputs(
    IAppObjects objects, string bucket, TaskKeys keys, Func<Task> requireLease, CancellationToken cancel)
{
    const int ParallelWrites = 8;

    /// <summary>The paths of the recorded outputs that still exist unchanged.</summary>
    readonly List<string> _intact = [];
    TaskRecord? _record;

    public TaskKeys Keys => keys;

    /// <summary>Call it first.</summary>
    /// <returns>The record of the last run, if all its outputs are intact.</returns>
    public async Task<TaskRecord?> LoadAsync()
    {
        _intact.Clear();
        if ((_record = await ReadRecordAsync()) is not { Outputs: var outputs })
            return null;
        for (string? after = null; _intact.Count < outputs.Count;)
        {
            var page = await objects.ListAsync(IAppObjects.Root, bucket, keys.Folder, after, cancel);
            if (page.Count == 0)
                return null;
            _intact.AddRange(
                from item in page
                let path = item.Key[keys.Folder.Length..]
                where outputs.GetValueOrDefault(path) == item.ETag
                select path);
            after = page[^1].Key;
        }
        return _record;
    }

    /// <summary>Replaces the outputs. It deletes only what the last run has recorded and nobody has changed.</summary>
    public async Task StoreAsync(TaskRecord record, IReadOnlyList<TaskFile> files, string log)
    {
        await requireLease();
        await DeleteSurplusAsync(record);
        if (record.HasLog)
            await PutAsync(keys.Log, Encoding.UTF8.GetBytes(log));
        else if (_record is { HasLog: true })
            await objects.DeleteAsync(IAppObjects.Root, bucket, keys.Log, cancel);
        // If this run is interrupted, the next one must know which files it has left.
        if (files.Count > 1)
            await PutAsync(keys.Record, (record with { Fingerprint = null }).Encode());
        foreach (var (number, chunk) in files.Chunk(ParallelWrites).Index())
        {
            if (number > 0)
                await requireLease();
            await Task.WhenAll(chunk.Select(file => PutAsync(keys.Folder + file.Path, file.Content)));
        }
        if (_record is { Fingerprint: null })
            await objects.DeleteAsync(IAppObjects.Root, bucket, keys.Error, cancel);
        await PutAsync(keys.Record, record.Encode());
    }

    /// <summary>Earlier outputs stay.</summary>
    public async Task StoreErrorAsync(string text)
    {
        await requireLease();
        var failed = new TaskRecord(Fingerprint: null, _record?.Outputs ?? new Dictionary<string, string>());
        await PutAsync(keys.Record, (failed with { HasLog = _record is { HasLog: true } }).Encode());
        await PutAsync(keys.Error, Encoding.UTF8.GetBytes(text));
    }

    async Task DeleteSurplusAsync(TaskRecord next)
    {
        if (_intact.TrueForAll(next.Outputs.ContainsKey))
            return;
        // A user may have changed them while the task ran.
        await LoadAsync();
        foreach (var surplus in _intact.Except(next.Outputs.Keys))
            await objects.DeleteAsync(IAppObjects.Root, bucket, keys.Folder + surplus, cancel);
    }

    async Task<TaskRecord?> ReadRecordAsync()
    {
        try
        {
            var found = await objects.GetAsync(IAppObjects.Root, bucket, keys.Record, TaskRecord.BytesMax, cancel);
            return found is null ? null : TaskRecord.Parse(found.Content.Span);
        }
        catch (Refusal refusal) when (refusal.Code is IAppObjects.TooLarge or IAppObjects.Unreadable
            && !BlockFailures.MayBeTemporary(refusal.Reason))
        {
            return null;
        }
    }

    Task<bool> PutAsync(string key, ReadOnlyMemory<byte> content)
        => objects.PutAsync(IAppObjects.Root, bucket, key, content, onlyIfAbsent: false, cancel);
}
