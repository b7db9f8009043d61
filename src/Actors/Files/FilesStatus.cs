namespace QuilActors.Actors.Files;

/// <summary>Asks /user/os/files how much it knows of, without catching up with other replicas first. Answer:
/// <see cref="FilesStatus"/>, at once.</summary>
sealed record GetFilesStatus;

/// <param name="Objects">Visible objects in all buckets.</param>
/// <param name="Buckets">Buckets.</param>
sealed record FilesStatus(ulong Objects, int Buckets)
{
    /// <summary>Some shard has not reported its contents yet, so requests wait.</summary>
    public bool IsStarting { get; init; }
}
