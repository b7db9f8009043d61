using System.Text.Json.Serialization;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Builds the calls that a member makes for a host, and the two that only hosts make. In each, the host is the
/// key that the handshake of its connection has proved.</summary>
static class HostedCalls
{
    public const string Service = "app-hosted";

    /// <summary>The error code for any call of a host that the table records as removed.</summary>
    public const string Removed = "HostRemoved";

    /// <summary>For the call of a host. The largest is a report with the last lines of a process.</summary>
    public const int InputBytesMax = 512 << 10;

    public const int NameBytesMax = 64;

    /// <summary>A host's call. See <see cref="HostAssignment.Read"/>.</summary>
    public static Call Assignment(AssignmentRequest request)
        => new Call(Service, nameof(Assignment), Call.Root, "", HostedJson.Default.Encode(request)).Idempotent();

    /// <summary>A host's call, which its member carries out: it moves the oldest batch rows into a segment, unless they
    /// follow the sequence. Returns whether it did.</summary>
    public static Call StoreSegment(DatabaseLease lease, long upTo)
        => new(Service, nameof(StoreSegment), Call.Root, "", HostedJson.Default.Encode(new SegmentOrder(lease, upTo)));

    /// <param name="call">Only its service, action and input count.</param>
    public static Call Forward(Bytes32 host, Call call) => For(host, nameof(Forward), Fields.Join(writer =>
    {
        writer.Text(call.Service);
        writer.Text(call.Action);
        writer.Bytes(call.Input);
    }));

    /// <param name="key">Or the prefix of a listing.</param>
    public static Call AdmitRead(Bytes32 host, string key) => For(host, nameof(AdmitRead), new ObjectRequest(key));

    /// <summary>Counts the object's bytes. Returns an <see cref="UploadPermit"/>.</summary>
    public static Call AdmitWrite(Bytes32 host, string key, long bytes)
        => For(host, nameof(AdmitWrite), new ObjectRequest(key, bytes));

    /// <summary>Like <see cref="AdmitWrite"/>.</summary>
    /// <param name="order">The input of <see cref="StoreSegment"/>.</param>
    public static Call AdmitSegment(Bytes32 host, byte[] order) => For(host, nameof(AdmitSegment), order).Idempotent();

    /// <summary>Returns the <see cref="AppFile"/>.</summary>
    public static Call AdmitArchive(Bytes32 host, string sha256)
        => For(host, nameof(AdmitArchive), new ObjectRequest(sha256));

    /// <summary>Follows <see cref="UploadPermit.MustCount"/>.</summary>
    /// <param name="bytes">The sum of <see cref="HostUploadBudget.CostOf"/> for all objects under the prefix.</param>
    public static Call Count(Bytes32 host, string prefix, long bytes)
        => For(host, nameof(Count), new ObjectRequest(prefix, bytes));

    public static T Read<T>(Answer answer) => HostedJson.Default.Decode<T>(answer);

    static Call For(Bytes32 host, string action, ObjectRequest request)
        => For(host, action, HostedJson.Default.Encode(request)).Idempotent();

    static Call For(Bytes32 host, string action, byte[] input) => new(Service, action, Call.Root, "",
        Fields.Join(writer =>
        {
            writer.B32(host);
            writer.Bytes(input);
        }));
}

sealed record ObjectRequest(string Key, long Bytes = 0);

sealed record SegmentOrder(DatabaseLease Lease, long UpTo);

sealed record UploadPermit
{
    /// <summary>If set, nothing is admitted yet. The member counts the objects under this prefix, and asks again.
    /// </summary>
    public string? MustCount { get; init; }

    /// <summary>For a segment; null if there are no rows to store.</summary>
    public DatabaseRow? Database { get; init; }

    /// <summary>Is set with <see cref="Database"/>.</summary>
    public DatabaseLease? Lease { get; init; }
}

/// <summary>The rows and calls of hosted apps. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AssignmentRequest))]
[JsonSerializable(typeof(ObjectRequest))]
[JsonSerializable(typeof(SegmentOrder))]
[JsonSerializable(typeof(UploadPermit))]
[JsonSerializable(typeof(UploadRow))]
[JsonSerializable(typeof(AppFile))]
[JsonSerializable(typeof(IReadOnlyList<MemberDisk>))]
sealed partial class HostedJson : JsonSerializerContext;
