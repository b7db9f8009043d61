using System.Text;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Services;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Tests.Services;

public sealed class AwsProtocolTests
{
    readonly DefaultHttpContext _http = new() { Response = { Body = new MemoryStream() } };

    [Theory]
    [InlineData("sqs", Refusal.Unavailable, 503, "#ServiceUnavailable\"")]
    [InlineData("sqs", Refusal.OverLimit, 403, "#OverLimit\"")]
    [InlineData("sqs", Refusal.Invalid, 400, "#InvalidParameterValue\"")]
    [InlineData("sqs", Refusal.NoAction, 400, "#UnknownOperationException\"")]
    [InlineData("kms", Refusal.Unavailable, 503, "\"DependencyTimeoutException\"")]
    [InlineData("kms", Refusal.OverLimit, 400, "\"LimitExceededException\"")]
    [InlineData("kms", Refusal.Missing, 400, "\"ValidationException\"")]
    [InlineData("scheduler", Refusal.Unavailable, 429, "\"ThrottlingException\"")]
    [InlineData("scheduler", Refusal.OverLimit, 402, "\"ServiceQuotaExceededException\"")]
    [InlineData("scheduler", Refusal.Failed, 500, "\"InternalServerException\"")]
    [InlineData("scheduler", "ConflictException", 409, "\"Message\"")]
    [InlineData("scheduler", "ResourceNotFoundException", 404, "\"Message\"")]
    [InlineData("scheduler", Refusal.Invalid, 400, "\"ValidationException\"")]
    [InlineData("iam", Refusal.NoAction, 400, "<Code>InvalidAction<")]
    [InlineData("iam", Refusal.OverLimit, 409, "<Code>LimitExceeded<")]
    [InlineData("iam", Refusal.Unavailable, 503, "<Type>Receiver<")]
    public async Task A_refusal_has_the_name_and_status_that_the_services_clients_know(
        string service, string code, int status, string said)
    {
        await Of(service).RefuseAsync(new Refusal(code, "no \0 \ud83d"));
        Assert.Equal(status, _http.Response.StatusCode);
        Assert.Contains(said, Encoding.UTF8.GetString(((MemoryStream)_http.Response.Body).ToArray()));
    }

    [Theory]
    [InlineData("QueueDoesNotExist", 400, "AWS.SimpleQueueService.NonExistentQueue")]
    [InlineData("QueueNameExists", 400, "QueueAlreadyExists")]
    [InlineData("ReceiptHandleIsInvalid", 400, "ReceiptHandleIsInvalid")]
    [InlineData("InvalidAttributeName", 400, "InvalidAttributeName")]
    [InlineData("InvalidAttributeValue", 400, "InvalidAttributeValue")]
    [InlineData("MessageNotInflight")]
    [InlineData("EmptyBatchRequest")]
    [InlineData("TooManyEntriesInBatchRequest")]
    [InlineData("BatchEntryIdsNotDistinct")]
    [InlineData("BatchRequestTooLong")]
    [InlineData("InvalidBatchEntryId")]
    [InlineData("UnsupportedOperation")]
    [InlineData("QueueDeletedRecently")]
    [InlineData("PurgeQueueInProgress", 403)]
    [InlineData("OverLimit", 403, "OverLimit")]
    public async Task A_queues_refusal_also_has_its_code_of_the_query_protocol(
        string code, int status = 400, string? old = null)
    {
        await Of("sqs").RefuseAsync(new Refusal(code, "no"));
        Assert.Equal((status, $"{old ?? "AWS.SimpleQueueService." + code};Sender"),
            (_http.Response.StatusCode, $"{_http.Response.Headers["x-amzn-query-error"]}"));
    }

    [Theory]
    [InlineData("AttributeName.10=b&AttributeName.9=a+%2B", """{"AttributeNames":["a +","b"]}""")]
    [InlineData("Attribute.Name=a&Attribute.Value=1", """{"Attributes":{"a":"1"}}""")]
    [InlineData("XBatchRequestEntry.1.Tag.1.Key=k", """{"Entries":[{"Tags":{"k":""}}]}""")]
    [InlineData("Action=A&Tags.member.2.Key=b&Tags.member.1.Key=a", """{"Tags":[{"Key":"a"},{"Key":"b"}]}""")]
    [InlineData("TagKeys.member.1=a&Tags=&Description=", """{"TagKeys":["a"],"Description":""}""")]
    [InlineData("a=1&a.b=2", null)]
    [InlineData("Attribute.1=x", null)]
    [InlineData("Attribute.1.Name.x=y", null)]
    [InlineData("a=%ff", null)]
    public void A_form_becomes_json_or_is_refused(string form, string? json)
    {
        if (json is null)
            Assert.Equal(Refusal.Invalid, Assert.Throws<Refusal>(Read).Code);
        else
            Assert.Equal(json, Read());

        string Read() => Encoding.UTF8.GetString(Of("iam").Read(Encoding.UTF8.GetBytes(form)).Input);
    }

    AwsProtocol Of(string service) => new(new S3Request(
        _http, new SignedRequest("POST", "/", "", new Dictionary<string, string> { ["x-amz-target"] = "A.B" }),
        new Dictionary<string, string>(), "", ""), service, "id");
}
