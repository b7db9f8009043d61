using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The version of an op. Compared field by field, it orders writes to last-writer-wins registers.</summary>
/// <param name="Hlc">48-bit milliseconds since 1970 || 16-bit counter.</param>
/// <param name="Author">Ed25519 key.</param>
/// <param name="OpHash">Hash of the op.</param>
readonly record struct Stamp(ulong Hlc, Bytes32 Author, Bytes32 OpHash) : IComparable<Stamp>
{
    public int CompareTo(Stamp other)
    {
        var order = Hlc.CompareTo(other.Hlc);
        if (order == 0) order = Author.CompareTo(other.Author);
        return order == 0 ? OpHash.CompareTo(other.OpHash) : order;
    }

    public static bool operator <(Stamp left, Stamp right) => left.CompareTo(right) < 0;

    public static bool operator >(Stamp left, Stamp right) => left.CompareTo(right) > 0;

    public static bool operator <=(Stamp left, Stamp right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Stamp left, Stamp right) => left.CompareTo(right) >= 0;
}

/// <summary>A timestamped operation. An addition is the record itself, and its hash is the recordHash H("QA/hg/rec/v1"
/// || all before sig); other ops use H("QA/hg/op/v1" || all before sig). It is either signed with Ed25519 over that
/// hash or covered by the signature of its batch.</summary>
sealed class Op
{
    const byte Version = 1;
    const int SignatureBytes = 64;

    /// <summary>Version, op number and the shortest payload.</summary>
    internal const int BytesMin = 2 + AtomKey.Length + 4 + 8 + Bytes32.Length + SignatureBytes;

    /// <summary>The minimum size without version, author and signature.</summary>
    internal const int CoveredBytesMin = 1 + AtomKey.Length + 4 + 8;

    Bytes32 _hash;
    volatile bool _isHashed;

    Op(OpBody body, ulong hlc, Bytes32 author, byte[] signature)
        => (Body, Hlc, Author, Signature) = (body, hlc, author, signature);

    public OpBody Body { get; }

    /// <summary>When it was written, as in its <see cref="Stamp"/>.</summary>
    public ulong Hlc { get; }

    /// <summary>Who wrote it, as in its <see cref="Stamp"/>.</summary>
    public Bytes32 Author { get; }

    public Stamp Stamp => new(Hlc, Author, Hash);

    /// <summary>Empty in a batch that covers its ops.</summary>
    public ReadOnlyMemory<byte> Signature { get; }

    /// <summary>Computed lazily, because most ops of a snapshot never need it.</summary>
    public Bytes32 Hash
    {
        get
        {
            // The race is harmless: all threads compute the same value.
            if (!_isHashed)
            {
                _hash = HashOf(Body, Hlc, Author);
                _isHashed = true;
            }
            return _hash;
        }
    }

    public AtomKey Key => Body.Key;

    public uint Incarnation => Body.Incarnation;

    /// <summary>Timestamps and signs an op.</summary>
    public static Op Sign(OpBody body, ulong hlc, IOpSigner signer)
        => new(body, hlc, signer.PublicKey, signer.Sign(HashOf(body, hlc, signer.PublicKey)));

    /// <summary>Timestamps an op that the signature of its batch will cover.</summary>
    public static Op Cover(OpBody body, ulong hlc, Bytes32 author) => new(body, hlc, author, []);

    public byte[] ToArray()
    {
        var output = new ArrayBufferWriter<byte>(512);
        var writer = new CanonicalWriter(output);
        Write(ref writer);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Reads one op from exactly these bytes.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out Op? op, out OpRefusal refusal)
    {
        var reader = new CanonicalReader(bytes);
        op = null;
        refusal = OpRefusal.None;
        if (reader.U8() != Version || reader.Failed)
        {
            refusal = OpRefusal.NotCanonical;
            return false;
        }
        var code = (OpCode)reader.U8();
        if (code is < OpCode.Add or > OpCode.RemoveValue)
        {
            refusal = OpRefusal.UnknownOp;
            return false;
        }
        var body = ReadBody(ref reader, code);
        var hlc = reader.U64();
        var author = reader.B32();
        var signature = reader.Raw(SignatureBytes).ToArray();
        if (!reader.Complete)
        {
            refusal = OpRefusal.NotCanonical;
            return false;
        }
        op = new Op(body, hlc, author, signature);
        return true;
    }

    internal void Write(ref CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U8((byte)Body.Code);
        Body.Write(ref writer);
        writer.U64(Hlc);
        writer.B32(Author);
        writer.Raw(Signature.Span);
    }

    /// <summary>Reads an op that its batch covers: its number, its fields and its time.</summary>
    internal static Op ReadCovered(ref CanonicalReader reader, Bytes32 author)
    {
        var code = (OpCode)reader.U8();
        if (code is < OpCode.Add or > OpCode.RemoveValue)
            reader.Fail();
        return Cover(ReadBody(ref reader, code), reader.U64(), author);
    }

    internal void WriteCovered(ref CanonicalWriter writer)
    {
        writer.U8((byte)Body.Code);
        Body.Write(ref writer);
        writer.U64(Hlc);
    }

    static OpBody ReadBody(ref CanonicalReader reader, OpCode code)
    {
        if (code == OpCode.Add)
            return new AddAtom(AtomContent.Read(ref reader));
        var key = AtomKey.Read(ref reader);
        var incarnation = reader.U32();
        return code switch
        {
            OpCode.Remove => new RemoveAtom(key, incarnation),
            OpCode.Set => new SetValue(key, incarnation, reader.B32(), ReadOption(ref reader)),
            OpCode.AddValue => new AddValue(key, incarnation, reader.B32(), Value.Read(ref reader)),
            _ => new RemoveValue(key, incarnation, reader.B32(), ReadDots(ref reader)),
        };
    }

    static Value? ReadOption(ref CanonicalReader reader)
    {
        var tag = reader.U8();
        if (tag > 1)
            reader.Fail();
        return tag == 1 ? Value.Read(ref reader) : null;
    }

    static Bytes32[] ReadDots(ref CanonicalReader reader)
    {
        var count = reader.Count(HypergraphLimits.DotsMax, Bytes32.Length);
        if (count == 0)
            reader.Fail();
        var dots = new Bytes32[count];
        for (var i = 0; i < count; i++)
        {
            dots[i] = reader.B32();
            // Zero is the dot of single-valued registers, which have no value to remove.
            if (dots[i].IsZero || (i > 0 && dots[i] <= dots[i - 1]))
                reader.Fail();
        }
        return dots;
    }

    static Bytes32 HashOf(OpBody body, ulong hlc, Bytes32 author)
    {
        void Write(IBufferWriter<byte> output)
        {
            var writer = new CanonicalWriter(output);
            if (body.Code != OpCode.Add)
            {
                writer.U8(Version);
                writer.U8((byte)body.Code);
            }
            body.Write(ref writer);
            writer.U64(hlc);
            writer.B32(author);
        }
        return body.Code == OpCode.Add ? Hashes.Record.Of(Write) : Hashes.Op.Of(Write);
    }
}
