using System.Diagnostics;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>The wire format of forwarded reads. A read is a u8 kind and its fields. An answer is a flag for failure,
/// and the fields of either <see cref="FilesFailed"/> or the read's reply.</summary>
static class ReadCodec
{
    /// <summary>For fields that only the size of the message limits.</summary>
    const int Any = int.MaxValue;

    public static byte[] EncodeRead(IForwardableRead read) => Fields.Join(writer =>
    {
        switch (read)
        {
            case ListBuckets:
                writer.U8(1);
                break;
            case HeadBucket head:
                writer.U8(2);
                writer.Text(head.Bucket);
                writer.Flag(head.MayLag);
                break;
            case HeadObject head:
                writer.U8(3);
                writer.Text(head.Bucket);
                writer.Text(head.Key);
                WriteOptional(writer, head.Version);
                break;
            case ListObjects list:
                writer.U8(4);
                WriteKeys(writer, list);
                break;
            case ListVersions list:
                writer.U8(5);
                WriteKeys(writer, list.Keys);
                writer.Text(list.AfterVersion);
                break;
            case ReadEncryptedBlock block:
                writer.U8(6);
                writer.B32(block.File);
                writer.U32(block.Number);
                break;
            default:
                throw new UnreachableException();
        }
    });

    /// <returns>Null if it is malformed.</returns>
    public static IForwardableRead? DecodeRead(ReadOnlySpan<byte> bytes)
    {
        var r = new CanonicalReader(bytes);
        IForwardableRead? read = r.U8() switch
        {
            1 => new ListBuckets(),
            2 => new HeadBucket(r.Text(Any)) { MayLag = r.Flag() },
            3 => new HeadObject(r.Text(Any), r.Text(Any)) { Version = ReadOptional(ref r) },
            4 => ReadKeys(ref r),
            5 => new ListVersions(ReadKeys(ref r), r.Text(Any)),
            6 => new ReadEncryptedBlock(r.B32(), r.U32()),
            _ => null,
        };
        return r.Complete ? read : null;
    }

    public static byte[] EncodeAnswer(object answer) => Fields.Join(writer =>
    {
        writer.Flag(answer is FilesFailed);
        switch (answer)
        {
            case FilesFailed failed:
                writer.U8((byte)failed.Error);
                writer.Text(failed.Message);
                WriteOptional(writer, failed.Marker);
                break;
            case BucketList list:
                WriteList(writer, list.Items, WriteBucket);
                break;
            case BucketInfo bucket:
                WriteBucket(writer, bucket);
                break;
            case ObjectInfo info:
                WriteObject(writer, info);
                break;
            case ObjectPage page:
                WritePage(writer, page);
                break;
            case VersionList list:
                WritePage(writer, list.Page);
                writer.Text(list.NextVersion);
                break;
            case EncryptedBlock block:
                writer.Bytes(block.WrappedKey.Span);
                writer.U128(block.Attempt);
                writer.U32(block.InAttempt);
                writer.Bytes(block.Blob.Span);
                break;
            default:
                throw new UnreachableException();
        }
    });

    /// <returns>Null if it is malformed.</returns>
    public static object? DecodeAnswer(IForwardableRead read, ReadOnlySpan<byte> bytes)
    {
        var r = new CanonicalReader(bytes);
        var hasFailed = r.Flag();
        object answer = read switch
        {
            _ when hasFailed => new FilesFailed((FilesError)r.U8(), r.Text(Any)) { Marker = ReadOptional(ref r) },
            ListBuckets => new BucketList(r.List(Any, sizeof(long), ReadBucket)),
            HeadBucket => ReadBucket(ref r),
            HeadObject => ReadObject(ref r),
            ListObjects => ReadPage(ref r),
            ListVersions => new VersionList(ReadPage(ref r), r.Text(Any)),
            _ => new EncryptedBlock(r.Bytes(Any).ToArray(), r.U128(), r.U32(), r.Bytes(Any).ToArray()),
        };
        return r.Complete && (answer is not FilesFailed failed || Enum.IsDefined(failed.Error)) ? answer : null;
    }

    static void WriteKeys(CanonicalWriter writer, ListObjects list)
    {
        writer.Text(list.Bucket);
        writer.Text(list.Prefix);
        writer.Text(list.Delimiter);
        writer.Text(list.StartAfter);
        writer.U16((ushort)Math.Clamp(list.Max, 0, FilesLimits.ListItemsMax));
    }

    static ListObjects ReadKeys(ref CanonicalReader r)
        => new(r.Text(Any), r.Text(Any), r.Text(Any), r.Text(Any), r.U16());

    static void WriteBucket(CanonicalWriter writer, BucketInfo bucket)
    {
        writer.Text(bucket.Name);
        writer.I64(bucket.Created.Ticks);
        writer.Count(bucket.Rules.Settings.Count);
        foreach (var (property, text) in bucket.Rules.Settings.OrderBy(static setting => setting.Key))
        {
            writer.B32(property);
            writer.Text(text);
        }
    }

    static BucketInfo ReadBucket(ref CanonicalReader r)
    {
        var (name, created) = (r.Text(Any), new Instant(r.I64()));
        return BucketOps.InfoOf(name, created, new BucketRules(name, ReadTexts(ref r, static (ref key) => key.B32())));
    }

    static void WritePage(CanonicalWriter writer, ObjectPage page)
    {
        WriteList(writer, page.Items, WriteObject);
        WriteList(writer, page.CommonPrefixes, static (to, prefix) => to.Text(prefix));
        writer.Flag(page.IsTruncated);
        writer.Text(page.NextStartAfter);
    }

    static ObjectPage ReadPage(ref CanonicalReader r) => new(
        r.List(FilesLimits.ListItemsMax, Bytes32.Length, ReadObject),
        r.List(FilesLimits.ListItemsMax, sizeof(uint), static (ref one) => one.Text(Any)), r.Flag(), r.Text(Any));

    static void WriteObject(CanonicalWriter writer, ObjectInfo info)
    {
        writer.Text(info.Bucket);
        writer.Text(info.Key);
        writer.U64(info.Size);
        writer.Text(info.ETag);
        writer.Text(info.ContentType);
        writer.I64(info.Modified.Ticks);
        WriteList(writer, info.Metadata, static (to, pair) =>
        {
            to.Text(pair.Key);
            to.Text(pair.Value);
        });
        writer.B32(info.FileAddress);
        writer.U32(info.BlockCount);
        WriteOptional(writer, info.PartSizes, static (to, sizes) => WriteList(to, sizes, static (w, n) => w.U64(n)));
        WriteOptional(writer, info.Tags);
        WriteOptional(writer, info.Version);
        writer.Flag(info.IsLatest);
        writer.Flag(info.IsMarker);
        WriteOptional(writer, info.Retention, static (to, retention) =>
        {
            to.Flag(retention.IsCompliance);
            to.I64(retention.Until.Ticks);
        });
        WriteOptional(writer, info.LegalHold);
        WriteOptional(writer, info.Expiry, static (to, expiry) =>
        {
            to.I64(expiry.At.Ticks);
            to.Text(expiry.Rule);
        });
    }

    static ObjectInfo ReadObject(ref CanonicalReader r) => new(
        r.Text(Any), r.Text(Any), r.U64(), r.Text(Any), r.Text(Any), new Instant(r.I64()),
        ReadTexts(ref r, static (ref key) => key.Text(Any)), r.B32(), r.U32())
    {
        PartSizes = r.Flag() ? r.List(FilesLimits.PartsMax, sizeof(ulong), static (ref one) => one.U64()) : null,
        Tags = ReadOptional(ref r),
        Version = ReadOptional(ref r),
        IsLatest = r.Flag(),
        IsMarker = r.Flag(),
        Retention = r.Flag() ? new Retention(r.Flag(), new Instant(r.I64())) : null,
        LegalHold = ReadOptional(ref r),
        Expiry = r.Flag() ? new Expiry(new Instant(r.I64()), r.Text(Any)) : null,
    };

    static Dictionary<TKey, string> ReadTexts<TKey>(ref CanonicalReader r, CanonicalRead<TKey> readKey)
        where TKey : notnull
    {
        var texts = new Dictionary<TKey, string>();
        for (var left = r.Count(Any, 2 * sizeof(uint)); left > 0; left--)
            texts.TryAdd(readKey(ref r), r.Text(Any));
        return texts;
    }

    static void WriteList<T>(CanonicalWriter writer, IReadOnlyCollection<T> items, Action<CanonicalWriter, T> write)
    {
        writer.Count(items.Count);
        foreach (var item in items)
            write(writer, item);
    }

    static void WriteOptional<T>(CanonicalWriter writer, T? value, Action<CanonicalWriter, T> write)
        where T : class
    {
        writer.Flag(value is not null);
        if (value is not null)
            write(writer, value);
    }

    static void WriteOptional(CanonicalWriter writer, string? text)
        => WriteOptional(writer, text, static (to, value) => to.Text(value));

    static string? ReadOptional(ref CanonicalReader r) => r.Flag() ? r.Text(Any) : null;
}
