using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A value with a canonical encoding.</summary>
interface IWritten
{
    void Write(CanonicalWriter writer);
}

/// <summary>Encoding helpers for a group's messages and state.</summary>
static class GroupFields
{
    public static void Each<T>(
        this CanonicalWriter writer, IReadOnlyCollection<T> items, Action<CanonicalWriter, T> write)
    {
        writer.Count(items.Count);
        foreach (var item in items)
            write(writer, item);
    }

    public static void Each(this CanonicalWriter writer, IReadOnlyCollection<IWritten> items)
        => writer.Each(items, static (w, item) => item.Write(w));

    public static T[] PerMember<T>(this ref CanonicalReader reader, CanonicalRead<T> read)
        => reader.List(GroupSettings.MembersLimit, 1, read);

    /// <summary>A list that this node wrote itself.</summary>
    public static T[] Stored<T>(this ref CanonicalReader reader, CanonicalRead<T> read)
        => reader.List(int.MaxValue, 1, read);

    public static void Maybe(this CanonicalWriter writer, IWritten? value)
    {
        writer.Flag(value is not null);
        value?.Write(writer);
    }

    public static T? Maybe<T>(this ref CanonicalReader reader, CanonicalRead<T> read) where T : class
        => reader.Flag() ? read(ref reader) : null;

    public static void Indices(this CanonicalWriter writer, IReadOnlyCollection<ushort> indices)
        => writer.Each(indices, static (w, index) => w.U16(index));

    /// <summary>Reads indices, which must be positive and strictly increasing.</summary>
    public static ushort[] Indices(this ref CanonicalReader reader)
    {
        var indices = reader.PerMember(static (ref r) => r.U16());
        if (indices.Where((index, i) => index <= (i == 0 ? 0 : indices[i - 1])).Any())
            reader.Fail();
        return indices;
    }

    public static void Addresses(this CanonicalWriter writer, IReadOnlyCollection<IdentityAddress> addresses)
        => writer.Each(addresses, static (w, address) => w.B32(address.Hash));

    public static IdentityAddress[] Addresses(this ref CanonicalReader reader)
        => reader.PerMember(static (ref r) => r.Address());

    public static IdentityAddress Address(this ref CanonicalReader reader) => new(reader.B32());

    public static void Time(this CanonicalWriter writer, Instant? time) => writer.I64(time?.Ticks ?? -1);

    public static Instant? Time(this ref CanonicalReader reader) => reader.I64() is >= 0 and var t ? new(t) : null;

    public static byte[] Key(this ref CanonicalReader reader) => reader.Raw(Kdf.KeyBytes).ToArray();

    public static byte[] Signature(this ref CanonicalReader reader) => reader.Raw(Ed25519.SignatureBytes).ToArray();

    /// <summary>The index of a member, which counts from 1; 0 for anyone else.</summary>
    public static ushort SeatOf(this IdentityAddress[] members, IdentityAddress member)
        => (ushort)(Array.IndexOf(members, member) + 1);
}
