namespace QuilActors.Protocols.Services.Access;

/// <summary>A network answers to the name of any region, so every region in a policy means this network.</summary>
static class PolicyRegions
{
    public static bool IsRegional(string service)
        => service is "sqs" or "kms" or "scheduler" or "iot" or "lambda" or "secretsmanager";

    public static string InArn(string arn)
        => arn.Split(':', 5) is ["arn", var partition, var service, var region, var rest]
            && IsRegional(service) && IsOther(region) ? $"arn:{partition}:{service}:{Account.Region}:{rest}" : arn;

    public static string InValue(string conditionKey, string value) => conditionKey switch
    {
        "aws:sourcearn" or ConditionKeys.EncryptionKey => InArn(value),
        "kms:viaservice" => InHost(value),
        _ => value,
    };

    /// <param name="host">Like <c>s3.eu-west-1.amazonaws.com</c>.</param>
    static string InHost(string host) => host.Split('.', 3) is [var service, var region, var domain]
        && IsOther(region) ? $"{service}.{Account.Region}.{domain}" : host;

    static bool IsOther(string region)
        => Input.IsName(region, 64, "-_*?") && region[0] != '*' && !Statement.Matches(region, Account.Region);
}
