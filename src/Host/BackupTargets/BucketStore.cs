using System.Security.Cryptography;
using System.Xml;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

/// <summary>An S3 bucket as the target of backups, with path-style requests of the AWS SDK. It uses only the given
/// credentials, and follows no redirect.</summary>
sealed class BucketStore : IBackupStore
{
    /// <summary>For a server that has never answered, whose address is probably wrong.</summary>
    const int FirstAttempts = 4;

    static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(3);
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(15), Factor: 3);

    readonly BackupTarget _target;
    readonly CancellationToken _cancel;
    readonly BucketHandler _handler;
    readonly AmazonS3Config _config;
    readonly AmazonS3Client _s3;
    readonly string _bucket, _prefix;
    volatile bool _hasAnswered;

    static BucketStore()
    {
        // Otherwise the SDK reads its settings from the profiles in ~/.aws.
        AWSConfigs.AWSProfilesLocation = Path.Combine(AppContext.BaseDirectory, "no-aws-profiles", "credentials");
        AWSConfigs.CorrectForClockSkew = false;
    }

    public BucketStore(BackupTarget target, CancellationToken cancel)
    {
        var url = new Uri(target.Location);
        var path = Uri.UnescapeDataString(url.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
        (_target, _cancel, _handler, _bucket) = (target, cancel, new(url), path[0]);
        _prefix = string.Concat(path[1..].Select(static folder => folder + '/'));
        _config = new()
        {
            ServiceURL = new UriBuilder(url.Scheme, url.IdnHost, url.Port).Uri.AbsoluteUri,
            AuthenticationRegion = target.Region ?? CredentialScope.FirstRegion,
            ForcePathStyle = true,
            UseFIPSEndpoint = false,
            UseDualstackEndpoint = false,
            HttpClientFactory = _handler.AsFactory(),
            // The SDK then reports a redirect as an error.
            AllowAutoRedirect = true,
            // The SDK's retries ignore Retry-After, and end within a minute.
            MaxErrorRetry = 0,
            RetryMode = RequestRetryMode.Standard,
            // Many providers refuse the newer checksums.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        _s3 = new(new BasicAWSCredentials(target.AccessKeyId, target.SecretAccessKey), _config);
    }

    /// <summary>Times the retries.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets a line when a request has failed several times, and is still repeated.</summary>
    public Action<string>? OnWait { get; init; }

    public async Task PutAsync(string name, byte[] content)
    {
        var (_, error) = await SendAsync(HttpMethod.Put, () => _s3.PutObjectAsync(new()
        {
            BucketName = _bucket,
            Key = _prefix + name,
            InputStream = new MemoryStream(content),
            UseChunkEncoding = false,
            // A bucket with Object Lock takes no object without this checksum.
            MD5Digest = Convert.ToBase64String(MD5.HashData(content)),
        }, _cancel));
        // A locked bucket refuses to replace what an attempt with a lost response has stored.
        if (error is { IsRepeated: true, Fault: TargetFault.Refused }
            && await GetAsync(name, IBackupStore.FileBytesMax) is { } stored && stored.AsSpan().SequenceEqual(content))
            return;
        if (error is not null)
            throw FailureOf(error);
    }

    public async Task<byte[]?> GetAsync(string name, int bytesMax)
    {
        BucketHandler.ObjectBytesMax.Value = bytesMax;
        var range = bytesMax < IBackupStore.FileBytesMax ? new ByteRange(0, bytesMax - 1) : null;
        var (response, error) = await SendAsync(HttpMethod.Get,
            () => _s3.GetObjectAsync(new() { BucketName = _bucket, Key = _prefix + name, ByteRange = range }, _cancel));
        if (error is not null)
            return error.IsMissing ? null : throw FailureOf(error);
        using (response)
        {
            var content = new byte[response!.ContentLength];
            await response.ResponseStream.ReadExactlyAsync(content, _cancel);
            return content;
        }
    }

    public async Task<List<TargetFile>> ListAsync(string folder)
    {
        var files = new List<TargetFile>();
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = _prefix + folder };
        while (true)
        {
            var (page, error) = await SendAsync(HttpMethod.Get, () => _s3.ListObjectsV2Async(request, _cancel));
            if (error is { IsMissing: false })
                throw FailureOf(error);
            // The SDK takes any XML document for an empty listing.
            if (page is null or { Name: null, IsTruncated: null, S3Objects: null })
                throw NoListing();
            files.AddRange(page.S3Objects?.Select(FileOf) ?? []);
            if (page.IsTruncated != true)
                return files;
            request.ContinuationToken = page.NextContinuationToken is { } next && next != request.ContinuationToken
                ? next : throw NoListing();
        }
    }

    public async Task DeleteAsync(string name)
    {
        var (_, error) = await SendAsync(
            HttpMethod.Delete, () => _s3.DeleteObjectAsync(_bucket, _prefix + name, _cancel));
        if (error is { IsMissing: false })
            throw FailureOf(error);
    }

    public void Dispose()
    {
        _s3.Dispose();
        _handler.Dispose();
    }

    TargetFile FileOf(S3Object entry)
        => entry is { Key: { } key, Size: { } bytes } && key.StartsWith(_prefix, StringComparison.Ordinal)
            ? new(key[_prefix.Length..], bytes, entry.ETag ?? "") : throw NoListing();

    BackupStoreException NoListing()
        => new($"{_target} gives no S3 listing; name the bucket in the path, as in https://HOST/BUCKET");

    BackupStoreException FailureOf(BucketError error) => new($"{_target} {error.Summary}; {error.Remedy}", error.Fault);

    async Task<(T? Response, BucketError? Error)> SendAsync<T>(HttpMethod method, Func<Task<T>> send)
        where T : class
    {
        var began = Time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var (pause, region) = (Pauses.At(attempt - 1), _config.AuthenticationRegion);
            string problem;
            try
            {
                var response = await send();
                _hasAnswered = true;
                return (response, null);
            }
            catch (Exception e) when (e is AmazonUnmarshallingException or XmlException)
            {
                throw NoListing();
            }
            catch (AmazonS3Exception e)
            {
                _hasAnswered = true;
                var error = BucketError.Of(method, e, _target, Time.GetUtcNow());
                var isOtherRegion = _target.Region is null && (error.Region ?? region) != region;
                if (isOtherRegion)
                    _config.AuthenticationRegion = error.Region;
                (problem, pause) = (error.Summary, error.RetryAfter > pause ? error.RetryAfter : pause);
                if (IsLate(pause) || !(error.IsTransient || (isOtherRegion && attempt < FirstAttempts)))
                    return (null, error with { IsRepeated = attempt > 1 });
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException
                or TimeoutException or System.Net.Sockets.SocketException or AmazonServiceException
                or AmazonClientException)
            {
                _cancel.ThrowIfCancellationRequested();
                var cause = e is OperationCanceledException or TimeoutException
                    ? "no answer in time" : e.GetBaseException().Message;
                problem = $"cannot be reached: {cause}";
                if (attempt >= FirstAttempts && (!_hasAnswered || IsLate(pause)))
                    throw new BackupStoreException($"{_target} {problem}");
            }
            if (attempt == FirstAttempts)
                OnWait?.Invoke($"{_target} {problem}; retrying for up to {RetryFor.Minutes} minutes ...");
            await Task.Delay(pause, Time, _cancel);
        }

        bool IsLate(TimeSpan wait) => Time.GetElapsedTime(began) + wait > RetryFor;
    }
}
