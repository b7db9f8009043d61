namespace QuilActors.Protocols.Services;

/// <summary>A Lambda function as the target of a schedule or bucket event.</summary>
/// <param name="Qualifier">A version or alias; null for the live version.</param>
sealed record FunctionArn(string Name, string? Qualifier = null)
{
    public const string InvokeAction = "lambda:InvokeFunction", Latest = "$LATEST";
    public const string ViaUrlKey = "lambda:InvokedViaFunctionUrl";

    public string App => AppOf(Name);

    /// <summary>The name of the app that implements a function.</summary>
    public static string AppOf(string function) => function.ToLowerInvariant().Replace('_', '-');

    /// <summary>Null if it is not the ARN of a function. Region and account are not checked.</summary>
    public static FunctionArn? Parse(string arn)
        => arn.Split(':') is ["arn", "aws", "lambda", _, _, "function", var name, .. { Length: <= 1 } rest]
            && Input.IsName(name, 64, "-_") && rest.All(qualifier => Input.IsName(qualifier, 128, "-_$"))
            ? new(name, rest.FirstOrDefault()) : null;

    /// <summary>The ARN that policies are checked against. <c>$LATEST</c> counts as the function itself, so that it
    /// cannot get around a Deny.</summary>
    public string ResourceIn(Account account) => (Qualifier == Latest ? new FunctionArn(Name) : this).In(account);

    public string In(Account account)
        => account.Arn("lambda", Qualifier is null ? $"function:{Name}" : $"function:{Name}:{Qualifier}");
}
