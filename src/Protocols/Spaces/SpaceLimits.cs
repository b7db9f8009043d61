using QuilActors.Protocols.Comms;

namespace QuilActors.Protocols.Spaces;

/// <summary>The limits of the format in docs/reference/spaces.md.</summary>
static class SpaceLimits
{
    public const int EntryBytesMax = 256 << 10;
    public const int ContentBytesMax = 192 << 10;

    /// <summary>A chat's message, or a graph's update without parts.</summary>
    public const int MessageBytesMax = 64 << 10;

    /// <summary>A line of N-Quads, with its line feed. No term has a limit of its own.</summary>
    public const int StatementBytesMax = Hypergraph.Rdf.QuadLineReader.LineBytesMax;

    public const int NameBytesMax = 128;
    public const int MembersMax = 128, ForgetfulMembersMax = 32;
    public const int SeedsMax = 4_096;

    /// <summary>This bounds the steps of the chain that a relay can cause by claiming a gap.</summary>
    public const int EpochEntriesMax = 16_384;

    /// <summary>A welcome has the secret of each epoch, and must fit into an entry of the personal space.</summary>
    public const int EpochsToInviteMax = 4_000;

    public const int PartsMax = 256;

    /// <summary>With its length, a full piece needs no padding.</summary>
    public const int PieceBytesMax = (1 << 20) - sizeof(uint);

    public const int PartBytesMax = (1 << 20) + Seal.WrapBytes;
    public const long StreamBytesMax = 1L << 30;
    public const int WelcomeBytesMax = 256 << 10;
    public const int ClaimBytes = 16;
    public const int PageBytesMax = 4 << 20;

    public static readonly TimeSpan InvitationLife = TimeSpan.FromDays(7);

    /// <summary>The age at which a writer in a forgetful chat replaces its keys.</summary>
    public static readonly TimeSpan ForgetfulKeyLife = TimeSpan.FromDays(7);

    /// <summary>How long a device keeps entries, in order to upload them again after a restore.</summary>
    public static readonly TimeSpan KeptForRestores = TimeSpan.FromDays(7);

    public static readonly TimeSpan KeepMax = TimeSpan.FromDays(100 * 365);
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);
}
