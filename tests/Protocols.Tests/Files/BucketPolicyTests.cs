using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

public sealed class BucketPolicyTests
{
    const string All = "'*'", Ann = "{'AWS':'arn:aws:iam::123456789012:user/ann'}", Account = "{'AWS':'123456789012'}";

    [Theory]
    [InlineData("Allow", All, null, PolicyDecision.Silent, true)]
    [InlineData("Allow", All, "ann", PolicyDecision.Deny, false)]
    [InlineData("Allow", Ann, "ann", PolicyDecision.Silent, true)]
    [InlineData("Allow", Ann, "bob", PolicyDecision.Silent, false)]
    [InlineData("Allow", Ann, "bob", PolicyDecision.Allow, true)]
    [InlineData("Allow", Ann, null, PolicyDecision.Silent, false)]
    [InlineData("Allow", Account, "ann", PolicyDecision.Silent, false)]
    [InlineData("Deny", Ann, "ANN", PolicyDecision.Allow, false)]
    [InlineData("Deny", Account, "ann", PolicyDecision.Allow, false)]
    [InlineData("Deny", All, Call.Root, PolicyDecision.Allow, false)]
    [InlineData("Deny", Ann, Call.Root, PolicyDecision.Allow, true)]
    void A_deny_of_either_side_wins_and_else_an_allow_of_either(
        string effect, string principal, string? user, PolicyDecision own, bool allows)
        => Assert.Equal(allows, Allows(Parse(effect, principal), user, own));

    [Fact]
    public void The_root_key_can_always_mend_the_policy_and_a_stranger_never()
    {
        Assert.True(Allows(Parse("Deny", All), Call.Root, action: "s3:PutBucketPolicy"));
        Assert.False(Allows(Parse("Allow", All), null, action: "s3:PutBucketPolicy"));
    }

    [Theory]
    [InlineData("'IpAddress':{'aws:SourceIp':['10.1.2.3/16','::1']}", "10.1.9.9", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':'10.1.0.0/16'}", "::1", false)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'10.1.0.0/16'}", "10.2.0.1", true)]
    [InlineData("'Bool':{'aws:SecureTransport':true}", "false", false)]
    [InlineData("'StringLike':{'aws:Referer':'https://a/*'}", null, false)]
    [InlineData("'StringLikeIfExists':{'aws:Referer':'https://a/*'}", null, true)]
    [InlineData("'StringNotEquals':{'s3:x-amz-acl':['a','b']}", "b", false)]
    [InlineData("'StringNotEquals':{'s3:x-amz-acl':['a','b']}", null, true)]
    [InlineData("'StringLike':{'s3:prefix':'${aws:username}/*'}", "ann/x", true)]
    [InlineData("'StringNotEquals':{'aws:username':'Ann'}", "ann", false)]
    [InlineData("'Null':{'s3:prefix':'true'}", "", false)]
    [InlineData("'NumericLessThanEquals':{'s3:max-keys':10}", "9", true)]
    [InlineData("'NumericLessThanEquals':{'s3:max-keys':10}", "x", false)]
    [InlineData("'DateLessThan':{'aws:CurrentTime':'2030-01-01T00:00:00Z'}", "2030-01-01T00:00:00.001Z", false)]
    public void A_condition_is_tested_on_the_request(string condition, string? value, bool holds) => Assert.Equal(
        holds, Allows(Parse("Allow", All, $",'Condition':{{{condition}}}"), "ann", value: value));

    [Theory]
    [InlineData("", true)]
    [InlineData(",'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}", false)]
    [InlineData(",'Condition':{'IpAddress':{'aws:SourceIp':'0.0.0.0/1'}}", true)]
    [InlineData(",'Condition':{'StringLike':{'aws:Referer':'a'}}", true)]
    public void A_policy_is_public_unless_it_is_for_certain_users_or_addresses(string more, bool isPublic)
        => Assert.Equal(isPublic, Parse("Allow", All, more).IsPublic);

    [Theory]
    [InlineData(All, ",'Condition':{'StringEquals':{'aws:SourceVpc':'a'}}")]
    [InlineData(All, ",'Condition':{'ForSomeValue:StringEquals':{'s3:prefix':'a'}}")]
    [InlineData(All, ",'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/33'}}")]
    [InlineData(All, ",'Condition':{'StringEquals':{'s3:prefix':'${aws:unknown}'}}")]
    [InlineData(All, ",'Condition':[]")]
    [InlineData(All, ",'NotAction':'s3:PutObject'")]
    [InlineData("{'Service':'logging'}", "")]
    [InlineData("{'AWS':'arn:aws:iam::123456789012:user/*'}", "")]
    [InlineData("[]", "")]
    public void What_is_not_understood_is_refused(string principal, string more)
        => Assert.Equal("MalformedPolicy", Assert.Throws<Refusal>(() => Parse("Allow", principal, more)).Code);

    [Fact]
    public void A_policy_is_about_its_own_bucket_and_account()
    {
        Assert.Throws<Refusal>(() => BucketPolicy.Parse(BucketPolicy.PublicReading("docs2", ""), "docs"));
        Assert.Throws<Refusal>(() => Parse("Allow", Ann).RequireAccount("999999999999"));
    }

    [Theory]
    [InlineData("Allow", "Principal", PolicyDecision.Allow, PolicyDecision.Silent)]
    [InlineData("Deny", "NotPrincipal", PolicyDecision.Silent, PolicyDecision.Deny)]
    [InlineData("Deny", "Principal", PolicyDecision.Deny, PolicyDecision.Deny)]
    void A_namesake_inherits_no_advantage(string effect, string element, PolicyDecision named, PolicyDecision namesake)
    {
        var document = $"{{'Statement':{{'Effect':'{effect}','{element}':{Ann},'Action':'*','Resource':'*'}}}}";
        var stored = new StoredPolicy(document.Replace('\'', '"'), 7).Encode();
        var access = new AccessRequest("ann", "s3:GetObject", "arn:aws:s3:::docs/a", _ => null);
        var rules = BucketPolicy.Load(stored, "docs").Rules;
        Assert.Equal(named, rules.Judge((access with { PredecessorDeleted = 7 }).ToRequest()).Result);
        Assert.Equal(namesake, rules.Judge((access with { PredecessorDeleted = 8 }).ToRequest()).Result);
        Assert.Throws<Refusal>(() => BucketPolicy.Parse(stored, "docs"));
    }

    [Fact]
    public void An_unreadable_stored_policy_denies_everything_but_its_replacement()
    {
        var rules = new BucketRules("docs", new Dictionary<Bytes32, string> { [Vocabulary.Policy] = "{" });
        Assert.False(Allows(rules.Policy!, "ann", PolicyDecision.Allow));
        Assert.False(Allows(rules.Policy!, Call.Root));
        Assert.True(Allows(rules.Policy!, Call.Root, action: "s3:PutBucketPolicy"));
        Assert.Throws<Refusal>(() => rules.Checked("docs", Vocabulary.Policy, "{"));
    }

    static BucketPolicy Parse(string effect, string principal, string more = "") => BucketPolicy.Parse(
        ($"{{'Statement':{{'Effect':'{effect}','Principal':{principal},'Action':'s3:*',"
            + $"'Resource':'arn:aws:s3:::docs/*'{more}}}}}").Replace('\'', '"'), "docs");

    static bool Allows(
        BucketPolicy policy, string? user, PolicyDecision own = default, string action = "s3:GetObject",
        string? value = null)
        => BucketPolicy.Allows(policy, own, new AccessRequest(user, action, "arn:aws:s3:::docs/a", _ => value));
}
