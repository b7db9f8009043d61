using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Tests.Services;

public sealed class MappingRightsTests
{
    [Fact]
    public void A_right_on_a_mapping_does_not_cover_a_new_target()
    {
        const string Arn = "arn:aws:lambda:us-east-1:123456789012:", Mapping = Arn + "event-source-mapping:1";
        const string Document = $$"""{"Statement":[{"Effect":"Allow","Action":"*","Resource":"{{Mapping}}"}]}""";
        var user = AccessKeyOwner.Read(
            AccessKeyOwner.Write(new Principal("ann", "id", 1) { Held = [new("policy", Document)] }, "s"));
        var none = new Dictionary<string, string>();
        var http = new AwsRequest(
            new DefaultHttpContext(), new("PUT", "/2015-03-31/event-source-mappings/1", "", none), none);
        var route = new LambdaRoute("PUT", "event-source-mappings/{UUID}", "UpdateEventSourceMapping");
        var request = new LambdaRequest(http, route, user, []) { Mapping = Mapping };
        request.Authorize(route.Action, Arn + "function:f");
        Assert.Equal(Refusal.Denied, Assert.Throws<Refusal>(() => request.AuthorizeTarget(Arn + "function:f:2")).Code);
    }
}
