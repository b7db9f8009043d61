using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Admin;

namespace QuilActors.Gateways.Builds;

/// <summary>Verifies the webhooks of GitHub, Gitea and GitLab. Their bodies are hashed, and never parsed.</summary>
static class Webhooks
{
    public const int BytesMax = 25 << 20;
    const string GitHub = "X-Hub-Signature-256", Gitea = "X-Gitea-Signature", GitLab = "X-Gitlab-Token";

    public static bool IsSigned(HttpRequest request)
        => Array.Exists([GitHub, Gitea, GitLab], request.Headers.ContainsKey);

    public static async Task<bool> IsAuthenticAsync(HttpRequest request, string secret, CancellationToken cancel)
    {
        if (request.Headers[GitLab] is [{ } token])
            return AdminGuard.Same(token, secret);
        var claimed = request.Headers[Gitea] is [{ } bare] ? $"sha256={bare}" : request.Headers[GitHub].ToString();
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
