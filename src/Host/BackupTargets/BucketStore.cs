using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Xml;
using System.Xml.Linq;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

/// <summary>An S3 bucket as the target of backups, with path-style requests. It uses only the given credentials, and
/// follows no redirect.</summary>
sealed class BucketStore : IBackupStore
{
    const int Attempts = 4, XmlBytesMax = 16 << 20, BytesPerSecondMin = 8 << 10;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30), FirstPause = TimeSpan.FromMilliseconds(500);

    readonly BackupTarget _target;
    readonly CancellationToken _cancel;
    readonly HttpClient _http;
    readonly string _origin, _bucket, _prefix;
    volatile string _region;

    public BucketStore(BackupTarget target, CancellationToken cancel)
    {
        var url = new Uri(target.Location);
        var path = Uri.UnescapeDataString(url.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
        (_target, _cancel, _region) = (target, cancel, target.Region ?? CredentialScope.FirstRegion);
        (_origin, _bucket) = (url.GetLeftPart(UriPartial.Authority), path[0]);
        _prefix = string.Concat(path[1..].Select(static folder => folder + '/'));
        _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback })
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public async Task PutAsync(string name, byte[] content)
        => BodyOf(await SendAsync(new(HttpMethod.Put, PathOf(name)) { Content = content }));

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

    /// <summary>Only short names are taken from an error, whose other text may repeat the request.</summary>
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

    static string RemedyFor(Reply reply) => (reply.Code, (int)reply.Status) switch
    {
        ("NoSuchBucket", _) => "create the bucket first",
        ("InvalidAccessKeyId" or "SignatureDoesNotMatch", _) => "check the access key, its secret and --region",
        ("RequestTimeTooSkewed", _) => "correct this machine's clock",
        (_, 401 or 403) => "the key needs the rights to get, put, list and delete objects",
        (_, >= 300 and <= 405) => "check that the URL is the S3 endpoint of the bucket's region, and --region",
        _ => "check the provider's status and the bucket's quota",
    };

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

    byte[] BodyOf(Reply reply) => reply.Body ?? throw new BackupStoreException(
        $"{_target} answers {(int)reply.Status} {reply.Code ?? $"{reply.Status}"}; {RemedyFor(reply)}");

    async Task<Reply> SendAsync(Request request)
    {
        for (var (attempt, pause) = (1, FirstPause); ; attempt++, pause *= 3)
        {
            try
            {
                var region = _region;
                var reply = await AttemptAsync(request, region);
                var isOtherRegion = _target.Region is null && (reply.Region ?? region) != region;
                if (isOtherRegion)
                    _region = reply.Region!;
                if (attempt == Attempts || !(reply.IsTransient || isOtherRegion))
                    return reply;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                _cancel.ThrowIfCancellationRequested();
                var cause = e is OperationCanceledException ? "no answer in time" : e.GetBaseException().Message;
                if (attempt == Attempts)
                    throw new BackupStoreException($"{_target} cannot be reached: {cause}");
            }
            await Task.Delay(pause, _cancel);
        }
    }

    async Task<Reply> AttemptAsync(Request request, string region)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_cancel);
        deadline.CancelAfter(Patience + TimeSpan.FromSeconds((request.Content?.Length ?? 0) / BytesPerSecondMin));
        using var message = Sign(request, region);
        using var response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, deadline.Token);
        if (response.IsSuccessStatusCode)
            return new(response.StatusCode, await ReadAsync(response.Content, request.BytesMax, deadline));
        var error = XmlOf(await ReadAsync(response.Content, XmlBytesMax, deadline));
        var named = response.Headers.TryGetValues("x-amz-bucket-region", out var values) ? values.First() : null;
        return new(response.StatusCode, null, NameIn(TextOf(error, "Code")), NameIn(named ?? TextOf(error, "Region")));
    }

    HttpRequestMessage Sign(Request request, string region)
    {
        const string Signed = "host;x-amz-content-sha256;x-amz-date";
        var url = new Uri($"{_origin}{request.Path}?{request.Query}".TrimEnd('?'));
        var host = new UriBuilder(url) { Host = url.IdnHost }.Uri.Authority;
        var time = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var hash = Convert.ToHexStringLower(SHA256.HashData(request.Content ?? []));
        var scope = new CredentialScope(time[..8], region, "s3");
        var signature = new SigningKey(_target.SecretAccessKey!, scope).SignRequest(time, string.Join('\n',
            request.Method.Method, request.Path, request.Query,
            $"host:{host}", $"x-amz-content-sha256:{hash}", $"x-amz-date:{time}", "", Signed, hash));
        var message = new HttpRequestMessage(request.Method, url)
        {
            Content = request.Content is null ? null : new ByteArrayContent(request.Content),
            Headers = { Host = host, Range = request.IsRange ? new(0, request.BytesMax - 1) : null },
        };
        message.Headers.Add("x-amz-content-sha256", hash);
        message.Headers.Add("x-amz-date", time);
        message.Headers.TryAddWithoutValidation("Authorization",
            $"{SigningKey.Algorithm} Credential={_target.AccessKeyId}/{scope.Date}/{region}/s3/aws4_request, "
            + $"SignedHeaders={Signed}, Signature={signature}");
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

    /// <param name="Body">Null for an error.</param>
    sealed record Reply(HttpStatusCode Status, byte[]? Body, string? Code = null, string? Region = null)
    {
        public bool IsMissing => Code == "NoSuchKey";

        public bool IsTransient => (int)Status is 408 or 429 or >= 500 || Code == "RequestTimeout";
    }
}
