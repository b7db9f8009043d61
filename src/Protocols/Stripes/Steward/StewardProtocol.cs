using System.Text.Json;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What the steward is to do before it reports. The numbers are sent.</summary>
[Flags]
enum StewardOrders : byte
{
    None = 0,
    Survey = 1,
    Audit = 2,
    VerifyAll = 4,
    DropUnknown = 8,

    /// <summary>Uploads wait for space, so blocks must not wait for a full stripe.</summary>
    Flush = 16,
}

/// <summary>A piece that a reader could not use.</summary>
readonly record struct SuspectPiece(Bytes32 Holder, Bytes32 Root, HolderLapse Lapse);

/// <summary>A member's request to another member's steward. Without orders it is answered at once.</summary>
sealed record StewardRequest(StewardOrders Orders, IReadOnlyList<SuspectPiece> Suspects)
{
    public const string ProtocolId = "/quilactors/steward/1";
    public const int SuspectsMax = 32, BytesMax = 4 << 10;

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8((byte)Orders);
        writer.Count(Suspects.Count);
        foreach (var (holder, root, lapse) in Suspects)
        {
            writer.B32(holder);
            writer.B32(root);
            writer.U8((byte)lapse);
        }
    });

    public static StewardRequest? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var request = new StewardRequest((StewardOrders)reader.U8(),
            reader.List(SuspectsMax, 2 * Bytes32.Length,
                static (ref r) => new SuspectPiece(r.B32(), r.B32(), (HolderLapse)r.U8())));
        return reader.Complete ? request : null;
    }
}

/// <summary>The answer to a <see cref="StewardRequest"/>.</summary>
/// <param name="IsEligible">False if the member has failed to reach a majority or enough holders.</param>
/// <param name="Status">Names no steward unless it comes from a survey.</param>
/// <param name="Unreadable">The first unreadable stripes, if the request had orders.</param>
sealed record StewardReport(bool IsEligible, StorageStatusView Status, IReadOnlyList<Bytes32> Unreadable)
{
    public const int UnreadableMax = 8_192, BytesMax = 1 << 20;

    public static StewardReport Idle { get; } = new(true, new StorageStatusView(), []);

    public static StewardReport Failed(string reason) => Idle.WithFailure(reason);

    public StewardReport WithFailure(string reason) => new(false,
        Status with { Problems = [$"nothing is striped, repaired or deleted: {reason}", .. Status.Problems] }, []);

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.Flag(IsEligible);
        Canonical.WriteHashes(writer, Unreadable);
        writer.Bytes(JsonSerializer.SerializeToUtf8Bytes(Status, StorageJson.Default.StorageStatusView));
    });

    public static StewardReport? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (isEligible, unreadable) = (reader.Flag(), Canonical.ReadHashes(ref reader, UnreadableMax));
        try
        {
            return JsonSerializer.Deserialize(reader.Bytes(BytesMax), StorageJson.Default.StorageStatusView)
                is { Holders: not null, Work: not null, Problems: not null } status && reader.Complete
                ? new StewardReport(isEligible, status, unreadable)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
