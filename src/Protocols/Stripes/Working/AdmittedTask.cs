using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A blob in a worker's memory. It does not change once it is complete.</summary>
sealed class StagedBlob(int length)
{
    public byte[] Content { get; } = new byte[length];

    public int Received { get; set; }

    public bool IsCompiled { get; set; }

    public Instant UsedAt { get; set; }
}

/// <summary>A task at a worker, from its admission until its result has been fetched.</summary>
/// <param name="blobs">In the order of <see cref="WorkRequest.Run.Blobs"/>.</param>
sealed class AdmittedTask(HeldDeal deal, WorkRequest.Run order, StagedBlob[] blobs)
{
    public HeldDeal Deal => deal;

    public WorkRequest.Run Order => order;

    public IReadOnlyList<StagedBlob> Blobs => blobs;

    public StagedBlob Module => blobs[1];

    public WorkState State { get; set; } = WorkState.Staging;

    /// <summary>Its account wants no result. It keeps its core until it has stopped.</summary>
    public bool IsCancelled { get; set; }

    /// <summary>The part of the signed result that has not been fetched.</summary>
    public ReadOnlyMemory<byte> Unsent { get; set; }

    /// <summary>When its upload began, or its result became ready.</summary>
    public Instant TransferFrom { get; set; }

    public Instant AdvancedAt { get; set; }

    public WorkStatus Status
        => Array.FindIndex(blobs, static blob => blob.Received < blob.Content.Length) is >= 0 and var index
            ? new(WorkState.Staging, (byte)index, blobs[index].Received)
            : new(State, Bytes: Unsent.Length);

    /// <summary>Null if the blobs are malformed, or are not what was ordered. It may run on any thread.</summary>
    public WasiTask? Decode()
    {
        // All accounts share compilations by this name.
        if (!Module.IsCompiled && JoinedHash.Of(Module.Content) != order.Module.Name)
            return null;
        var reader = new CanonicalReader(blobs[0].Content);
        var files = new CanonicalReader(blobs[2].Content);
        if (!files.Complete && files.U8() != SharedFiles.FormatVersion)
            return null;
        var task = WasiTask.Read(ref reader) with
        {
            Shared = files.Complete ? [] : TaskFile.ReadAll(ref files, TaskLimits.SharedFilesMax),
        };
        return reader.Complete && files.Complete && (task.Module, task.Fuel) == (order.Module.Name, order.Fuel)
            && task.InputBytes <= TaskLimits.DataBytesMax && WasiTask.FindBadPath(task.Shared) is null ? task : null;
    }
}
