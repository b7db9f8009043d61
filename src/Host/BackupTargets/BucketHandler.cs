using System.Text;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using QuilActors.Crypto.Net;

namespace QuilActors.Host.BackupTargets;

/// <summary>The AWS SDK's connection to a provider. It hands the SDK only complete responses, because the SDK would
/// read them without a limit or a deadline.</summary>
sealed partial class BucketHandler(Uri provider) : DelegatingHandler(new SocketsHttpHandler
{ AllowAutoRedirect = false, UseProxy = !provider.IsLoopback, ConnectCallback = Connector.OpenAsync })
{
    public const string RegionHeader = "x-amz-bucket-region";

    const int XmlBytesMax = 16 << 20, BytesPerSecondMin = 8 << 10;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Set in the flow of a download. The rest of a longer object is dropped.</summary>
    public static AsyncLocal<int?> ObjectBytesMax { get; } = new();

    public HttpClientFactory AsFactory() => new Factory(this);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(
            Patience + TimeSpan.FromSeconds((request.Content?.Headers.ContentLength ?? 0) / BytesPerSecondMin));
        var response = await base.SendAsync(request, deadline.Token);
        using var content = response.Content;
        var bytesMax = (response.IsSuccessStatusCode ? ObjectBytesMax.Value : null) ?? XmlBytesMax;
        var body = await ReadAsync(content, bytesMax, deadline);
        response.Content = new ByteArrayContent(body);
        // Some providers name the region only in the body of an error, where the SDK does not show it.
        if (!response.IsSuccessStatusCode && !response.Headers.Contains(RegionHeader)
            && RegionElement().Match(Encoding.UTF8.GetString(body)) is { Success: true } region)
            response.Headers.Add(RegionHeader, region.Groups[1].Value);
        // The SDK would follow a redirect, and take an ETag for the MD5 of the content, which not all providers send.
        (response.Headers.Location, response.Headers.ETag) = (null, null);
        return response;
    }

    [GeneratedRegex("<Region>([A-Za-z0-9-]+)<")]
    private static partial Regex RegionElement();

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

    sealed class Factory(BucketHandler handler) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig)
            => new(handler, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
