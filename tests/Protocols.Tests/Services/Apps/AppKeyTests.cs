using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Tests.Keys;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class AppKeyTests : RegistryTest
{
    [Fact]
    public void A_key_has_the_rights_of_its_own_version_and_ends_with_it()
    {
        Deploy(ShopWith(new AppBinding("ORDERS", BindingKind.Queue, "orders")));
        var first = AppAwsVariables.Of(World.Account, Live());
        Deploy(Shop);
        var second = AppAwsVariables.Of(World.Account, Live());
        Assert.Equal(("app-shop", first["AWS_SECRET_ACCESS_KEY"]), (Find(first)!.User, Find(first)!.Secret));
        Assert.NotEqual(Find(first)!.Secret, Find(second)!.Secret);
        Assert.False(Send(first).IsRefusal);
        Assert.Equal(Refusal.Denied, Send(second).Code);

        SkipMinutes(21);
        Assert.Null(Find(first));
        Change(AppCalls.Remove("shop", withData: true));
        Deploy(Shop);
        Deploy(Shop);
        Assert.Null(Find(second));

        Answer Send(Dictionary<string, string> variables)
            => Ask(Call.Of("sqs", "SendMessage", new() { ["QueueUrl"] = first["ORDERS"], ["MessageBody"] = "a" }) with
            {
                User = "app-shop",
                Context = Find(variables)!.From("", new(null, IsSecure: true), null).Requester.Context,
            });
    }

    [Fact]
    public void A_rotation_supersedes_a_key_without_ending_it()
    {
        Deploy(Shop);
        var (account, before) = (World.Account, AppAwsVariables.Of(World.Account, Live()));
        account.Keys.Publish(new KeyWorld(members: 1, account.Keys.Current.Newest).Rotate(), TrustView.Unknown);
        var after = AppAwsVariables.Of(account, Live());

        Assert.NotEqual(before["AWS_SECRET_ACCESS_KEY"], after["AWS_SECRET_ACCESS_KEY"]);
        Assert.All([before, after], one => Assert.Equal(one["AWS_SECRET_ACCESS_KEY"], Find(one)!.Secret));
        Assert.True(AppKeyId.IsSuperseded(account, before["AWS_ACCESS_KEY_ID"]));
        Assert.False(AppKeyId.IsSuperseded(account, after["AWS_ACCESS_KEY_ID"]));
    }

    [Fact]
    public void The_key_of_another_network_is_not_looked_up() => Assert.Null(AccessKeyOwner.Question(
        World.Account, new AppKeyId(1, 1).Encode(new Account(default, Enumerable.Repeat((byte)9, 32).ToArray()))));

    [Theory]
    [InlineData("AKIAEXAMPLE", false)]
    [InlineData("AKQAEXAMPLE", true)]
    public void An_app_with_a_key_of_Amazon_is_not_sent_to_the_node(string key, bool hasEndpoint)
    {
        Deploy(Shop with { Vars = new Dictionary<string, string> { ["AWS_ACCESS_KEY_ID"] = key } });
        Assert.Equal(hasEndpoint, AppAwsVariables.Of(World.Account, Live()).ContainsKey("AWS_ENDPOINT_URL"));
    }

    AccessKeyOwner? Find(Dictionary<string, string> variables)
        => AccessKeyOwner.Of(Ask(AccessKeyOwner.Question(World.Account, variables["AWS_ACCESS_KEY_ID"])!));
}
