using System.Text;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>A line of an app's output on a host. The member that stores it adds the time.</summary>
sealed record HostLogLine(string App, long Serial, int Version, string Text)
{
    public static HostLogLine Read(ref CanonicalReader reader) => new(HostMessages.Name(ref reader), reader.I64(),
        (int)reader.U32(), Encoding.UTF8.GetString(reader.Bytes(HostLimits.HostFrameBytesMax)));

    /// <summary>The longest line of a process fits into a frame, even if each character takes three bytes.</summary>
    public HostFrame ToFrame() => HostFrame.Of(HostFrameKind.Log, writer =>
    {
        writer.Text(App);
        writer.I64(Serial);
        writer.U32((uint)Version);
        writer.Text(Text[..Math.Min(Text.Length, OutputLines.LogLineBytesMax + OutputLines.LineBytesMax)]);
    });
}

/// <summary>What an app uses on a host.</summary>
/// <param name="Processor">In microseconds since the host's previous sample.</param>
sealed record HostSample(string App, long Serial, long Processor, long MemoryBytes)
{
    public static HostSample[] ReadAll(ref CanonicalReader reader) => reader.List(HostMessages.AppsMax, sizeof(long),
        static (ref r) => new HostSample(HostMessages.Name(ref r), r.I64(), r.I64(), r.I64()));

    public static HostFrame ToFrame(IReadOnlyList<HostSample> all) => HostFrame.Of(HostFrameKind.Samples, writer =>
    {
        writer.Count(all.Count);
        foreach (var sample in all)
        {
            writer.Text(sample.App);
            writer.I64(sample.Serial);
            writer.I64(sample.Processor);
            writer.I64(sample.MemoryBytes);
        }
    });
}

/// <summary>The answer to a host that joins.</summary>
/// <param name="Name">Empty if it has only checked its token, and is no host yet.</param>
sealed record HostWelcome(string Name, string Pool)
{
    /// <summary>The member's time, which has a frame of its own; null if the member has sent none.</summary>
    public Instant? Time { get; init; }

    public static HostWelcome Read(ref CanonicalReader reader)
        => new(HostMessages.Name(ref reader), HostMessages.Name(ref reader));

    public HostFrame ToFrame() => HostFrame.Of(HostFrameKind.Reply, writer =>
    {
        writer.Text(Name);
        writer.Text(Pool);
    });
}

/// <param name="Addresses">Empty while the member that reports it has no connection to it.</param>
sealed record MemberContact(Bytes32 Key, string Name, IReadOnlyList<Multiaddr> Addresses);

/// <summary>What a host needs from a member, and no row has.</summary>
/// <param name="Members">All current ones.</param>
/// <param name="Network">The encoded settings for its apps' connections and URLs.</param>
sealed record MemberSettings(IReadOnlyList<MemberContact> Members, byte[] Network)
{
    const int MembersMax = 1_024;

    public static MemberSettings Read(ref CanonicalReader reader) => new(
        reader.List(MembersMax, Bytes32.Length,
            static (ref r) => new MemberContact(r.B32(), HostMessages.Name(ref r), AddressList.Read(ref r))),
        reader.Bytes(HostLimits.MemberFrameBytesMax).ToArray());

    public HostFrame ToFrame() => HostFrame.Of(HostFrameKind.Reply, writer =>
    {
        writer.Count(Members.Count);
        foreach (var member in Members)
        {
            writer.B32(member.Key);
            writer.Text(member.Name);
            AddressList.Write(writer, member.Addresses);
        }
        writer.Bytes(Network);
    });
}

/// <summary>The fields that several bodies of a <see cref="HostFrame"/> share.</summary>
static class HostMessages
{
    /// <summary>In one message. A host has no more, since each needs an instance or a standby.</summary>
    public const int AppsMax = 1_024;

    /// <summary>The <see cref="Refusal.Reason"/> of a call that may have taken effect.</summary>
    public const string OutcomeUnknown = nameof(OutcomeUnknown);

    /// <summary>The <see cref="Refusal.Reason"/> of a request that has waited in vain for its turn.</summary>
    public const string Busy = nameof(Busy);

    const int NameBytesMax = 128, KeyBytesMax = 1_024, PageItemsMax = 1_000;

    public static string Name(ref CanonicalReader reader) => reader.Text(NameBytesMax);

    public static string Key(ref CanonicalReader reader) => reader.Text(KeyBytesMax);

    /// <summary>A host can name no user, origin or context.</summary>
    public static Call ReadCall(ref CanonicalReader reader)
        => new(Name(ref reader), Name(ref reader), Call.Root, "", reader.Bytes(HostLimits.HostFrameBytesMax).ToArray());

    public static HostFrame ToFrame(Call call) => HostFrame.Of(HostFrameKind.Call, writer =>
    {
        writer.Text(call.Service);
        writer.Text(call.Action);
        writer.Bytes(call.Input);
    });

    public static AppObjectInfo[] ReadObjects(ref CanonicalReader reader) => reader.List(
        PageItemsMax, sizeof(long), static (ref r) => new AppObjectInfo(Key(ref r), Key(ref r), r.I64()));

    public static HostFrame ToFrame(IReadOnlyList<AppObjectInfo> objects) => HostFrame.Of(HostFrameKind.Reply, writer =>
    {
        writer.Count(objects.Count);
        foreach (var one in objects)
        {
            writer.Text(one.Key);
            writer.Text(one.ETag);
            writer.I64(one.Size);
        }
    });
}
