using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The permissions and execution roles of functions.</summary>
public sealed class FunctionRightsTests
{
    const string FunctionName = "f", Action = FunctionArn.InvokeAction, StatementId = "s";

    readonly Caller _lambda = new(new TableWorld(1), FunctionService.Service);

    TableWorld World => _lambda.World;

    [Fact]
    public void A_permission_allows_its_user_unless_a_policy_denies_and_does_not_pass_to_a_namesake()
    {
        Deploy("none").Open();
        var (ann, bob) = (new TestUser(World, "ann", "s3:*"), new TestUser(World, "bob", "s3:*"));
        Permit("ann");
        Assert.Equal((true, false), (MayInvoke(ann), MayInvoke(bob)));
        ann.Delete();
        var namesake = new TestUser(World, "ann", "s3:*");
        Permit("bob");
        Assert.Equal((false, true), (MayInvoke(namesake), MayInvoke(bob)));
        bob.Deny(Action);
        Assert.False(MayInvoke(bob));

        void Permit(string user) => _lambda.Do("AddPermission",
            new { FunctionName, StatementId = user, Action, Principal = World.Account.Arn("iam", "user/" + user) });
    }

    [Fact]
    public void The_permissions_of_a_public_url_open_neither_the_api_nor_a_private_url()
    {
        Deploy("none").Open();
        var (ann, url) = (new TestUser(World, "ann", "s3:*"), FunctionPermissions.UrlAction);
        _lambda.Do("AddPermission",
            new { FunctionName, StatementId = "a", Action = url, Principal = "*", FunctionUrlAuthType = "NONE" });
        _lambda.Do("AddPermission",
            new { FunctionName, StatementId = "b", Action, Principal = "*", InvokedViaFunctionUrl = true });
        Assert.Equal((false, false), (MayInvoke(ann), MayInvoke(ann, url)));
        _lambda.Do("AddPermission", new { FunctionName, StatementId, Action = url, Principal = "*" });
        Assert.Equal((false, true), (MayInvoke(ann), MayInvoke(ann, url)));
        _lambda.Do("RemovePermission", new { FunctionName, StatementId });
        Assert.False(MayInvoke(ann, url));
    }

    [Fact]
    public void The_permissions_of_an_alias_are_deleted_with_it()
    {
        Deploy("none").Open();
        var alias = new { FunctionName, Name = "live", FunctionVersion = "$LATEST" };
        var permission = new { FunctionName, Qualifier = "live", StatementId, Action, Principal = "*" };
        _lambda.Do("CreateAlias", alias);
        _lambda.Do("AddPermission", permission);
        _lambda.Refuses(FunctionNames.Conflict, "AddPermission", permission);
        _lambda.Refuses(FunctionNames.NotFound, "GetPolicy", new { FunctionName });
        _lambda.Do("DeleteAlias", alias);
        _lambda.Do("CreateAlias", alias);
        _lambda.Refuses(FunctionNames.NotFound, "GetPolicy", permission);
    }

    [Fact]
    public void Each_function_of_a_role_has_only_the_bindings_that_the_role_currently_allows()
    {
        var role = new ServiceRole(World, "lambda", "s3:*");
        Deploy(role.Arn).Open();
        Deploy(role.Arn, "g").Open();
        Assert.False(MaySend("f"));
        role.Allow("sqs:*");
        Assert.Equal((true, true), (MaySend("f"), MaySend("g")));
        role.Delete();
        Deploy(role.Arn).Open();
        Assert.Equal((false, false), (MaySend("f"), MaySend("g")));
        Deploy(new ServiceRole(World, "lambda", "sqs:*").Arn).Open();
        Assert.Equal((true, false), (MaySend("f"), MaySend("g")));
    }

    [Fact]
    public void Setting_a_role_needs_the_right_to_pass_it_and_keeping_it_does_not()
    {
        var (role, ann) = (new ServiceRole(World, "lambda", "sqs:*"), new TestUser(World, "ann", "lambda:* sqs:*"));
        Assert.Equal(Refusal.Denied, Deploy(role.Arn, user: ann).Code);
        Deploy(role.Arn).Open();
        Assert.False(Deploy(role.Arn, user: ann).IsRefusal);
        Assert.Equal(Refusal.Invalid, Deploy(role.Arn + "-mistyped").Code);
        Assert.Equal(Refusal.Invalid, Deploy(role.Arn + "-mistyped", "new").Code);
    }

    [Fact]
    public void A_new_role_limits_a_function_at_once_and_removing_it_needs_the_right_to_pass_it()
    {
        Deploy("none").Open();
        Deploy(new ServiceRole(World, "lambda", "s3:*").Arn).Open();
        Assert.False(MaySend(FunctionName));
        Assert.All([1, 2], version => Assert.Equal(version == 1 ? "" : Refusal.Denied, Send(version)));
        Assert.Equal(Refusal.Denied, Deploy("none", user: new TestUser(World, "ann", "lambda:* sqs:*")).Code);
        Deploy("none").Open();
        Assert.True(MaySend(FunctionName));
    }

    [Theory]
    [InlineData("'Principal':{'AWS':'ROLE'}", true)]
    [InlineData("'Principal':'*','Condition':{'ArnEquals':{'aws:PrincipalArn':'ROLE'}}", true)]
    [InlineData("'Principal':'*','Condition':{'ArnEquals':{'aws:PrincipalArn':'ROLE-2'}}", false)]
    [InlineData("'Principal':'*','Condition':{'StringNotEquals':{'aws:username':'app-f'}}", false)]
    public void A_resource_policy_that_denies_a_role_denies_its_functions(string whom, bool isDenied)
    {
        var role = new ServiceRole(World, "lambda", "*");
        Deploy(role.Arn).Open();
        var policy = SetQueuePolicy("'Effect':'Deny'," + whom.Replace("ROLE", role.Arn));
        Assert.Equal((isDenied, isDenied), (Send(null) == Refusal.Denied, OnBucket(policy) == PolicyDecision.Deny));
    }

    [Fact]
    public void A_deny_of_the_role_wins_over_a_resource_policy_that_allows_everybody()
    {
        Deploy(new ServiceRole(World, "lambda", "*").Arn).Open();
        var policy = SetQueuePolicy("'Effect':'Allow','Principal':'*'");
        Assert.Equal(("", PolicyDecision.Allow), (Send(null), OnBucket(policy)));
        var PolicyDocument = PolicyEngineTests.Document("'Effect':'Deny','Action':'*','Resource':'*'");
        new Caller(World, "iam").Do("PutRolePolicy", new { RoleName = "worker", PolicyName = "no", PolicyDocument });
        Assert.Equal((Refusal.Denied, PolicyDecision.Deny), (Send(null), OnBucket(policy)));
    }

    [Theory]
    [InlineData("'Principal':{'AWS':'ROLE'}")]
    [InlineData("'Principal':'*','Condition':{'ArnEquals':{'aws:PrincipalArn':'ROLE'}}")]
    public void A_call_of_an_unknown_version_is_not_limited_by_the_live_role_but_by_a_deny_that_names_it(string whom)
    {
        Deploy("none").Open();
        var role = new ServiceRole(World, "lambda", "s3:*");
        Deploy(role.Arn).Open();
        Assert.Equal("", Send(null));
        SetQueuePolicy("'Effect':'Deny'," + whom.Replace("ROLE", role.Arn));
        Assert.Equal((Refusal.Denied, ""), (Send(null), Send(1)));
    }

    [Fact]
    public void A_trigger_receives_under_the_role_of_its_version()
    {
        AppTrigger[] triggers = [new(TriggerKind.Queue, "in")];
        Deploy("none", triggers: triggers).Open();
        _lambda.Do("PublishVersion", new { FunctionName });
        Deploy(new ServiceRole(World, "lambda", "s3:*").Arn, triggers: triggers).Open();
        var app = AppCalls.ReadApp(_lambda.Node.Ask(AppCalls.Get(FunctionName)));
        Assert.Equal("", _lambda.Node.Ask(TriggerCalls.Receive(app, "in", 1, "1")).Code);
        Assert.Equal(Refusal.Denied, _lambda.Node.Ask(TriggerCalls.Receive(app, "in", 1)).Code);
    }

    string SetQueuePolicy(string statement)
    {
        var policy = PolicyEngineTests.Document(statement + ",'Action':'*','Resource':'*'");
        new Caller(World, "sqs")
            .Do("SetQueueAttributes", new { QueueUrl = "out", Attributes = new { Policy = policy } });
        return policy;
    }

    string Send(int? version)
        => new Caller(World, "sqs") { User = "app-f", Context = RequestContext.Internal with { AppVersion = version } }
            .Ask("SendMessage", new { QueueUrl = "out", MessageBody = "a" }).Code;

    PolicyDecision OnBucket(string policy) => AppCalls.ReadApp(_lambda.Node.Ask(AppCalls.Get(FunctionName))).User
        .From(World.Account.Number, RequestContext.Internal, null).Requester
        .Decide("s3:GetObject", "arn:aws:s3:::docs/a", policy: BucketPolicy.Parse(policy, "docs").Rules).Result;

    bool MayInvoke(TestUser user, string action = Action)
    {
        var caller = AccessKeyOwner.Of(
            _lambda.Node.Ask(AccessKeyOwner.Question(World.Account, user.KeyId)!))!.Requester;
        var arn = new FunctionArn(FunctionName).In(World.Account);
        return FunctionPermissions.Decide(_lambda.Do(FunctionService.ExportPermissions, new { FunctionName }),
            new(caller, action, arn, FunctionPermissions.KeysOf(action))).IsAllowed;
    }

    /// <summary>The table and the node that runs the function must agree.</summary>
    bool MaySend(string name)
    {
        _lambda.Skip(1);
        var user = AppCalls.ReadApp(_lambda.Node.Ask(AppCalls.Get(name))).User;
        var sqs = _lambda with { Service = "sqs", User = user.User, Context = user.Requester.Context };
        var isSent = !sqs.Ask("SendMessage", new { QueueUrl = "out", MessageBody = "a" }).IsRefusal;
        Assert.Equal(isSent, user.Denial("sqs:SendMessage", World.Account.Arn("sqs", "out")) is null);
        return isSent;
    }

    Answer Deploy(string role, string name = FunctionName, TestUser? user = null, AppTrigger[]? triggers = null)
    {
        var manifest = FunctionManifests.Create(
            new(name), Input.Parse($$"""{"Runtime":"nodejs22.x","Handler":"a.run","Role":"{{role}}"}"""));
        manifest = manifest with { Triggers = triggers ?? [] };
        return _lambda.Node.Ask(AppCalls.Deploy(
            manifest with { Main = "a.js", Bindings = [new("OUT", BindingKind.Queue, "out")] }, user?.Signer));
    }
}
