namespace QuilActors.Storage.Journal;

/// <summary>The limits of a journal on disk.</summary>
static class JournalLimits
{
    /// <summary>Bytes of one event; a larger one is rejected.</summary>
    public const int EventBytesMax = 8 << 20;

    /// <summary>Rows of one page of a replay.</summary>
    public const int PageRowsMax = 1_000;

    /// <summary>Payload bytes after which a page of a replay ends.</summary>
    public const int PageBytesMax = 16 << 20;

    /// <summary>Bytes of one snapshot.</summary>
    public const int SnapshotBytesMax = 64 << 20;

    /// <summary>Characters of a persistence id.</summary>
    public const int IdCharsMax = 255;

    /// <summary>Characters of a manifest.</summary>
    public const int ManifestCharsMax = 500;

    /// <summary>Characters of a writer's name.</summary>
    public const int WriterCharsMax = 128;

    /// <summary>Characters of a tag.</summary>
    public const int TagCharsMax = 64;

    /// <summary>SQLite's busy timeout in seconds.</summary>
    public const int BusySecondsMax = 30;
}
