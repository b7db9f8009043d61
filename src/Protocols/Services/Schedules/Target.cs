using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Schedules;

/// <summary>A schedule's target, with its retry policy and dead-letter queue.</summary>
sealed record Target(string Arn, string Body, string? Group, string? DeadLetters, long RetriesMax, long AgeSecondsMax)
{
    public const int CharsMax = 256 << 10;

    public static Target Read(Input target) => new(
        target.Required("Arn"), target.Text("Input", CharsMax) is { Length: > 0 } body ? Content.Plain(body) : "{}",
        Content.Token(target.Object("SqsParameters"), "MessageGroupId"), target.Object("DeadLetterConfig").Text("Arn"),
        target.Object("RetryPolicy").Number("MaximumRetryAttempts", 0, 185) ?? 185,
        target.Object("RetryPolicy").Number("MaximumEventAgeInSeconds", 60, 86_400) ?? 86_400);

    /// <summary>Reads the target of a request. A stored one is not checked again.</summary>
    public static Target Validate(Input input, Account account)
    {
        var target = Read(input.Accept("Target", "Arn RoleArn Input SqsParameters DeadLetterConfig RetryPolicy"));
        if (target.Arn.Split(':') is not [_, _, "lambda", ..])
            RequireLocal(target.Arn, TopicOf(target.Arn) is null ? "sqs" : "sns", account);
        else if (FunctionArn.Parse(target.Arn)?.In(account) != target.Arn)
            throw Input.Wrong("a target", $"a function of this network, {new FunctionArn("NAME").In(account)}");
        if (target.DeadLetters is { } deadLetters)
            RequireLocal(deadLetters, "sqs", account);
        return input.ToString().Length <= CharsMax ? target
            : throw Input.Wrong("Target", $"at most {CharsMax} characters");
    }

    /// <summary>The MQTT topic that an SNS ARN maps to; null for other targets.</summary>
    public static string? TopicOf(string arn) => arn.Split(':') is [_, _, "sns", _, _, var name] ? "sns/" + name : null;

    /// <summary>The permission needed to send to a target.</summary>
    public static (string Action, string Resource) RightFor(Account account, string arn)
        => TopicOf(arn) is { } topic ? ("iot:Publish", account.Arn("iot", "topic/" + topic))
            : FunctionArn.Parse(arn) is { } function ? (FunctionArn.InvokeAction, function.ResourceIn(account))
            : ("sqs:SendMessage", arn);

    public static bool MaySend(TableTransaction tx, string sender, string arn)
    {
        var (action, resource) = RightFor(tx.Account, arn);
        return tx.Allows(sender, action, resource);
    }

    public IEnumerable<(string Action, string Resource)> RightsIn(Account account)
        => new[] { Arn, DeadLetters }.OfType<string>().Select(arn => RightFor(account, arn));

    static void RequireLocal(string arn, string service, Account account)
    {
        var (front, isQueue) = (account.Arn(service, ""), service == "sqs");
        if (!arn.StartsWith(front, StringComparison.Ordinal)
            || !Input.IsName(arn[front.Length..], isQueue ? 80 : 256, "-_."))
            throw Input.Wrong("a target", $"a {(isQueue ? "queue" : "topic")} of this network, {front}NAME");
    }
}
