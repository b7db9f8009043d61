using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The rows that hold a <see cref="StoredPublication"/>. Every delivery writes one and reads it twice, so they
/// are written in binary. A stored row may also be JSON.</summary>
static class PublicationRows
{
    const byte Version = 1;

    public static StoredPublication? GetPost(this TableTransaction tx, string key)
        => tx[key] is { } value ? tx.ReadPost(new Row(key, value)) : null;

    public static StoredPublication ReadPost(this TableTransaction tx, Row row) => row.Value is [Version, ..]
        ? Fields.Split<StoredPublication>(row.Value, Read) : tx.Read<StoredPublication>(row);

    public static void PutPost(this TableTransaction tx, string key, StoredPublication post)
        => tx.PutBytes(key, Fields.Join(writer => Write(writer, post)));

    static void Write(CanonicalWriter writer, StoredPublication post)
    {
        writer.U8(Version);
        writer.Bytes(post.Bytes);
        writer.I64(post.Body);
        writer.U32((uint)post.Size);
        writer.I64(post.Expires);
        writer.U8(post.Qos);
        writer.Flag(post.Retain);
        writer.I64(post.Number);
        writer.U32(post.Id);
        writer.I64(post.Group);
        writer.Flag(post.IsReleased);
    }

    static StoredPublication Read(ref CanonicalReader r)
    {
        r.Version(Version);
        var bytes = r.Bytes(Publication.BytesMax).ToArray();
        return new(bytes is [] ? null : bytes, r.I64(), (int)r.U32(), r.I64(), r.U8(), r.Flag())
        {
            Number = r.I64(),
            Id = r.U32(),
            Group = r.I64(),
            IsReleased = r.Flag(),
        };
    }
}
