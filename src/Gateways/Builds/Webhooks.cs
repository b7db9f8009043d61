using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Admin;

namespace QuilActors.Gateways.Builds;

/// <summary>Verifies the webhooks of GitHub, Gitea and GitLab. Their bodies are hashed, and never parsed.</summary>
static class Webhooks
{
    public const int BytesMax = 25 << 20;

    public static async Task<bool> IsAuthenticAsync(HttpRequest request, string secret, CancellationToken cancel)
    {
        if (request.Headers["X-Gitlab-Token"] is [{ } token])
            return AdminGuard.Same(token, secret);
        var claimed = request.Headers["X-Gitea-Signature"] is [{ } bare] ? $"sha256={bare}"
            : request.Headers["X-Hub-Signature-256"].ToString();
        if (claimed == "" || request.ContentLength > BytesMax)
            return false;
        using var mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret));
        var (buffer, left) = (new byte[16 << 10], BytesMax);
        while (await request.Body.ReadAsync(buffer, cancel) is > 0 and var count)
        {
            if ((left -= count) < 0)
                return false;
            mac.AppendData(buffer, 0, count);
        }
        return AdminGuard.Same(claimed, $"sha256={Convert.ToHexStringLower(mac.GetCurrentHash())}");
    }
}
