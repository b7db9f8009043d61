namespace QuilActors.Gateways.SigV4;

/// <summary>Why authentication failed. The names are the S3 error codes.</summary>
enum AuthError
{
    /// <summary>403: not signed, expired, or a header is not signed.</summary>
    AccessDenied,

    /// <summary>400.</summary>
    AuthorizationHeaderMalformed,

    /// <summary>400.</summary>
    AuthorizationQueryParametersError,

    /// <summary>403: no such access key.</summary>
    InvalidAccessKeyId,

    /// <summary>400: a refused signature version, or no x-amz-content-sha256.</summary>
    InvalidRequest,

    /// <summary>400: the session token does not belong to the access key.</summary>
    InvalidToken,

    /// <summary>403: more than 15 minutes apart.</summary>
    RequestTimeTooSkewed,

    /// <summary>403.</summary>
    SignatureDoesNotMatch,

    /// <summary>400: x-amz-content-sha256 is neither a hash nor a known keyword.</summary>
    InvalidArgument,

    /// <summary>400: temporary credentials that are no longer valid.</summary>
    ExpiredToken,
}

/// <summary>An authentication error with its message.</summary>
sealed record AuthFailure(AuthError Error, string Message)
{
    /// <summary>The right region, where the signed one is wrong; else empty.</summary>
    public string Region { get; init; } = "";
}
