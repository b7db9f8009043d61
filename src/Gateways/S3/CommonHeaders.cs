namespace QuilActors.Gateways.S3;

/// <summary>Checks the headers that no operation may ignore.</summary>
static class CommonHeaders
{
    static readonly string[] _owners =
        ["x-amz-expected-bucket-owner", "x-amz-source-expected-bucket-owner", S3Control.AccountHeader];

    // RenameObject would otherwise be taken for a PutObject without content.
    static readonly string[] _unsupported =
    [
        "x-amz-website-redirect-location", "x-amz-write-offset-bytes", "x-amz-rename-source", "x-amz-mfa",
        "x-amz-if-match-initiated-time",
    ];

    /// <exception cref="S3Exception">A header is not supported, or names another account.</exception>
    public static void Check(S3Request request)
    {
        if (_unsupported.FirstOrDefault(request.Signed.Headers.ContainsKey) is { } unsupported)
            throw new S3Exception(S3Error.NotImplemented($"the header {unsupported}"));
        foreach (var header in _owners)
        {
            if (request.Signed.Header(header) is { Length: > 0 } account && account != request.Account)
                throw new S3Exception(S3Error.Denied($"{header} is {account}, but the bucket belongs to another "
                    + "account; `aws sts get-caller-identity` shows its number"));
        }
    }
}
