using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Builds;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Services;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>What pushes, webhooks and builds can send or leave behind.</summary>
public sealed class PushInputTests
{
    [Theory]
    [InlineData("X-Hub-Signature-256", "sha256=MAC", "body", true)]
    [InlineData("X-Gitea-Signature", "MAC", "body", true)]
    [InlineData("X-Gitlab-Token", "secret", "any", true)]
    [InlineData("X-Hub-Signature-256", "sha256=MAC", "changed", false)]
    [InlineData("X-Gitlab-Token", "wrong", "body", false)]
    [InlineData("Cookie", "secret", "body", false)]
    public async Task A_webhook_needs_the_secret(string header, string value, string body, bool isAuthentic)
    {
        var request = new DefaultHttpContext().Request;
        var mac = Convert.ToHexStringLower(HMACSHA256.HashData("secret"u8, "body"u8));
        request.Headers[header] = value.Replace("MAC", mac, StringComparison.Ordinal);
        request.Body = new MemoryStream(Encoding.UTF8.GetBytes(body));

        Assert.Equal(isAuthentic, await Webhooks.IsAuthenticAsync(request, "secret", CancellationToken.None));
    }

    [Fact]
    public async Task An_oversized_push_is_refused_unread()
    {
        var request = new DefaultHttpContext().Request;
        (request.ContentLength, request.Body) = (AppBuildRoutes.SourceBytesMax + 1, new MemoryStream([1]));

        var refused = await Assert.ThrowsAsync<BadHttpRequestException>(
            () => new SourceUploads(".", () => long.MaxValue).UseAsync(request, "ann", Task.FromResult));

        Assert.Equal((413, 0), (refused.StatusCode, request.Body.Position));
    }

    [Fact]
    public async Task Uploads_are_limited_for_each_caller_and_by_the_disk()
    {
        var (spare, done) = (3L, new TaskCompletionSource<bool>());
        var uploads = new SourceUploads(Path.GetTempPath(), () => spare);
        var held = Enumerable.Repeat("ann", SourceUploads.PerCallerMax).Append("bob").Select(UploadAsync).ToList();
        var excess = UploadAsync("ann");
        done.SetResult(true);

        await Assert.ThrowsAsync<Refusal>(() => excess);
        await Task.WhenAll(held);
        await UploadAsync("ann");
        spare = 2;
        await Assert.ThrowsAsync<Refusal>(() => UploadAsync("ann"));

        Task<bool> UploadAsync(string caller) => uploads.UseAsync(
            new DefaultHttpContext { Request = { Body = new MemoryStream([1, 2, 3]) } }.Request, caller,
            _ => done.Task);
    }

    [Theory]
    [InlineData("")]
    [InlineData("0003")]
    [InlineData("ffff")]
    [InlineData("0011old --all ref0000")]
    public void A_malformed_push_is_refused(string text)
        => Assert.Throws<BadHttpRequestException>(() => GitPush.Read(new MemoryStream(Encoding.UTF8.GetBytes(text))));

    [ProcessFact]
    public void Caches_stay_within_their_total_and_unused_ones_are_deleted()
    {
        var root = Directory.CreateTempSubdirectory("quil-test-");
        var caches = new BuildCaches(root.FullName);
        for (var month = 0; month < 12; month++)
        {
            File.WriteAllBytes(Path.Join(caches.Open($"app-{month}"), "file"), RandomNumberGenerator.GetBytes(400_000));
            caches.Trim(1 << 20, DateTime.UtcNow, []);
        }
        Assert.Equal(2, root.GetDirectories().Length);

        caches.Trim(1 << 20, DateTime.UtcNow, ["app-11"]);
        Assert.InRange(caches.Bytes, 400_000, 500_000);
        caches.Trim(1 << 20, DateTime.UtcNow + (2 * BuildCaches.UnusedMax), []);

        Assert.Empty(root.GetDirectories());
        root.Delete();
    }
}
