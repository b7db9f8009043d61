using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>In the documents of these tests, ' stands for a double quote and ` for a single one.</summary>
public sealed class PolicyEngineTests
{
    const string Number = "123456789012", Everything = "'Action':'*','Resource':'*'";
    const string AllowAll = "'Effect':'Allow'," + Everything;

    [Theory]
    [InlineData("${aws:username}/*", "c", "Ann/x", true)]
    [InlineData("${aws:username}/*", "c", "bob/x", false)]
    [InlineData("${aws:PrincipalTag/TEAM}", "c", "blue", true)]
    [InlineData("${aws:PrincipalTag/site}*", "c", "x", false)]
    [InlineData("${aws:PrincipalTag/site, `all`}", "c", "all", true)]
    [InlineData("a${*}", "c", "a*", true)]
    [InlineData("a${*}", "c", "a", false)]
    [InlineData("${iot:ClientId}/*", "c", "c/x", true)]
    [InlineData("${iot:ClientId}/*", "*", "c/x", false)]
    [InlineData("${iot:ClientId}/*", "?", "c/x", false)]
    [InlineData("${iot:ClientId}/*", "+", "+/x", false)]
    public void A_variable_is_replaced_by_literal_text(string pattern, string clientId, string name, bool isAllowed)
    {
        var ann = Ann($"'Effect':'Allow','Action':'*','Resource':'arn:aws:iot:eu-west-1:*:topicfilter/{pattern}'");
        Assert.Equal(isAllowed, ann.Decide("iot:Subscribe", $"arn:aws:iot:us-east-1:{Number}:topicfilter/{name}",
            RequestKeys.None.With("iot:ClientId", clientId)).IsAllowed);
    }

    [Theory]
    [InlineData("ForAllValues:StringEquals", "", true)]
    [InlineData("ForAllValues:StringEquals", "ab", true)]
    [InlineData("ForAllValues:StringEquals", "ac", false)]
    [InlineData("ForAllValues:StringNotEquals", "ac", false)]
    [InlineData("ForAnyValue:StringEquals", "", false)]
    [InlineData("ForAnyValue:StringEquals", "ac", true)]
    [InlineData("ForAnyValue:StringNotEquals", "", false)]
    [InlineData("ForAnyValue:StringNotEquals", "ac", true)]
    [InlineData("ForAnyValue:StringLikeIfExists", "", true)]
    public void A_set_operator_tests_each_value_of_the_request(string test, string letters, bool holds)
    {
        var ann = Ann(AllowAll + ",'Condition':{'" + test + "':{'kms:EncryptionContextKeys':['a','b']}}");
        var keys = new RequestKeys(_ => [.. letters.Select(letter => $"{letter}")]);
        Assert.Equal(holds, ann.Decide("kms:Decrypt", "*", keys).IsAllowed);
    }

    [Theory]
    [InlineData("s3:GetObject", "open/a", true)]
    [InlineData("s3:GetObject", "closed/a", false)]
    [InlineData("s3:DeleteObject", "open/a", false)]
    public void Not_action_and_not_resource_cover_what_they_do_not_list(string action, string path, bool isAllowed)
    {
        var ann = Ann("'Effect':'Allow','NotAction':'s3:Delete*','NotResource':'arn:aws:s3:::closed/*'");
        Assert.Equal(isAllowed, ann.Decide(action, "arn:aws:s3:::" + path).IsAllowed);
        Assert.Equal(action == "s3:GetObject", ann.MayEver(action));
    }

    [Theory]
    [InlineData("'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}")]
    [InlineData("'NotIpAddressIfExists':{'aws:SourceIp':'10.0.0.0/8'}")]
    [InlineData("'Null':{'aws:SecureTransport':true}")]
    [InlineData("'DateGreaterThan':{'aws:CurrentTime':'2030-01-01T00:00:00Z'}")]
    public void An_unknown_value_never_grants_access(string condition)
    {
        var rest = Everything + ",'Condition':{" + condition + "}";
        Assert.Equal((PolicyDecision.Silent, PolicyDecision.Deny), (Judge("Allow"), Judge("Deny")));

        PolicyDecision Judge(string effect)
            => (Ann($"'Effect':'{effect}',{rest}") with { Context = null }).Decide("a:b", "*").Result;
    }

    [Theory]
    [InlineData("Allow", "'Resource':'arn:aws:s3:::b/${aws:username}/*'", true)]
    [InlineData("Allow", "'Resource':'arn:aws:s3:::b/Ann/${*}'", false)]
    [InlineData("Allow", "'NotResource':'arn:aws:s3:::b/Ann/secret'", false)]
    [InlineData("Allow", "'NotResource':'arn:aws:s3:::c/*'", true)]
    [InlineData("Allow", "'Resource':'*','Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.1'}}", false)]
    [InlineData("Allow", "'Resource':'*','Condition':{'StringEquals':{'aws:PrincipalTag/team':'blue'}}", true)]
    [InlineData("Deny", "'Resource':'*','Condition':{'StringEquals':{'s3:ExistingObjectTag/a':'b'}}", false)]
    [InlineData("Deny", "'Resource':'*','Condition':{'Bool':{'aws:SecureTransport':false}}", true)]
    public void Only_a_right_that_holds_in_every_request_can_be_delegated(string effect, string rest, bool isAllowed)
    {
        var statement = $"'Effect':'{effect}','Action':'s3:*',{rest}";
        var ann = effect == "Deny" ? Ann(AllowAll, statement) : Ann(statement);
        Assert.Equal(isAllowed, Delegation.AllowsAll(ann, "s3:GetObject", "arn:aws:s3:::b/Ann/*"));
    }

    [Theory]
    [InlineData("iam", "role/path/READER", true)]
    [InlineData("iam", "user/reader", false)]
    [InlineData("sts", "assumed-role/reader/one", true)]
    [InlineData("sts", "assumed-role/reader/two", false)]
    public void A_session_is_named_by_its_role_or_by_itself(string service, string path, bool isAllowed)
    {
        var policy = ResourcePolicy.Parse(
            Document($"{AllowAll},'Principal':{{'AWS':'arn:aws:{service}::{Number}:{path}'}}"), PolicyScope.Trust);
        var session = new Requester(new Principal(Principal.NameOfSession("reader", "one"), "", 1), Number, null);
        Assert.Equal(isAllowed, session.Decide("sts:AssumeRole", "*", policy: policy).IsAllowed);
    }

    [Theory]
    [InlineData("Resource", "event-source-mapping", PolicyDecision.Deny)]
    [InlineData("NotResource", "event-source-mapping", PolicyDecision.Deny)]
    [InlineData("NotResource", "function", PolicyDecision.Allow)]
    void Only_its_function_exempts_a_mapping_from_a_deny(string element, string kind, PolicyDecision ruling)
    {
        const string Arn = $"arn:aws:lambda:us-east-1:{Number}:";
        var ann = Ann(AllowAll, $"'Effect':'Deny','Action':'*','{element}':'{Arn}{kind}:*'");
        var request = new PolicyRequest(ann, "lambda:DeleteEventSourceMapping", Arn + "function:f", null);
        Assert.Equal(ruling, PolicyEngine.JudgeOwn(request with { Mapping = Arn + "event-source-mapping:1" }).Result);
    }

    internal static string Document(params string[] statements)
        => ("{'Statement':[{" + string.Join("},{", statements) + "}]}").Replace('\'', '"').Replace('`', '\'');

    static Requester Ann(params string[] statements)
    {
        var principal = new Principal("Ann", "id", 1)
        {
            Tags = new Dictionary<string, string> { ["team"] = "blue" },
            Held = [new HeldPolicy("policy", Document(statements))],
        };
        return new Requester(principal, Number, new RequestContext("10.0.0.1", IsSecure: true));
    }
}
