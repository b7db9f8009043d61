using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>What the id of a temporary access key holds: big-endian numbers of four bytes, the session name, and a MAC
/// whose purpose names the version. Version 1 has the role and the expiry. Version 2 adds the lifetime and the root
/// key, and packs the name into 7 bits per character to stay within the 128 characters that AWS allows.</summary>
/// <param name="Role">The role's serial.</param>
/// <param name="Expires">Milliseconds since 1970, in whole seconds.</param>
sealed record TemporaryKeyId(long Role, long Expires, string Session)
{
    public const string Prefix = "ASQA";

    const string FirstPurpose = "temporary access key", SecondPurpose = FirstPurpose + " 2";
    const int CharsMax = 128, MacBytes = 5, FirstNameAt = 8, SecondNameAt = 16;

    /// <summary>Milliseconds since 1970; null in version 1.</summary>
    public long? Issued { get; init; }

    /// <summary>See <see cref="RequestContext.RootKey"/>; null in version 1.</summary>
    public uint? RootKey { get; init; }

    /// <summary>Null unless this network issued the id.</summary>
    public static TemporaryKeyId? Decode(Account account, string id)
    {
        if (!id.StartsWith(Prefix, StringComparison.Ordinal) || id.Length > CharsMax || id.Any(char.IsLower)
            || !Base32.TryDecode(id[Prefix.Length..].ToLowerInvariant(), out var bytes))
            return null;
        if (Is(FirstPurpose, FirstNameAt))
            return new(Number(0), Number(1) * 1_000L, Encoding.ASCII.GetString(bytes.AsSpan(FirstNameAt..^MacBytes)));
        return !Is(SecondPurpose, SecondNameAt) ? null
            : new(Number(0), Number(1) * 1_000L, Unpack(bytes.AsSpan(SecondNameAt..^MacBytes)))
            {
                Issued = (Number(1) * 1_000L) - Number(2),
                RootKey = Number(3),
            };

        bool Is(string purpose, int nameAt)
            => bytes.Length > nameAt + MacBytes && account.HasValidMac(purpose, bytes, MacBytes);

        uint Number(int index) => BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(index * sizeof(uint)));
    }

    /// <summary>In version 2.</summary>
    public string Encode(Account account)
    {
        byte[] fields = [.. BytesOf(Role), .. BytesOf(Expires / 1_000), .. BytesOf(Expires - Issued!.Value),
            .. BytesOf(RootKey ?? 0), .. Pack(Session)];
        return Prefix + Base32.Encode(account.WithMac(SecondPurpose, fields, MacBytes)).ToUpperInvariant();
    }

    static byte[] BytesOf(long number)
    {
        var bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, checked((uint)number));
        return bytes;
    }

    static byte[] Pack(string name)
        => name.Aggregate(BigInteger.Zero, (packed, c) => (packed << 7) + c).ToByteArray(isUnsigned: true);

    static string Unpack(ReadOnlySpan<byte> bytes)
    {
        var name = new StringBuilder();
        for (var packed = new BigInteger(bytes, isUnsigned: true); !packed.IsZero; packed >>= 7)
            name.Insert(0, (char)(packed & 127));
        return name.ToString();
    }
}
