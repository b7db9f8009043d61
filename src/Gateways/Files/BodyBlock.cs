using System.Buffers;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Files;

/// <summary>One block of a request body while it is read and stored. It begins with little memory, since most bodies
/// are small and some senders slow.</summary>
sealed class BodyBlock
{
    /// <summary>The initial buffer size.</summary>
    public const int FirstBytes = 16 * 1024;

    byte[] _first = ArrayPool<byte>.Shared.Rent(FirstBytes);

    /// <summary>The number of bytes received.</summary>
    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Bytes => All[..Length];

    /// <summary>Where the next bytes go.</summary>
    public Memory<byte> Room => All[Length..];

    /// <summary>The memory of a block that has grown.</summary>
    public LentBytes? Lent { get; private set; }

    /// <summary>Its place is one of the <see cref="WriteWindow"/>.</summary>
    internal bool IsExtra { get; set; }

    Memory<byte> All => Lent?.Memory[..FilesLimits.BlockBytes] ?? _first.AsMemory(0, FirstBytes);

    public void Add(int count) => Length += count;

    /// <summary>Moves to a buffer of the full block size.</summary>
    internal void Grow()
    {
        var lent = LentBytes.Take();
        Bytes.CopyTo(lent.Memory);
        Lent = lent;
        ArrayPool<byte>.Shared.Return(_first);
        _first = [];
    }

    /// <summary>Returns the buffer to its pool. Call it only if nothing can still read the buffer; otherwise leave it
    /// to the garbage collector.</summary>
    internal void GiveBack()
    {
        if (Lent is { } lent)
            lent.GiveBack();
        else
            ArrayPool<byte>.Shared.Return(_first);
    }
}
