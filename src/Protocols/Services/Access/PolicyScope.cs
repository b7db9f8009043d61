namespace QuilActors.Protocols.Services.Access;

/// <summary>What distinguishes one kind of resource policy from the others.</summary>
/// <param name="Name">For messages.</param>
/// <param name="Action">An example action, for messages.</param>
/// <param name="ErrorCode">The service's code for an invalid policy.</param>
sealed record PolicyScope(string Name, string Service, string Action, string ErrorCode)
{
    public static PolicyScope Trust { get; } = new("the trust policy", "sts", "AssumeRole", Policy.Malformed)
    {
        MustAllowAccount = true,
        MayOmitResource = true,
    };

    public static PolicyScope Function { get; }
        = new("the function policy", "lambda", "InvokeFunction", Refusal.Invalid);

    /// <summary>What every resource of a statement must match; null if any ARN is accepted.</summary>
    public string? Arn { get; private init; }

    /// <summary>A principal's own policies count only if this policy allows the account.</summary>
    public bool MustAllowAccount { get; private init; }

    public bool MayOmitResource { get; private init; }

    public string ValidResources => Service == "s3" ? $"{Arn} or objects in it, like {Arn}/*" : $"* or {Arn}";

    public static PolicyScope Bucket(string arn) => new("the bucket policy", "s3", "GetObject", "MalformedPolicy")
    {
        Arn = arn,
    };

    public static PolicyScope Key(string arn) => new("the key policy", "kms", "Decrypt", Policy.Malformed + "Exception")
    {
        Arn = arn,
        MustAllowAccount = true,
    };

    public static PolicyScope Queue(string arn) => new(
        "the queue policy", "sqs", "SendMessage", "InvalidAttributeValue")
    {
        Arn = arn,
        MayOmitResource = true,
    };

    public bool Fits(string resource)
        => Arn is null || Statement.Matches(Service == "s3" ? resource.Split('/')[0] : resource, Arn);
}
