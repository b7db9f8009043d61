using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The node's requests to a helper. A change needs a new <see cref="ChildProcess.VolumeVerb"/>.</summary>
enum VolumeVerb
{
    Status,
    Reuse,
    Resume,
    Clear,
    BeginBulk,
    Replay,
    CloseGaps,
    Save,
    Attach,
    Detach,
    FirstChanges,
    NextChanges,
    Seed,
    DeleteFile,
    FileSize,
    JudgeWrites,
    EndRescue,

    // A descriptor comes with these: the FUSE device, or a socket for the content.
    Mount,
    Import,
    Export,
    ReadFile,
    WriteFile,

    // These have their own channel, so that rounds do not wait for them.
    FirstOfSnapshot,
    NextOfSnapshot,
    Extents,
}

/// <param name="SpareBytes">See <see cref="LocalCopy.SetLimits"/>.</param>
readonly record struct VolumeRequest(VolumeVerb Verb, long BytesMax, long? SpareBytes)
{
    /// <inheritdoc cref="LocalCopy.Shares"/>
    public bool Shares { get; init; }

    /// <summary>The size of the <see cref="ExtentRequest"/> with which the body begins.</summary>
    public int HeadBytes { get; init; }
}

readonly record struct VolumeReply(VolumeState State, long UnreadBytes, bool IsMounted)
{
    /// <summary>The body is a <see cref="VolumeRefusal"/>.</summary>
    public bool IsRefused { get; init; }

    /// <summary>The size of the body's chunk before compression.</summary>
    public int RecordBytes { get; init; }

    public bool HasMore { get; init; }

    /// <inheritdoc cref="IPageReader.IsBulk"/>
    public bool IsBulk { get; init; }

    public ExtentUsage Usage { get; init; }
}

/// <param name="Body">A large one is from <see cref="ObjectBuffers"/>.</param>
readonly record struct VolumeAnswer(VolumeReply Reply, ArraySegment<byte> Body);

sealed record VolumeRefusal(string Code, string Message)
{
    /// <returns>Null if the helper must end.</returns>
    public static VolumeRefusal? Of(Exception fault) => fault switch
    {
        Refusal refusal => new(refusal.Code, refusal.Message),
        UnreadableExtentException { IsDamage: true } => new(UnreadableExtentException.Code, fault.Message),
        UnreadableExtentException => new(Refusal.Unavailable, fault.Message),
        _ => null,
    };
}

/// <param name="KeepsMount">Services are running on other folders.</param>
sealed record SeedRequest(VolumeSeed[] Seeds, int HiddenMax, bool KeepsMount = false);

[JsonSerializable(typeof(VolumeCheckpoint))]
[JsonSerializable(typeof(VolumeRefusal))]
[JsonSerializable(typeof(SeedRequest))]
[JsonSerializable(typeof(BatchObjects))]
[JsonSerializable(typeof(IdMap))]
[JsonSerializable(typeof(ExtentRequest))]
[JsonSerializable(typeof(SelectedObject[]))]
[JsonSerializable(typeof(NamedFiles))]
[JsonSerializable(typeof(CheckpointHeader))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(long))]
sealed partial class VolumeJson : JsonSerializerContext
{
    public static byte[] Encode<T>(T body) => JsonSerializer.SerializeToUtf8Bytes(body, typeof(T), Default);

    public static T Decode<T>(ReadOnlySpan<byte> body) => (T)JsonSerializer.Deserialize(body, typeof(T), Default)!;
}
