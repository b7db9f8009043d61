using QuilActors.Storage.Blobs;

namespace QuilActors.Host.Setup;

/// <summary>Recognises disk-full errors.</summary>
static class FullDisk
{
    /// <summary>What to do about it.</summary>
    public const string Hint = "free space on it; a network that is up gives back what `quil fs rm` deletes";

    /// <summary>Whether the exception was caused by a full disk.</summary>
    public static bool Is(Exception exception) => DiskFull.Is(exception);
}
