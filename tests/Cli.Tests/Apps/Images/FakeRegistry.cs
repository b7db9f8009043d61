using System.Collections.Concurrent;
using System.Formats.Tar;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A registry on loopback, whose answers a test can replace.</summary>
sealed class FakeRegistry : IAsyncDisposable
{
    readonly WebApplication _server;

    public FakeRegistry(X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddLogging();
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port =>
        {
            if (certificate is not null)
                port.UseHttps(certificate);
        }));
        _server = builder.Build();
        _server.Run(http =>
        {
            Requests.Enqueue($"{http.Request.Method} {http.Request.Path} {http.Request.Headers.Range}".Trim());
            return (Intercept ?? ServeAsync)(http);
        });
    }

    public string Host => new Uri(_server.Urls.Single()).Authority;

    /// <summary>By tag or digest.</summary>
    public Dictionary<string, byte[]> Content { get; } = [];

    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Answers instead of <see cref="ServeAsync"/>.</summary>
    public RequestDelegate? Intercept { get; set; }

    public Task StartAsync() => _server.StartAsync();

    /// <summary>An image with one empty file in each layer.</summary>
    public string Push(params string[] files) => Push(Array.ConvertAll(files, file =>
    {
        var tar = new MemoryStream();
        var entry = new GnuTarEntry(TarEntryType.RegularFile, file) { ModificationTime = DateTimeOffset.UnixEpoch };
        using (var writer = new TarWriter(tar))
            writer.WriteEntry(entry);
        return tar.ToArray();
    }));

    /// <summary>Sets the tag <c>latest</c> to an image for two processors.</summary>
    /// <returns>The last layer's digest.</returns>
    public string Push(params byte[][] tars)
    {
        var digests = Array.ConvertAll(tars, Add);
        object[] manifests = [Manifest("arm64"), Manifest("amd64")];
        Content["latest"] = Content[Json(new { manifests })];
        return digests[^1];

        object Manifest(string architecture)
        {
            var config = Json(new { os = "linux", architecture, rootfs = new { diff_ids = digests } });
            var layers = digests.Select(layer => new { digest = layer, size = Content[layer].Length });
            var digest = Json(new { config = new { digest = config }, layers });
            return new { digest, platform = new { os = "linux", architecture } };
        }
    }

    public Task ServeAsync(HttpContext http)
    {
        if (!Content.TryGetValue(Path.GetFileName(http.Request.Path.Value!), out var content))
            return Results.NotFound().ExecuteAsync(http);
        http.Response.Headers["Docker-Content-Digest"] = DigestOf(content);
        return Results.Bytes(content, enableRangeProcessing: true).ExecuteAsync(http);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    static string DigestOf(byte[] content) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(content))}";

    string Json(object document) => Add(JsonSerializer.SerializeToUtf8Bytes(document));

    string Add(byte[] content)
    {
        Content[DigestOf(content)] = content;
        return DigestOf(content);
    }
}
