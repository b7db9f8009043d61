using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.SigV4;

/// <summary>What a request is verified against.</summary>
/// <param name="token">The session token of temporary credentials; empty for a permanent key.</param>
sealed class KeySecret(string secret, string token = "")
{
    public const string TokenName = "x-amz-security-token";

    public string Secret => secret;

    public bool IsTemporary => token.Length > 0;

    public static KeySecret Of(AccessKeyOwner signer) => new(signer.Secret, signer.Token);

    public static KeySecret? Of(IAccessKeys keys, string id) => keys.Secret(id) is { } found ? new(found) : null;

    /// <summary>Empty if the request has none.</summary>
    public static string TokenOf(SignedRequest request, IReadOnlyDictionary<string, string> query)
        => request.Headers.GetValueOrDefault(TokenName) ?? query.GetValueOrDefault("X-Amz-Security-Token")
            ?? query.GetValueOrDefault(TokenName, "");

    /// <summary>The error for an access key that is not in force.</summary>
    public static AuthFailure Unknown(string id) => TemporaryKeys.IsId(id)
        ? new(AuthError.ExpiredToken, "the credentials have expired or their role was deleted; assume the role again")
        : new(AuthError.InvalidAccessKeyId, "no such access key is known here");

    public AuthFailure? CheckToken(string given) => SigningKey.Same(token, given) ? null
        : new(AuthError.InvalidToken, IsTemporary
            ? "temporary credentials need the session token that AssumeRole returned with them"
            : "this access key has no session token; unset AWS_SESSION_TOKEN");
}
