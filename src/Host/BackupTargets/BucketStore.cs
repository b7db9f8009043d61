using System.Globalization;
using System.Security.Cryptography;
using System.Xml;
using System.Xml.Linq;
using QuilActors.Crypto.Net;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

/// <summary>An S3 bucket as the target of backups, with path-style requests. It uses only the given credentials, and
/// follows no redirect.</summary>
sealed class BucketStore : IBackupStore
{
    /// <summary>For a server that has never answered, whose address is probably wrong.</summary>
    const int FirstAttempts = 4;
    const int ReasonCharsMax = 200, XmlBytesMax = 16 << 20, BytesPerSecondMin = 8 << 10;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30), RetryFor = TimeSpan.FromMinutes(3);
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(15), Factor: 3);

    readonly BackupTarget _target;
    readonly CancellationToken _cancel;
    readonly HttpClient _http;
    readonly string _origin, _bucket, _prefix;
    volatile string _region;
    volatile bool _hasAnswered;

    public BucketStore(BackupTarget target, CancellationToken cancel)
    {
        var url = new Uri(target.Location);
        var path = Uri.UnescapeDataString(url.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
        (_target, _cancel, _region) = (target, cancel, target.Region ?? CredentialScope.FirstRegion);
        (_origin, _bucket) = (url.GetLeftPart(UriPartial.Authority), path[0]);
        _prefix = string.Concat(path[1..].Select(static folder => folder + '/'));
        var handler = new SocketsHttpHandler
        { AllowAutoRedirect = false, UseProxy = !url.IsLoopback, ConnectCallback = Connector.OpenAsync };
        _http = new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Times the retries.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets a line when a request has failed several times, and is still repeated.</summary>
    public Action<string>? OnWait { get; init; }

    public async Task PutAsync(string name, byte[] content)
    {
        var reply = await SendAsync(new(HttpMethod.Put, PathOf(name)) { Content = content });
        // A locked bucket refuses to replace what an attempt with a lost response has stored.
        if (reply is { Body: null, IsRepeated: true, Fault: TargetFault.Refused }
            && await GetAsync(name, IBackupStore.FileBytesMax) is { } stored && stored.AsSpan().SequenceEqual(content))
            return;
        BodyOf(reply);
    }

    public async Task<byte[]?> GetAsync(string name, int bytesMax)
    {
        var isRange = bytesMax < IBackupStore.FileBytesMax;
        var reply = await SendAsync(new(HttpMethod.Get, PathOf(name)) { BytesMax = bytesMax, IsRange = isRange });
        return reply.IsMissing ? null : BodyOf(reply);
    }

    public async Task<List<TargetFile>> ListAsync(string folder)
    {
        var (files, query) = (new List<TargetFile>(), $"list-type=2&prefix={Encode(_prefix + folder)}");
        for (var start = ""; ;)
        {
            var reply = await SendAsync(new(HttpMethod.Get, $"/{Encode(_bucket)}") { Query = start + query });
            if (reply.IsMissing || XmlOf(BodyOf(reply)) is not { Name.LocalName: "ListBucketResult" } page)
                throw NoListing();
            files.AddRange(page.Elements(page.Name.Namespace + "Contents").Select(FileOf));
            if (TextOf(page, "IsTruncated") != "true")
                return files;
            var next = $"continuation-token={Encode(TextOf(page, "NextContinuationToken") ?? throw NoListing())}&";
            start = next != start ? next : throw NoListing();
        }
    }

    public async Task DeleteAsync(string name)
    {
        if (await SendAsync(new(HttpMethod.Delete, PathOf(name))) is { IsMissing: false } reply)
            BodyOf(reply);
    }

    public void Dispose() => _http.Dispose();

    static string Encode(string text) => PercentEncoding.Encode(text, keepSlash: false);

    static string? TextOf(XElement? parent, string name) => parent?.Element(parent.Name.Namespace + name)?.Value;

    static string? NameIn(string? text)
        => text is { Length: > 0 and <= 64 } && text.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? text : null;

    static XElement? XmlOf(byte[] body)
    {
        try
        {
            using var reader = XmlReader.Create(new MemoryStream(body));
            return XElement.Load(reader);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>The deadline starts anew with each read, so a slow download succeeds.</summary>
    static async Task<byte[]> ReadAsync(HttpContent content, int bytesMax, CancellationTokenSource deadline)
    {
        await using var stream = await content.ReadAsStreamAsync(deadline.Token);
        using var body = new MemoryStream((int)Math.Min(content.Headers.ContentLength ?? 0, XmlBytesMax));
        var buffer = new byte[64 << 10];
        for (var read = 1; read > 0 && body.Length < bytesMax;)
        {
            deadline.CancelAfter(Patience);
            var wanted = (int)Math.Min(buffer.Length, bytesMax - body.Length);
            read = await stream.ReadAsync(buffer.AsMemory(0, wanted), deadline.Token).ConfigureAwait(false);
            await body.WriteAsync(buffer.AsMemory(0, read), deadline.Token);
        }
        return body.Length == body.Capacity ? body.GetBuffer() : body.ToArray();
    }

    string PathOf(string name) => PercentEncoding.Encode($"/{_bucket}/{_prefix}{name}", keepSlash: true);

    TargetFile FileOf(XElement entry)
        => TextOf(entry, "Key") is { } key && key.StartsWith(_prefix, StringComparison.Ordinal)
            && long.TryParse(TextOf(entry, "Size"), CultureInfo.InvariantCulture, out var bytes)
            ? new(key[_prefix.Length..], bytes, TextOf(entry, "ETag") ?? "") : throw NoListing();

    BackupStoreException NoListing()
        => new($"{_target} gives no S3 listing; name the bucket in the path, as in https://HOST/BUCKET");

    /// <summary>Leaves out a text that repeats the request's credentials.</summary>
    string? ReasonIn(string? text)
        => string.IsNullOrWhiteSpace(text) || text.Contains(_target.AccessKeyId!, StringComparison.Ordinal)
            || text.Contains(_target.SecretAccessKey!, StringComparison.Ordinal) ? null
            : string.Concat(text.Trim().Take(ReasonCharsMax).Select(static c => c is >= ' ' and <= '~' ? c : ' '));

    byte[] BodyOf(BucketReply reply)
        => reply.Body ?? throw new BackupStoreException($"{_target} {reply.Summary}; {reply.Remedy}", reply.Fault);

    async Task<BucketReply> SendAsync(Request request)
    {
        var began = Time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var pause = Pauses.At(attempt - 1);
            string problem;
            try
            {
                var region = _region;
                var reply = await AttemptAsync(request, region);
                var isOtherRegion = _target.Region is null && (reply.Region ?? region) != region;
                if (isOtherRegion)
                    _region = reply.Region!;
                (problem, pause) = (reply.Summary, reply.RetryAfter > pause ? reply.RetryAfter : pause);
                if (IsLate(pause) || !(reply.IsTransient || (isOtherRegion && attempt < FirstAttempts)))
                    return reply with { IsRepeated = attempt > 1 };
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                _cancel.ThrowIfCancellationRequested();
                var cause = e is OperationCanceledException ? "no answer in time" : e.GetBaseException().Message;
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

    async Task<BucketReply> AttemptAsync(Request request, string region)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_cancel);
        deadline.CancelAfter(Patience + TimeSpan.FromSeconds((request.Content?.Length ?? 0) / BytesPerSecondMin));
        using var message = Sign(request, region);
        using var response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, deadline.Token);
        _hasAnswered = true;
        var status = response.StatusCode;
        if (response.IsSuccessStatusCode)
            return new(request.Method, status, await ReadAsync(response.Content, request.BytesMax, deadline));
        var error = XmlOf(await ReadAsync(response.Content, XmlBytesMax, deadline));
        var named = response.Headers.TryGetValues("x-amz-bucket-region", out var values) ? values.First() : null;
        var retry = response.Headers.RetryAfter;
        return new(request.Method, status, null)
        {
            Code = NameIn(TextOf(error, "Code")),
            Reason = ReasonIn(TextOf(error, "Message")),
            Region = NameIn(named ?? TextOf(error, "Region")),
            RetryAfter = retry?.Delta ?? (retry?.Date - Time.GetUtcNow()) ?? default,
        };
    }

    HttpRequestMessage Sign(Request request, string region)
    {
        // A bucket with Object Lock takes no object without this checksum.
        var md5 = request.Content is null ? null : MD5.HashData(request.Content);
        var md5Line = md5 is null ? "" : $"content-md5:{Convert.ToBase64String(md5)}\n";
        var signed = (md5 is null ? "" : "content-md5;") + "host;x-amz-content-sha256;x-amz-date";
        var url = new Uri($"{_origin}{request.Path}?{request.Query}".TrimEnd('?'));
        var host = new UriBuilder(url) { Host = url.IdnHost }.Uri.Authority;
        var time = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var hash = Convert.ToHexStringLower(SHA256.HashData(request.Content ?? []));
        var scope = new CredentialScope(time[..8], region, "s3");
        var signature = new SigningKey(_target.SecretAccessKey!, scope).SignRequest(time, string.Join('\n',
            request.Method.Method, request.Path, request.Query,
            $"{md5Line}host:{host}", $"x-amz-content-sha256:{hash}", $"x-amz-date:{time}", "", signed, hash));
        var message = new HttpRequestMessage(request.Method, url)
        {
            Content = request.Content is null ? null : new ByteArrayContent(request.Content),
            Headers = { Host = host, Range = request.IsRange ? new(0, request.BytesMax - 1) : null },
        };
        message.Content?.Headers.ContentMD5 = md5;
        message.Headers.Add("x-amz-content-sha256", hash);
        message.Headers.Add("x-amz-date", time);
        message.Headers.TryAddWithoutValidation("Authorization",
            $"{SigningKey.Algorithm} Credential={_target.AccessKeyId}/{scope.Date}/{region}/s3/aws4_request, "
            + $"SignedHeaders={signed}, Signature={signature}");
        return message;
    }

    sealed record Request(HttpMethod Method, string Path)
    {
        /// <summary>Encoded, and sorted by name.</summary>
        public string Query { get; init; } = "";

        public byte[]? Content { get; init; }

        public int BytesMax { get; init; } = XmlBytesMax;

        public bool IsRange { get; init; }
    }
}
