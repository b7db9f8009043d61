using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Tests.Services;

public sealed class IamTests
{
    const string UserName = "ann", GroupName = "staff", QueueAccess = "arn:aws:iam::aws:policy/AmazonSQSFullAccess";

    readonly Caller _iam = new(new TableWorld(1), "iam");
    readonly TestUser _ann;

    public IamTests()
    {
        _ann = new TestUser(_iam.World, UserName, "kms:ListKeys");
        _iam.Do("CreateGroup", new { GroupName });
    }

    bool MayListQueues => !_ann.Use("sqs").Ask("ListQueues").IsRefusal;

    internal static string Document(string action, string effect = "Allow")
        => $$"""{"Statement":[{"Effect":"{{effect}}","Action":"{{action}}","Resource":"*"}]}""";

    [Fact]
    public void A_user_has_the_policies_of_a_group_while_it_is_a_member()
    {
        Assert.Empty(List("ListGroupsForUser", "Groups", "GroupName", new { UserName }));
        _iam.Do("AttachGroupPolicy", new { GroupName, PolicyArn = QueueAccess });
        Assert.False(MayListQueues);
        _iam.Do("AddUserToGroup", new { GroupName, UserName = "ANN" });
        Assert.True(MayListQueues);
        Assert.Null(FindSigner().Denial("sqs:ListQueues", "*"));
        _iam.Do("RemoveUserFromGroup", new { GroupName, UserName });
        Assert.False(MayListQueues);
    }

    [Fact]
    public void A_Deny_of_a_group_wins_over_the_policies_of_its_member()
    {
        _iam.Do("AttachUserPolicy", new { UserName, PolicyArn = QueueAccess });
        _iam.Do("AddUserToGroup", new { GroupName, UserName });
        Assert.True(MayListQueues);
        _iam.Do("PutGroupPolicy", new { GroupName, PolicyName = "p", PolicyDocument = Document("sqs:*", "Deny") });
        Assert.False(MayListQueues);
    }

    [Fact]
    public void Only_the_default_version_applies_and_version_numbers_are_not_reused()
    {
        var (PolicyArn, PolicyDocument) = (CreatePolicy("p"), Document("s3:*"));
        _iam.Do("AttachUserPolicy", new { UserName, PolicyArn });
        for (var i = 0; i < 4; i++)
            _iam.Do("CreatePolicyVersion", new { PolicyArn, PolicyDocument });
        Assert.True(MayListQueues);
        _iam.Refuses(Refusal.OverLimit, "CreatePolicyVersion", new { PolicyArn, PolicyDocument });
        _iam.Refuses("DeleteConflict", "DeletePolicyVersion", new { PolicyArn, VersionId = "v1" });
        _iam.Do("DeletePolicyVersion", new { PolicyArn, VersionId = "v5" });
        _iam.Do("CreatePolicyVersion", new { PolicyArn, PolicyDocument, SetAsDefault = true });
        Assert.False(MayListQueues);
        Assert.Equal(["v6", "v4", "v3", "v2", "v1"],
            List("ListPolicyVersions", "Versions", "VersionId", new { PolicyArn }));
        _iam.Do("SetDefaultPolicyVersion", new { PolicyArn, VersionId = "v1" });
        Assert.True(MayListQueues);
    }

    [Fact]
    public void Nothing_that_is_in_use_can_be_deleted_and_deleting_leaves_no_rows()
    {
        var all = new { UserName = "bob", GroupName, PolicyArn = CreatePolicy("p") };
        foreach (var action in (string[])["CreateUser", "AddUserToGroup", "AttachGroupPolicy"])
            _iam.Do(action, all);
        string[] deletes = ["DeleteUser", "DeleteGroup", "DeletePolicy"];
        Assert.All(deletes, action => _iam.Refuses("DeleteConflict", action, all));
        foreach (var action in (string[])["RemoveUserFromGroup", "DetachGroupPolicy", .. deletes])
            _iam.Do(action, all);
        Assert.Empty(_iam.World.Leader.Log.Rows.Under("iam-"));
    }

    [Fact]
    public void Renaming_keeps_keys_memberships_and_attachments()
    {
        var all = new { UserName, GroupName, PolicyArn = QueueAccess };
        foreach (var action in (string[])["AddUserToGroup", "AttachGroupPolicy", "AttachUserPolicy"])
            _iam.Do(action, all);
        _iam.Do("UpdateUser", new { UserName, NewUserName = "anna", NewPath = "/a/" });
        _iam.Do("UpdateGroup", new { GroupName, NewGroupName = "team" });
        Assert.Equal(
            _iam.World.Account.Arn("iam", "user/a/anna"), $"{FindSigner().Identity(_iam.World.Account)["Arn"]}");
        Assert.Equal(["anna"], List("GetGroup", "Users", "UserName", new { GroupName = "team" }));
        Assert.Equal(["team"], List("ListGroupsForUser", "Groups", "GroupName", new { UserName = "anna" }));
        Assert.Equal(["anna"], List("ListEntitiesForPolicy", "PolicyUsers", "UserName", all));
        Assert.Equal(["team"], List("ListEntitiesForPolicy", "PolicyGroups", "GroupName", all));
        _iam.Do("CreateUser", new { UserName });
        Assert.False(MayListQueues);
        _iam.Refuses("EntityAlreadyExists", "UpdateUser", new { UserName, NewUserName = "ANNA" });
    }

    [Fact]
    public void A_renamed_user_stays_denied_by_a_resource_policy()
    {
        _ann.Put("Allow", "*").Open();
        var denial = $$"""
            {"Statement":[{"Principal":{"AWS":"{{_iam.World.Account.Arn("iam", "user/ann")}}"},
                           "Effect":"Deny","Action":"sqs:PurgeQueue"}]}
            """;
        var sqs = _iam with { Service = "sqs" };
        sqs.Do("CreateQueue", new { QueueName = "q", Attributes = new { Policy = denial } });
        _iam.Do("UpdateUser", new { UserName, NewUserName = "anna" });
        (sqs with { User = "anna" }).Do("ReceiveMessage", new { QueueUrl = "q" });
        (sqs with { User = "anna" }).Refuses(Refusal.Denied, "PurgeQueue", new { QueueUrl = "q" });
        Assert.Equal([UserName], FindSigner().Principal.FormerNames);
    }

    [Fact]
    public void A_user_whose_schedule_would_stop_is_not_renamed()
    {
        _ann.Put("Allow", "*").Open();
        _ann.Use("sqs").Do("CreateQueue", new { QueueName = "q" });
        _ann.Use("scheduler").Do("CreateSchedule", RoleTests.Schedule(_iam.World.Account));
        _iam.Refuses(Refusal.Invalid, "UpdateUser", new { UserName, NewUserName = "anna" });
    }

    [Fact]
    public void Tags_are_kept_and_their_keys_ignore_case()
    {
        var bob = new { UserName = "bob", Tags = new[] { new { Key = "a", Value = "1" } }, TagKeys = "a" };
        _iam.Do("CreateUser", bob);
        Assert.Equal("""[{"Key":"a","Value":"1"}]""", _iam.Do("GetUser", bob)["User"]!["Tags"]!.ToJsonString());
        _iam.Do("TagUser", new { bob.UserName, Tags = new { Key = "A", Value = "2" } });
        Assert.Equal(["2"], List("ListUserTags", "Tags", "Value", bob));
        _iam.Do("UntagUser", bob);
        Assert.Empty(List("ListUserTags", "Tags", "Value", bob));
        _ann.Put("Allow", "iam:CreateUser").Open();
        _ann.Use("iam").Refuses(Refusal.Denied, "CreateUser", bob with { UserName = "eve" });
    }

    [Fact]
    public void Built_in_policies_are_listed_after_the_others_and_cannot_be_changed()
    {
        string[] own = [CreatePolicy("a"), CreatePolicy("z")];
        var all = List("ListPolicies", "Policies", "Arn", new { });
        Assert.Equal(own, all[..2]);
        Assert.Equal(BuiltInPolicies.All.Count() + 2, all.Count);
        Assert.Equal(own, List("ListPolicies", "Policies", "Arn", new { Scope = "Local" }));
        _iam.Refuses(Refusal.Denied, "DeletePolicy", new { PolicyArn = QueueAccess });
        _iam.Refuses("NoSuchEntity", "AttachUserPolicy", new { UserName, PolicyArn = QueueAccess + "2" });
    }

    [Fact]
    public void A_condition_limits_which_policies_a_user_may_attach()
    {
        var forbidden = CreatePolicy("admin");
        var PolicyDocument = $$$"""
            {"Statement":[{"Condition":{"ArnNotEquals":{"iam:PolicyARN":"{{{forbidden}}}"}},
                           "Effect":"Allow","Action":"iam:AttachUserPolicy","Resource":"*"}]}
            """;
        _iam.Do("PutUserPolicy", new { UserName, PolicyName = "p", PolicyDocument });
        var own = _ann.Use("iam");
        own.Do("AttachUserPolicy", new { UserName, PolicyArn = QueueAccess });
        own.Refuses(Refusal.Denied, "AttachUserPolicy", new { UserName, PolicyArn = forbidden });
        own.Refuses("NoSuchEntity", "AttachUserPolicy", new { UserName, PolicyArn = forbidden.Replace("/", "/x/") });
    }

    AccessKeyOwner FindSigner()
        => AccessKeyOwner.Of(_iam.Node.Ask(AccessKeyOwner.Question(_iam.World.Account, _ann.KeyId)!))!;

    string CreatePolicy(string name)
        => (string)_iam.Do(
            "CreatePolicy", new { PolicyName = name, PolicyDocument = Document("sqs:*") })["Policy"]!["Arn"]!;

    /// <summary>One field of all items, which are read in pages of one.</summary>
    List<string> List(string action, string list, string field, object input)
    {
        var (request, found) = (JsonNode.Parse(_iam.CallOf(action, input).Input)!, new List<string>());
        request["MaxItems"] = 1;
        do
        {
            var page = _iam.Do(action, request);
            found.AddRange(page[list]!.AsArray().Select(item => $"{item![field]}"));
            request["Marker"] = (string?)page["Marker"];
        }
        while (request["Marker"] is not null);
        return found;
    }
}
