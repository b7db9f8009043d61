using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Builds;

namespace QuilActors.Cli.Tests.Apps;

public sealed class StandardWebhookTests
{
    [Theory]
    [InlineData("v1,MAC", "7.1700000000.body", true)]
    [InlineData("v1,other v1,MAC", "7.1700000000.body", true)]
    [InlineData("v1,MAC", "7.1700000000.changed", false)]
    [InlineData("v1,MAC", "body", false)]
    public async Task A_signing_token_covers_the_id_the_time_and_the_body(string header, string text, bool isAuthentic)
    {
        var request = new DefaultHttpContext().Request;
        var mac = Convert.ToBase64String(HMACSHA256.HashData("secret"u8, Encoding.UTF8.GetBytes(text)));
        (request.Headers["webhook-id"], request.Headers["webhook-timestamp"]) = ("7", "1700000000");
        request.Headers["webhook-signature"] = header.Replace("MAC", mac, StringComparison.Ordinal);
        request.Body = new MemoryStream([.. "body"u8]);

        Assert.True(Webhooks.IsSigned(request));
        Assert.Equal(isAuthentic, await Webhooks.IsAuthenticAsync(request, "secret", CancellationToken.None));
    }
}
