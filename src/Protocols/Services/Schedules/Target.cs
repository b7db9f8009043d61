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

    /// <summary>Checks that the caller may send to a target or dead-letter queue.</summary>
    public static void Authorize(TableTransaction tx, string arn)
    {
        if (TopicOf(arn) is { } topic)
        {
            tx.Authorize("iot:Publish", tx.Account.Arn("iot", "topic/" + topic));
            tx.RequireNotDenied("sns:Publish", arn);
        }
        else if (FunctionArn.Parse(arn) is { } function)
        {
            var keys = RequestKeys.None.With(FunctionArn.ViaUrlKey, "false");
            tx.Authorize(new(tx.RequesterOf(tx.User), FunctionArn.InvokeAction, function.ResourceIn(tx.Account), keys)
            {
                ImpliedResource = arn,
            });
        }
        else
            tx.Authorize("sqs:SendMessage", arn);
    }

    public static bool MaySend(TableTransaction tx, string sender, string arn) => tx.RunAs(sender, () =>
    {
        try
        {
            Authorize(tx, arn);
            // Unlike the node's own calls, a schedule of the root key is subject to the queue's policy.
            return sender != Call.Root
                || tx.Decide(sender, "sqs:SendMessage", arn, policy: QueuePolicies.Of(tx, arn)).IsAllowed;
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Denied)
        {
            return false;
        }
    });

    static void RequireLocal(string arn, string service, Account account)
    {
        var (front, isQueue) = (account.Arn(service, ""), service == "sqs");
        if (!arn.StartsWith(front, StringComparison.Ordinal)
            || !Input.IsName(arn[front.Length..], isQueue ? 80 : 256, "-_."))
            throw Input.Wrong("a target", $"a {(isQueue ? "queue" : "topic")} of this network, {front}NAME");
    }
}
