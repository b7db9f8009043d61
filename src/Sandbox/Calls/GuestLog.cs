using System.Buffers;
using System.Text;

namespace QuilActors.Sandbox;

/// <summary>The log of one call, truncated at its limit.</summary>
sealed class GuestLog
{
    readonly ArrayBufferWriter<byte> _bytes = new();
    bool _isTruncated;

    public void Write(ReadOnlySpan<byte> text)
    {
        var room = AppLimits.LogBytesMax - _bytes.WrittenCount;
        _isTruncated |= text.Length > room;
        _bytes.Write(text[..Math.Min(room, text.Length)]);
    }

    public override string ToString() => Encoding.UTF8.GetString(_bytes.WrittenSpan)
        + (_isTruncated ? $"\n[log truncated: a call may write {AppLimits.LogBytesMax >> 10} KiB]\n" : "");
}
