using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Proving;

/// <summary>The settings for resuming long runs after a crash: checkpoints in the journal, stride forms as
/// blobs.</summary>
/// <param name="Blobs">The node's blob store.</param>
/// <param name="DifficultyMin">Runs of fewer squarings begin again after a crash.</param>
/// <param name="CheckpointSquarings">Squarings between two checkpoints, at least.</param>
/// <param name="CheckpointSeconds">Seconds between two checkpoints, at least.</param>
sealed record VdfResume(
    IBlobStore Blobs, uint DifficultyMin = VdfResume.DifficultyDefault,
    uint CheckpointSquarings = 1 << 17, double CheckpointSeconds = 1)
{
    /// <summary>Some seconds of work.</summary>
    public const uint DifficultyDefault = 1 << 17;

    /// <summary>Checkpoint writes in flight. At the limit a checkpoint is skipped, and the next one includes its
    /// forms.</summary>
    public const int OutstandingMax = 2;

    /// <summary>Forms of one checkpoint: 8 MiB at 2048 bits.</summary>
    public const int FormsMax = 1 << 15;
}
