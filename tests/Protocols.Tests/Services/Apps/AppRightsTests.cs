using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class AppRightsTests : RegistryTest
{
    static readonly AppBinding Orders = new("ORDERS", BindingKind.Queue, "orders");
    static readonly AppBinding Photos = new("PHOTOS", BindingKind.Bucket, "photos", "shop/");

    [Fact]
    public void An_app_has_only_the_rights_of_its_bindings()
    {
        Deploy(ShopWith(Photos, new("T", BindingKind.Topic, "till/#")));
        var user = Live().User;
        Assert.Null(user.Denial("s3:GetObject", "arn:aws:s3:::photos/shop/a"));
        Assert.Null(user.Denial("iot:Publish", World.Account.Arn("iot", "topic/till")));
        Assert.NotNull(user.Denial("iot:Publish", World.Account.Arn("iot", "topic/tills")));
        Assert.NotNull(user.Denial("s3:GetObject", "arn:aws:s3:::photos/other"));
        Assert.NotNull(user.Denial("s3:PutObject", "arn:aws:s3:::photos/shop/a"));
    }

    [Fact]
    public void A_replaced_version_keeps_its_rights_until_its_longest_call_has_ended()
    {
        var (app, message) = (Use("sqs", "app-shop"), new { QueueUrl = "orders", MessageBody = "a" });
        Deploy(ShopWith(Orders));
        Deploy(Shop);
        Assert.Empty(Live().User.Policies);
        SkipMinutes(15);
        app.Do("SendMessage", message);
        SkipMinutes(6);
        app.Refuses(Refusal.Denied, "SendMessage", message);
        Change(AppCalls.Rollback("shop"));
        app.Do("SendMessage", message);
    }

    [Fact]
    public void IAM_can_read_but_not_change_the_user_of_an_app()
    {
        Deploy(ShopWith(Orders));
        var request = new { UserName = "APP-shop", PolicyName = "version-1" };
        Use("iam").Do("GetUserPolicy", request);
        foreach (var action in (string[])["CreateAccessKey", "PutUserPolicy", "DeleteUserPolicy", "DeleteUser"])
            Use("iam").Refuses("UnmodifiableEntity", action, request);
        Change(AppCalls.Remove("shop", withData: false));
        Use("iam").Refuses("NoSuchEntity", "GetUser", request);
    }

    [Fact]
    public void An_existing_user_or_queue_is_never_taken_over()
    {
        var user = new TestUser(World, "App-Shop");
        Refused(AppCalls.Conflict, AppCalls.Deploy(Shop));
        user.Delete();
        Use("sqs").Do("CreateQueue", new { QueueName = "app-shop-events" });
        Refused("QueueNameExists", AppCalls.Deploy(Shop with { Triggers = [new(TriggerKind.Topic, "a")] }));
        Deploy(Shop);
        Change(AppCalls.Remove("shop", withData: true));
        Use("sqs").Do("GetQueueUrl", new { QueueName = "app-shop-events" });
    }

    [Theory]
    [InlineData("lambda:UpdateFunctionCode")]
    [InlineData("lambda:*FunctionUrlConfig")]
    [InlineData("secretsmanager:GetSecretValue")]
    [InlineData("sqs:SendMessage")]
    [InlineData("sqs:ReceiveMessage")]
    [InlineData("sqs:CreateQueue")]
    [InlineData("s3:GetObject")]
    [InlineData("s3:PutBucketNotification")]
    [InlineData("iot:Subscribe")]
    [InlineData("iot:RetainPublish")]
    [InlineData("graph:Write")]
    [InlineData("kms:Decrypt")]
    public void A_deploy_and_a_rollback_need_every_right_that_they_confer(string action)
    {
        Use("kms").Do("CreateKey", new { AliasName = "alias/cards" });
        var manifest = Shop with
        {
            Bindings =
            [
                Orders, new("G", BindingKind.Graph, "default", "", true), new("K", BindingKind.Key, "cards"),
                new("T", BindingKind.Topic, "till/+"),
            ],
            Triggers = [new(TriggerKind.Queue, "work"), new(TriggerKind.Bucket, "inbox"), new(TriggerKind.Topic, "a")],
            Site = new() { Bucket = "pages" },
            Http = new(true, [], []),
        };
        var user = new TestUser(World, "dev");
        Deploy(manifest, user.Signer);
        Change(AppCalls.SetSecret("shop", "TOKEN", "abc"));
        Deploy(Shop, user.Signer);
        Use("sqs").Do("DeleteQueue", new { QueueUrl = "orders" });
        user.Deny(action);
        Refused(Refusal.Denied, AppCalls.Deploy(manifest, user.Signer));
        Refused(Refusal.Denied, AppCalls.Rollback("shop", 1, user.Signer));
    }

    [Theory]
    [InlineData("photos/*", "photos/other/*", "")]
    [InlineData("photos/shop/*", "photos/shop", "")]
    [InlineData("photos/shop/a*", "none/*", Refusal.Denied)]
    [InlineData("photos/shop/?", "none/*", Refusal.Denied)]
    [InlineData("photos/*", "photos/shop/private.txt", Refusal.Denied)]
    [InlineData("photos/*", "*/*.key", Refusal.Denied)]
    public void The_deployer_needs_the_right_on_every_key_under_a_prefix(string allowed, string denied, string code)
    {
        var user = new TestUser(World, "dev");
        user.Put("Allow", "*", $"arn:aws:lambda:* arn:aws:s3:::photos arn:aws:s3:::{allowed}").Open();
        user.Deny("s3:GetObject", $"arn:aws:s3:::{denied}");
        Assert.Equal(code, Ask(AppCalls.Deploy(ShopWith(Photos), user.Signer)).Code);
    }

    [Theory]
    [InlineData("dev", "Resource", "shop/private/*", true)]
    [InlineData("dev", "Resource", "other/*", false)]
    [InlineData("dev", "NotResource", "${aws:username}/*", true)]
    [InlineData("dev", "NotResource", "shop/*", false)]
    [InlineData("other", "Resource", "*", false)]
    public void An_app_is_no_way_around_a_bucket_policy(string principal, string element, string keys, bool isDenied)
    {
        var policy = BucketPolicy.Parse($$"""
            {"Statement":[{"Effect":"Deny","Principal":{"AWS":"{{World.Account.Arn("iam", "user/" + principal)}}"},
            "Action":"s3:GetObject","{{element}}":"arn:aws:s3:::photos/{{keys}}"}]}
            """, "photos");
        var user = new TestUser(World, "dev").Signer;
        var error = Record.Exception(
            () => AppRights.RequireNotDenied(user, ShopWith(Photos), World.Account, "photos", policy));
        Assert.Equal(isDenied ? typeof(Refusal) : null, error?.GetType());
    }
}
