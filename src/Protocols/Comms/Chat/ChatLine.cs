using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Chat;

enum LineKind : byte
{
    Sent,
    Received,

    /// <summary>A system message, for example that somebody joined or a safety number changed.</summary>
    Notice,
}

/// <summary>One line of a conversation's history.</summary>
/// <param name="Number">Counts the lines of the conversation from 1.</param>
/// <param name="From">The sender's name at that time.</param>
sealed record ChatLine(long Number, LineKind Kind, Route Route, Instant At, string From, string Text)
    : ICanonical<ChatLine>
{
    public void Write(CanonicalWriter writer)
    {
        writer.I64(Number);
        writer.U8((byte)Kind);
        writer.U8((byte)Route);
        writer.I64(At.Ticks);
        writer.Text(From);
        writer.Text(Text);
    }

    public static ChatLine Read(ref CanonicalReader reader) => new(
        reader.I64(), (LineKind)reader.U8(), (Route)reader.U8(), new Instant(reader.I64()),
        reader.Text(int.MaxValue), reader.Text(int.MaxValue));

    public override string ToString() => $"line {Number}";
}

/// <summary>A chat message on the wire or, if it has no text, the receipt for one.</summary>
/// <param name="Id">Chosen at random by the sender, and unchanged on a resend.</param>
sealed record Remark(ulong Id, long AtMilliseconds, string Text) : ICanonical<Remark>
{
    public const int TextBytesMax = 16_000;
    const byte Version = 1;

    public bool IsReceipt => Text.Length == 0;

    public Remark Receipt => new(Id, 0, "");

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U64(Id);
        writer.I64(AtMilliseconds);
        writer.Text(Text);
    }

    public static Remark Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return new(reader.U64(), reader.I64(), reader.Text(TextBytesMax));
    }

    public override string ToString() => $"remark {Id:x}";
}
