using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The boxes of a batch in the order in which they came out.</summary>
/// <param name="Damaged">Filled slots that failed their integrity check.</param>
sealed record BatchOutput(bool IsUnchecked, int Damaged, ReadOnlyMemory<byte> Boxes) : ICanonical<BatchOutput>
{
    public static BatchOutput Of(BatchContext table, ulong[] slots, int filled, bool isUnchecked)
    {
        var (rules, count) = (table.Rules, 0);
        var boxes = new byte[rules.Slots * rules.BoxBytes];
        for (var start = 0; start < slots.Length; start += rules.SlotElements)
        {
            if (Slot.TryRead(table.Post.RosterId, slots.AsSpan(start, rules.SlotElements),
                boxes.AsSpan(count * rules.BoxBytes, rules.BoxBytes)))
                count++;
        }
        return new BatchOutput(isUnchecked, Math.Max(0, filled - count), boxes.AsMemory(0, count * rules.BoxBytes));
    }

    public ReadOnlyMemory<byte>[] Split(int boxBytes)
        => [.. Enumerable.Range(0, Boxes.Length / boxBytes).Select(box => Boxes.Slice(box * boxBytes, boxBytes))];

    public void Write(CanonicalWriter writer)
    {
        writer.Flag(IsUnchecked);
        writer.U16((ushort)Damaged);
        writer.Raw(Boxes.Span);
    }

    public static BatchOutput Read(ref CanonicalReader reader)
        => new(reader.Flag(), reader.U16(), reader.Raw(reader.Remaining).ToArray());
}
