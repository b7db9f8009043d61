using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Admin;

namespace QuilActors.Gateways.Builds;

/// <summary>Verifies the webhooks of GitHub, Gitea and GitLab. Their bodies are hashed, and never parsed.</summary>
static class Webhooks
{
    public const int BytesMax = 25 << 20;
    const string GitHub = "X-Hub-Signature-256", Gitea = "X-Gitea-Signature", GitLab = "X-Gitlab-Token";

    /// <summary>Of Standard Webhooks, which GitLab's signing tokens follow. The key is the secret's text.</summary>
    const string Standard = "webhook-signature";

    public static bool IsSigned(HttpRequest request)
        => Array.Exists([GitHub, Gitea, GitLab, Standard], request.Headers.ContainsKey);

    public static async Task<bool> IsAuthenticAsync(HttpRequest request, string secret, CancellationToken cancel)
    {
        var headers = request.Headers;
        if (headers[GitLab] is [{ } token] && AdminGuard.Same(token, secret))
            return true;
        var claimed = headers[Gitea] is [{ } bare] ? $"sha256={bare}" : headers[GitHub].ToString();
        if (claimed != "")
        {
            return await MacAsync(request, secret, "", cancel) is { } mac
                && AdminGuard.Same(claimed, $"sha256={Convert.ToHexStringLower(mac)}");
        }
        // The timestamp is not checked, because a replay only makes a member list the branches again.
        var prefix = $"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.";
        return headers[Standard] is [{ } signatures] && await MacAsync(request, secret, prefix, cancel) is { } signed
            && signatures.Split(' ').Any(one => AdminGuard.Same(one, $"v1,{Convert.ToBase64String(signed)}"));
    }

    /// <returns>Null if the body is too large.</returns>
    static async Task<byte[]?> MacAsync(HttpRequest request, string secret, string prefix, CancellationToken cancel)
    {
        if (request.ContentLength > BytesMax)
            return null;
        using var mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret));
        mac.AppendData(Encoding.UTF8.GetBytes(prefix));
        var (buffer, left) = (new byte[16 << 10], BytesMax);
        while (await request.Body.ReadAsync(buffer, cancel) is > 0 and var count)
        {
            if ((left -= count) < 0)
                return null;
            mac.AppendData(buffer, 0, count);
        }
        return mac.GetCurrentHash();
    }
}
