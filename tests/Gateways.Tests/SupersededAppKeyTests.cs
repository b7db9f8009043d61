using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.TestKit;

namespace QuilActors.Gateways.Tests;

public sealed class SupersededAppKeyTests
{
    [Fact]
    public async Task After_a_rotation_even_a_cached_key_works_only_from_a_sandbox()
    {
        var account = new Account(default, SampleKeys.First.Newest);
        var found = Answer.Of(AccessKeyOwner.Write(new Principal("app-shop", "id", 1), "secret"));
        var client = new ServicesClient((_, _) => Task.FromResult(found), account, TimeProvider.System);
        var old = new AppKeyId(1, 1).Encode(account);
        Assert.NotNull(await client.FindAsync(old, default));

        account.Keys.Publish(SampleKeys.Rotate(), TrustView.Unknown);

        Assert.NotNull(await client.FindAsync(old, default, isInSandbox: true));
        Assert.Null(await client.FindAsync(old, default));
        Assert.NotNull(await client.FindAsync(new AppKeyId(1, 1, Epoch: 1).Encode(account), default));
    }

    [Fact]
    public async Task The_key_of_a_host_gets_no_session_that_would_outlast_it()
    {
        var client = new ServicesClient((_, _) => Task.FromResult(Answer.Of([])), new(default, new byte[32]),
            TimeProvider.System);
        var found = AccessKeyOwner.Write(new Principal("app-shop", "id", 1), "secret");
        await RunAsync("AssumeRole");

        found[nameof(AccessKeyOwner.IsOfHost)] = true;

        await RunAsync("GetCallerIdentity");
        Assert.Equal(Refusal.Denied, (await Assert.ThrowsAsync<Refusal>(() => RunAsync("AssumeRole"))).Code);

        Task RunAsync(string action)
            => client.RunAsync(AccessKeyOwner.Read(found).From("", null, null), "sts", action, "", [], default);
    }

    [Fact]
    public void A_client_without_an_address_is_not_a_sandbox()
    {
        var http = new DefaultHttpContext();
        http.Features.Set(ClientContext.Sandbox with { });
        Assert.False(ClientContext.IsSandbox(http));
        http.Features.Set(ClientContext.Sandbox);
        Assert.True(ClientContext.IsSandbox(http));
    }
}
