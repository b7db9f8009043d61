using System.Buffers;
using System.Text;

namespace QuilActors.Protocols.Wire;

/// <summary>A domain-separated hash, H_t(x) = SHA-256(tag || x). The tag is an ASCII name, zero-padded to 16 bytes.
/// Each purpose has its own tag.</summary>
sealed class TaggedHash
{
    const int TagBytes = 16;

    readonly byte[] _tag = new byte[TagBytes];

    /// <exception cref="ArgumentException">The name is empty or longer than 16 characters.</exception>
    public TaggedHash(string name)
    {
        if (name.Length is 0 or > TagBytes)
            throw new ArgumentException($"a tag must have 1 to {TagBytes} ASCII characters", nameof(name));
        Name = name;
        Encoding.ASCII.GetBytes(name, _tag);
    }

    public string Name { get; }

    public Bytes32 Of(ReadOnlySpan<byte> data) => JoinedHash.Of(_tag, data);

    /// <summary>Hashes what <paramref name="write"/> writes in the canonical encoding.</summary>
    public Bytes32 Of(Action<IBufferWriter<byte>> write)
    {
        var buffer = Scratch.Rent();
        write(buffer);
        var hash = Of(buffer.WrittenSpan);
        Scratch.Return(buffer);
        return hash;
    }
}
