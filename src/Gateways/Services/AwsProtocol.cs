using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Services;

/// <summary>The AWS wire protocol of one request: JSON with a target header (SQS, KMS), the query protocol with XML
/// responses (older SQS clients, IAM, STS), or REST-JSON (Scheduler, Lambda).</summary>
sealed class AwsProtocol(AwsRequest request, string service, string requestId)
{
    public const string UnknownKey = "InvalidClientTokenId", WrongSignature = "SignatureDoesNotMatch";
    public const string ExpiredKey = "ExpiredToken";

    const string OldSqs = "AWS.SimpleQueueService.";

    bool IsForm => service is "iam" or "sts" || (service == "sqs" && Target.Length == 0);

    string Target => request.Signed.Header("x-amz-target");

    /// <summary>The operation, and its input as JSON.</summary>
    public (string Action, byte[] Input) Read(byte[] body)
        => IsForm ? ReadForm(body) : service == "scheduler" ? SchedulerRoute.Read(request, body)
            : (Target.Split('.')[^1], body);

    public Task AnswerAsync(string action, byte[] output)
        => SendAsync(
            200, IsForm ? AwsQueryProtocol.Answer(service, action, JsonNode.Parse(output)!, requestId) : output);

    public Task RefuseAsync(Refusal refusal)
    {
        var (code, status) = NameOf(refusal.Code);
        var (side, headers) = (status < 500 ? "Sender" : "Receiver", request.Http.Response.Headers);
        if (refusal.Code == Refusal.Unavailable)
            headers.RetryAfter = "1";
        if (IsForm)
            return SendAsync(status, AwsQueryProtocol.Error(service, side, FormCode(code), refusal.Message, requestId));
        if (service == "sqs")
            headers["x-amzn-query-error"] = $"{FormCode(code)};{side}";
        else
            headers["x-amzn-errortype"] = code;
        return SendAsync(status, Answer.Utf8(new JsonObject
        {
            ["__type"] = service == "sqs" ? "com.amazonaws.sqs#" + code : code,
            [service == "scheduler" ? "Message" : "message"] = refusal.Message,
        }));
    }

    (string Code, int Status) NameOf(string code) => (service, code) switch
    {
        (_, Refusal.NoAction) => (IsForm ? code : "UnknownOperationException", 400),
        ("kms" or "scheduler", Refusal.Invalid or Refusal.Missing or "InvalidMessageContents")
            => ("ValidationException", 400),
        ("kms" or "scheduler" or "lambda", Refusal.Denied) => ("AccessDeniedException", 403),
        ("kms" or "scheduler" or "lambda", UnknownKey) => ("UnrecognizedClientException", 403),
        ("kms" or "scheduler" or "lambda", WrongSignature) => ("InvalidSignatureException", 403),
        ("kms" or "scheduler" or "lambda", ExpiredKey) => ("ExpiredTokenException", 403),
        ("lambda", _) => LambdaErrors.NameOf(code),
        ("kms", Refusal.OverLimit) => ("LimitExceededException", 400),
        ("kms", Refusal.Unavailable) => ("DependencyTimeoutException", 503),
        ("kms", Refusal.Failed) => ("KMSInternalException", 500),
        ("scheduler", Refusal.OverLimit) => ("ServiceQuotaExceededException", 402),
        ("scheduler", Refusal.Unavailable) => ("ThrottlingException", 429),
        ("scheduler", Refusal.Failed) => ("InternalServerException", 500),
        ("iam" or "sts", Refusal.Invalid or Refusal.Missing) => ("ValidationError", 400),
        ("iam", Refusal.OverLimit) => ("LimitExceeded", 409),
        (_, Refusal.Denied or Refusal.OverLimit or UnknownKey or ExpiredKey or WrongSignature or "PurgeQueueInProgress")
            => (code, 403),
        (_, "NoSuchEntity" or "ResourceNotFoundException") => (code, 404),
        (_, "EntityAlreadyExists" or "DeleteConflict" or "ConflictException") => (code, 409),
        (_, Refusal.Failed) => (code, 500),
        (_, Refusal.Unavailable) => (code, 503),
        _ => (code, 400),
    };

    static string FormCode(string code) => code switch
    {
        "QueueDoesNotExist" => OldSqs + "NonExistentQueue",
        "QueueNameExists" => "QueueAlreadyExists",
        "MessageNotInflight" or "EmptyBatchRequest" or "TooManyEntriesInBatchRequest" or "BatchEntryIdsNotDistinct"
            or "BatchRequestTooLong" or "InvalidBatchEntryId" or "UnsupportedOperation" or "QueueDeletedRecently"
            or "PurgeQueueInProgress" => OldSqs + code,
        _ => code,
    };

    (string, byte[]) ReadForm(byte[] body)
    {
        var items = body.AsSpan().Count((byte)'&') < AwsQueryProtocol.ItemsMax && System.Text.Unicode.Utf8.IsValid(body)
            ? AwsRequest.ReadQuery($"{Encoding.UTF8.GetString(body)}&{request.Signed.Query}") : null;
        if (items is null)
            throw Input.Wrong("the form", $"UTF-8 with at most {AwsQueryProtocol.ItemsMax} items");
        // Some clients send to the URL of the queue instead of naming it.
        if (service == "sqs" && request.Signed.Path.Length > 1)
            items.TryAdd("QueueUrl", request.Signed.Path);
        return (items.GetValueOrDefault("Action", ""), Answer.Utf8(AwsQueryProtocol.Read(items)));
    }

    async Task SendAsync(int status, byte[] body)
    {
        var response = request.Http.Response;
        (response.StatusCode, response.ContentLength) = (status, body.Length);
        response.Headers["x-amzn-requestid"] = requestId;
        response.ContentType = IsForm ? "text/xml" : service switch
        {
            "sqs" => "application/x-amz-json-1.0",
            "kms" => "application/x-amz-json-1.1",
            _ => "application/json",
        };
        await response.Body.WriteAsync(body, request.Http.RequestAborted);
    }
}
