using System.Security.Cryptography;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Accesses objects as a user, under the S3 gateway's own checks of policies and keys. To a policy, an app's
/// request has a secure transport and no source address. Failures are those that <see cref="S3Error"/> knows.</summary>
sealed class ObjectAccess(FilesClient files, ServicesClient services, BlockBuffers buffers, TimeProvider time)
{
    readonly S3Rights _rights = new(files, new DataKeys(() => services));
    readonly S3Encryption _encryption = new(new DataKeys(() => services));
    readonly BlockWriter _writer = new(files, buffers, time);

    /// <summary>Turns the failure of an operation into a <see cref="Refusal"/> with S3's error code.</summary>
    public static async Task<T> RefusingAsync<T>(Func<Task<T>> operation)
    {
        try
        {
            return await operation();
        }
        catch (Exception e) when (e is not (Refusal or OperationCanceledException) && S3Error.From(e) is { } error)
        {
            var mayRetry = error.Status == 503 || e is FilesException { Error: FilesError.ConditionRace };
            throw new Refusal(mayRetry ? Refusal.Unavailable : error.Code, error.Message)
            {
                Reason = (e as FilesException)?.Code,
            };
        }
    }

    /// <returns>Null if there is no such key.</returns>
    public async Task<ObjectInfo?> FindAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
    {
        try
        {
            return await _rights.FindAsync(await AdmitAsync(RequestOf(user, bucket, key, cancel), "GetObject"));
        }
        catch (FilesException absent) when (absent.Error is FilesError.NoSuchKey or FilesError.IsMarker)
        {
            return null;
        }
    }

    /// <param name="info">What <see cref="FindAsync"/> returned to this user.</param>
    public async Task CopyAsync(
        AccessKeyOwner user, ObjectInfo info, ByteRange range, Stream output, CancellationToken cancel)
    {
        info = await _encryption.OpenAsync(RequestOf(user, info.Bucket, info.Key, cancel), info);
        await new BlockReader(files).CopyAsync(info, range.Start, range.Length, output, cancel);
    }

    /// <inheritdoc cref="CopyAsync"/>
    public async Task<byte[]> ReadAsync(AccessKeyOwner user, ObjectInfo info, ByteRange range, CancellationToken cancel)
    {
        var content = new byte[range.Length];
        await CopyAsync(user, info, range, new MemoryStream(content), cancel);
        return content;
    }

    /// <returns>Null if the upload's condition does not hold.</returns>
    public async Task<ObjectInfo?> PutAsync(
        AccessKeyOwner user, BeginUpload begin, ReadOnlyMemory<byte> content, CancellationToken cancel)
    {
        var request = await AdmitAsync(
            RequestOf(user, begin.Bucket, begin.Key, cancel) with { Precondition = begin.Condition }, "PutObject");
        begin = begin with { Owner = request.User?.UserId };
        var rest = content;
        try
        {
            return (await _writer.PutAsync(await _encryption.SealAsync(request, begin), (ulong)content.Length, Read,
                () => new BodyEnd(ETagOf(begin, content.Span)), cancel)).Info;
        }
        catch (FilesException failed) when (failed.Error is FilesError.ConditionFailed or FilesError.NoSuchKey)
        {
            return null;
        }

        ValueTask<int> Read(Memory<byte> buffer, CancellationToken _)
        {
            var count = Math.Min(buffer.Length, rest.Length);
            rest[..count].CopyTo(buffer);
            rest = rest[count..];
            return ValueTask.FromResult(count);
        }
    }

    public async Task<ObjectDeleted> DeleteAsync(AccessKeyOwner user, DeleteObject delete, CancellationToken cancel)
    {
        await AdmitAsync(RequestOf(user, delete.Bucket, delete.Key, cancel), "DeleteObject");
        return await files.AskAsync(delete, cancel);
    }

    public async Task<ObjectPage> ListAsync(AccessKeyOwner user, ListObjects list, CancellationToken cancel)
    {
        var query = new Dictionary<string, string> { ["prefix"] = list.Prefix, ["max-keys"] = $"{list.Max}" };
        if (list.Delimiter.Length > 0)
            query["delimiter"] = list.Delimiter;
        await AdmitAsync(RequestOf(user, list.Bucket, null, cancel) with { Query = query }, "ListObjectsV2");
        return await files.AskAsync(list, cancel);
    }

    public static Cause CauseOf(AccessKeyOwner user)
        => user.User == Call.Root ? Cause.Node : Cause.Node with { Principal = user.User };

    /// <summary>No client compares the ETag of a history's object, and its blocks have hashes of their own.</summary>
    static byte[] ETagOf(BeginUpload begin, ReadOnlySpan<byte> content)
        => begin.Bucket == AppNames.Bucket && begin.Key.StartsWith(DatabaseObjects.Prefix, StringComparison.Ordinal)
            ? RandomNumberGenerator.GetBytes(MD5.HashSizeInBytes) : MD5.HashData(content);

    ValueTask<S3Request> AdmitAsync(S3Request request, string operation)
        => request.Bucket != AppNames.Bucket ? _rights.AdmitAsync(request, operation)
            : request.User is null ? ValueTask.FromResult(request)
            : throw new Refusal(Refusal.Denied, $"the bucket {AppNames.Bucket} is reserved for the nodes");

    S3Request RequestOf(AccessKeyOwner user, string bucket, string? key, CancellationToken cancel)
    {
        if (key is not null && !ObjectRules.IsKey(key))
            throw Input.Wrong("a key", $"1 to {ObjectRules.KeyBytesMax} bytes, including any prefix");
        var (http, none) = (new DefaultHttpContext(), FilesLimits.NoNotes);
        // Only Lambda reads for a client: the code of a function.
        var context = user.Requester.Context ?? RequestContext.Internal;
        http.Features.Set(context.IsInternal ? context : context with { Via = "lambda" });
        (http.Request.Headers.UserAgent, http.Request.Headers.Referer) = (context.UserAgent, context.Referer);
        return new S3Request(http, new SignedRequest("", "", "", none), none, bucket, key ?? "")
        {
            User = user.User == Call.Root ? null : user,
            Account = services.Account.Number,
            Now = new Instant(time.GetUtcNow().UtcTicks),
            Aborted = cancel,
        };
    }
}
