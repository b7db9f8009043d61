using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Tests.Services;

public sealed class RoleTests
{
    const string RoleName = "worker", RoleSessionName = "s1";

    readonly Caller _iam = new(new TableWorld(3), "iam");
    readonly TestUser _ann;

    public RoleTests()
    {
        _ann = new TestUser(_iam.World, "ann", "kms:ListKeys");
        CreateRole();
    }

    string RoleArn => Arn("role/" + RoleName);

    Caller Sts => _ann.Use("sts");

    internal static string Trust(string kind, string principal, string condition = "{}") => $$"""
        {"Statement":[{"Principal":{"{{kind}}":"{{principal}}"},"Condition":{{condition}},
                       "Effect":"Allow","Action":"sts:AssumeRole"}]}
        """;

    internal static object Schedule(Account account) => new
    {
        Name = "s",
        ScheduleExpression = "rate(1 day)",
        FlexibleTimeWindow = new { Mode = "OFF" },
        Target = new { Arn = account.Arn("sqs", "q"), RoleArn = account.Arn("iam", "role/" + RoleName), Input = "x" },
    };

    [Fact]
    public void Credentials_work_at_every_node_until_they_expire()
    {
        var key = Sts.Do("AssumeRole", new { RoleArn, RoleSessionName = new string('s', 64), DurationSeconds = 900 });
        _iam.Skip(840);
        Assert.All(_iam.World.Nodes, node =>
        {
            var signer = Find(key, node)!;
            Assert.Equal($"{key["Credentials"]!["SecretAccessKey"]}", signer.Secret);
            Assert.Equal($"{key["Credentials"]!["SessionToken"]}", signer.Token);
            Assert.InRange(signer.Lifetime!.Value.TotalSeconds, 1, 60);
        });
        _iam.Skip(60);
        Assert.Null(Find(key));
    }

    [Fact]
    public void A_session_has_the_current_rights_of_the_role_and_none_of_its_user()
    {
        var session = _iam with { Service = "sqs", User = Find(Assume())!.User };
        session.Refuses(Refusal.Denied, "ListQueues");
        _iam.Do("PutRolePolicy", new { RoleName, PolicyName = "p", PolicyDocument = IamTests.Document("sqs:*") });
        session.Do("ListQueues");
        (session with { Service = "kms" }).Refuses(Refusal.Denied, "ListKeys");
    }

    [Fact]
    public void A_new_role_of_the_same_name_does_not_revive_sessions()
    {
        var key = Assume();
        var cached = Find(key)!;
        _iam.Do("DeleteRole", new { RoleName });
        CreateRole();
        _iam.Do("PutRolePolicy", new { RoleName, PolicyName = "p", PolicyDocument = IamTests.Document("*") });
        Assert.Null(Find(key));
        var call = _iam.CallOf("ListUsers") with { User = cached.User, UserSerial = cached.Serial };
        Assert.Equal(Refusal.Denied, _iam.Node.Ask(call).Code);
    }

    [Fact]
    public void Sessions_differ_in_their_identity_but_share_the_id_of_their_role()
    {
        var (id, signer) = ($"{_iam.Do("GetRole", new { RoleName })["Role"]!["RoleId"]}", Find(Assume())!);
        Assert.Equal(id, signer.UserId);
        Assert.Equal($"{id}:{RoleSessionName}", $"{signer.Identity(_iam.World.Account)["UserId"]}");
    }

    [Fact]
    public void An_altered_key_id_is_never_looked_up()
    {
        var id = $"{Assume()["Credentials"]!["AccessKeyId"]}";
        Assert.All(Enumerable.Range(0, id.Length - 1), at => Assert.Null(
            AccessKeyOwner.Question(_iam.World.Account, id.Remove(at, 1).Insert(at, id[at] == 'B' ? "C" : "B"))));
    }

    [Fact]
    public void A_role_does_not_trust_another_user_or_a_namesake()
    {
        _ann.Delete();
        foreach (var name in (string[])["bob", "ann"])
        {
            new TestUser(_iam.World, name).Use("sts")
                .Refuses(Refusal.Denied, "AssumeRole", new { RoleArn, RoleSessionName });
        }
    }

    [Fact]
    public void Trusting_the_account_needs_an_Allow_of_the_user_and_the_conditions()
    {
        SetTrust(Trust("AWS", Arn("root"), """{"StringEquals":{"sts:ExternalId":"42"}}"""));
        var request = new { RoleArn, RoleSessionName, ExternalId = "42" };
        Sts.Refuses(Refusal.Denied, "AssumeRole", request);
        _ann.Put("Allow", "sts:AssumeRole", RoleArn).Open();
        Sts.Do("AssumeRole", request);
        Sts.Refuses(Refusal.Denied, "AssumeRole", new { RoleArn, RoleSessionName });
    }

    [Fact]
    public void The_role_limits_the_duration_and_a_chained_session_lasts_an_hour()
    {
        var request = new { RoleArn, RoleSessionName, DurationSeconds = 7_200 };
        Sts.Refuses(Refusal.Invalid, "AssumeRole", request);
        _iam.Do("UpdateRole", new { RoleName, MaxSessionDuration = 7_200 });
        var session = Sts with { User = Find(Sts.Do("AssumeRole", request))!.User };
        session.Refuses(Refusal.Denied, "AssumeRole", request);
        SetTrust(Trust("AWS", RoleArn));
        session.Refuses(Refusal.Invalid, "AssumeRole", request);
        session.Do("AssumeRole", request with { DurationSeconds = 3_600 });
    }

    [Fact]
    public void Restrictions_that_would_have_no_effect_are_refused()
    {
        Sts.Refuses(Refusal.Invalid, "AssumeRole", new { RoleArn, RoleSessionName, Policy = IamTests.Document("*") });
        _iam.Refuses(Refusal.Invalid, "CreateUser", new { UserName = "bob", PermissionsBoundary = Arn("policy/p") });
    }

    [Fact]
    public void Passing_a_role_needs_the_permission_and_trust_in_the_service()
    {
        _ann.Put("Allow", "sqs:* scheduler:*").Open();
        _ann.Use("sqs").Do("CreateQueue", new { QueueName = "q" });
        var (scheduler, schedule) = (_ann.Use("scheduler"), Schedule(_iam.World.Account));
        scheduler.Refuses(Refusal.Denied, "CreateSchedule", schedule);
        const string PolicyArn = "arn:aws:iam::aws:policy/AmazonEventBridgeSchedulerFullAccess";
        _iam.Do("AttachUserPolicy", new { UserName = "ann", PolicyArn });
        scheduler.Refuses(Refusal.Invalid, "CreateSchedule", schedule);
        SetTrust(Trust("Service", "scheduler.amazonaws.com"));
        scheduler.Do("CreateSchedule", schedule);
    }

    [Fact]
    public void A_key_id_of_version_1_ends_with_the_root_key_that_its_role_names()
    {
        var world = new TableWorld(1);
        var iam = new Caller(world, "iam");
        iam.Do("CreateRole", new { RoleName, AssumeRolePolicyDocument = Trust("AWS", "*") });
        world.Store(tx => Roles.Table.Save(tx, Roles.Table.Find(tx, RoleName)! with { RootKey = world.RootKey }));
        var serial = Roles.Table.Find(iam.Node.Router!.LocalRows, RoleName)!.Serial;
        var id = KeyId(world.Account, "", $"{serial:x8}" + "7FFFFFFF" + "6162");
        Assert.NotNull(Lookup());
        world.RootKey++;
        Assert.Null(Lookup());

        AccessKeyOwner? Lookup() => AccessKeyOwner.Of(iam.Node.Ask(AccessKeyOwner.Question(world.Account, id)!));
    }

    [Fact]
    public void Credentials_that_stem_from_the_root_key_end_with_it()
    {
        var world = new TableWorld(1);
        var (iam, root) = (new Caller(world, "iam"), new Caller(world, "sts"));
        var trust = Trust("AWS", "*");
        iam.Do("CreateRole", new { RoleName, AssumeRolePolicyDocument = trust });
        iam.Do("CreateRole", new { RoleName = "next", AssumeRolePolicyDocument = trust });
        var (own, ofUser) = (As(root, RoleName), As(new TestUser(world, "ann").Use("sts"), RoleName));
        var chained = As(root with { User = Lookup(own)!.User }, "next");
        world.RootKey++;
        world.Run(1);
        Assert.Equal((false, false, true), (Works(own), Works(chained), Works(ofUser)));
        Assert.Equal((true, false), (Works(As(root, RoleName)), Works(own)));
        var atStaleNode = root with { Context = new(null, IsSecure: true) { RootKey = world.RootKey - 1 } };
        Assert.Equal(Refusal.Denied, Assert.Throws<Refusal>(() => As(atStaleNode, RoleName)).Code);

        JsonNode As(Caller caller, string role) => caller.Do(
            "AssumeRole", new { RoleArn = world.Account.Arn("iam", "role/" + role), RoleSessionName })["Credentials"]!;

        AccessKeyOwner? Lookup(JsonNode key)
            => AccessKeyOwner.Of(iam.Node.Ask(AccessKeyOwner.Question(world.Account, $"{key["AccessKeyId"]}")!));

        bool Works(JsonNode key) => Lookup(key)?.Secret == $"{key["SecretAccessKey"]}";
    }

    [Fact]
    public void A_deny_on_the_issue_time_revokes_only_older_credentials_at_every_node()
    {
        var old = Assume();
        _iam.Skip(5);
        var recent = Assume();
        var PolicyDocument = PolicyEngineTests.Document("'Effect':'Allow','Action':'*','Resource':'*'",
            "'Effect':'Deny','Action':'*','Resource':'*','Condition':{'DateLessThan':{'aws:TokenIssueTime':'"
            + Labels.Time(Find(recent)!.Issued!.Value) + "'}}");
        _iam.Do("PutRolePolicy", new { RoleName, PolicyName = "p", PolicyDocument });
        Assert.All(_iam.World.Nodes, node => Assert.Equal((Refusal.Denied, ""), (List(old, node), List(recent, node))));

        string List(JsonObject key, TableWorld.Node node)
        {
            var signer = Find(key)!.From("", new(null, IsSecure: true), null);
            return (_iam with { Node = node, User = signer.User, Context = signer.Requester.Context })
                .Ask("ListUsers").Code;
        }
    }

    [Fact]
    public void The_longest_session_name_fits_into_both_versions_of_a_key_id()
    {
        var account = _iam.World.Account;
        var key = new TemporaryKeyId(7, 256_000, "+=,.@_-09AZ".PadLeft(64, 'z'));
        var name = Convert.ToHexString(Encoding.ASCII.GetBytes(key.Session));
        Assert.Equal(key, TemporaryKeyId.Decode(account, KeyId(account, "", "00000007" + "00000100" + name)));
        key = key with { Expires = 1_800_000_000_000, Issued = 1_799_956_800_001, RootKey = uint.MaxValue };
        Assert.Equal(key, TemporaryKeyId.Decode(account, key.Encode(account)));
    }

    [Fact]
    public void Both_layouts_of_a_key_id_are_read()
    {
        var (account, key) = (_iam.World.Account, new TemporaryKeyId(7, 256_000, "ab"));
        Assert.Equal(key, Read("", "00000007" + "00000100" + "6162"));
        Assert.Equal(key with { Issued = 255_990, RootKey = 9 }, Read(" 2", "00000007000001000000000A00000009E230"));

        TemporaryKeyId? Read(string version, string hex)
            => TemporaryKeyId.Decode(account, KeyId(account, version, hex));
    }

    [Fact]
    public void A_change_of_the_description_cannot_extend_sessions()
        => _iam.Refuses(Refusal.Invalid, "UpdateRoleDescription", new { RoleName, MaxSessionDuration = 7_200 });

    string Arn(string resource) => _iam.World.Account.Arn("iam", resource);

    void CreateRole()
        => _iam.Do("CreateRole", new { RoleName, AssumeRolePolicyDocument = Trust("AWS", Arn("user/ann")) });

    void SetTrust(string document) => _iam.Do("UpdateAssumeRolePolicy", new { RoleName, PolicyDocument = document });

    JsonObject Assume() => Sts.Do("AssumeRole", new { RoleArn, RoleSessionName });

    AccessKeyOwner? Find(JsonObject assumed, TableWorld.Node? node = null) => AccessKeyOwner.Of((node ?? _iam.Node)
        .Ask(AccessKeyOwner.Question(_iam.World.Account, $"{assumed["Credentials"]!["AccessKeyId"]}")!));

    static string KeyId(Account account, string version, string hex) => "ASQA" + Base32.Encode(
        account.WithMac("temporary access key" + version, Convert.FromHexString(hex), 5)).ToUpperInvariant();
}
