using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services.Hosts;

public sealed class HostInvitationTests
{
    readonly TableWorld _world = new(3);
    readonly SeededBytes _bytes = new(5);

    [Fact]
    public void A_token_admits_its_number_of_hosts_through_any_members_and_a_repeated_claim_counts_once()
    {
        var (hash, first, second) = (Invite(" Web ", count: 2), NewKey(), NewKey());
        Assert.Equal(("h1", "web"), Claim(hash, first));
        Assert.Equal(("h1", "web"), Claim(hash, first, member: 1));
        Assert.Equal(("h2", "web"), Claim(hash, second, member: 2));
        Assert.Contains("already used", Refused(Refusal.Denied, () => Claim(hash, NewKey())), StringComparison.Ordinal);
        Assert.Equal(("h2", "web"), Claim(hash, second));
        var listed = Assert.Single(Ask(PoolCalls.ListInvitations()).Invitations);
        Assert.Equal("used h1 h2", $"{listed.State} {string.Join(' ', listed.Row.Hosts)}");
    }

    [Fact]
    public void Joining_and_removal_are_each_listed_once_as_a_silent_event()
    {
        var (hash, key, events) = (Invite(), NewKey(), new List<NetworkEvent>());
        Ask(PoolCalls.Check(new(hash, key)));
        Claim(hash, key);
        Claim(hash, key, member: 1);
        Ask(PoolCalls.Remove(key));
        Ask(PoolCalls.Remove(key));

        _world.Store(tx => events = [.. NetworkEvents.NewestFirst(tx).Reverse()]);

        Assert.Equal(["host-joined/h1: h1 has joined the pool web", "host-removed/h1: h1 was removed"],
            events.Select(one => $"{one.Key}: {one.Message}"));
        Assert.All(events, one => Assert.True(one.IsSilent));
    }

    [Fact]
    public void A_check_admits_nobody()
    {
        Ask(PoolCalls.Check(new(Invite(), NewKey())));
        Assert.Empty(Ask(PoolCalls.List()).Hosts);
    }

    [Fact]
    public void An_unknown_revoked_or_expired_token_admits_nobody()
    {
        var (revoked, expired) = (Invite(), Invite());
        Ask(PoolCalls.Revoke(InvitationRow.IdOf(revoked).ToUpperInvariant()));
        Assert.Contains("revoked", Refused(Refusal.Denied, () => Claim(revoked, NewKey())), StringComparison.Ordinal);
        new Caller(_world, PoolCalls.Service).Skip(61);
        Assert.Contains("expired", Refused(Refusal.Denied, () => Claim(expired, NewKey())), StringComparison.Ordinal);
        Refused(Refusal.Denied, () => Claim($"{NewKey()}", NewKey()));
        Assert.Empty(Ask(PoolCalls.List()).Hosts);
    }

    [Fact]
    public void A_removed_key_never_returns_and_its_name_is_not_used_again()
    {
        var (hash, key) = (Invite(), NewKey());
        Claim(hash, key);
        Ask(PoolCalls.Remove(key));
        Assert.Equal("h1", Ask(PoolCalls.Remove(key)).Hosts[0].Row.Name);
        Refused(HostedCalls.Removed, () => Claim(hash, key));
        Refused(HostedCalls.Removed, () => Claim(Invite(), key));
        Assert.Equal([key], Ask(PoolCalls.List()).Removed);
        Assert.Equal(("h2", "web"), Claim(Invite(), NewKey()));
    }

    [Fact]
    public void A_removal_ends_the_invitation_that_the_machine_has_used_and_no_other()
    {
        var (used, other, removed, staying) = (Invite(count: 20), Invite(), NewKey(), NewKey());
        Claim(used, removed);
        Claim(used, staying);

        Ask(PoolCalls.Remove(removed));

        Refused(Refusal.Denied, () => Claim(used, NewKey()));
        Assert.Equal(("h2", "web"), Claim(used, staying));
        Assert.Equal(("h3", "web"), Claim(other, NewKey()));
    }

    [Fact]
    public void A_host_cannot_change_its_pool_with_another_token()
    {
        var key = NewKey();
        Claim(Invite(), key);
        Refused(JoinCalls.Conflict, () => Claim(Invite("batch"), key));
        Assert.Equal(("h1", "web"), Claim(Invite(), key));
    }

    [Fact]
    public void Open_invitations_cannot_exceed_the_limit_of_hosts()
    {
        var (large, late) = (Invite(count: HostRows.HostsMax), Invite());
        for (var number = 0; number < HostRows.HostsMax; number++)
            Claim(large, NewKey());
        Refused(Refusal.OverLimit, () => Claim(late, NewKey()));
        Refused(Refusal.OverLimit, () => Invite());
    }

    [Theory]
    [InlineData("members")]
    [InlineData("")]
    [InlineData("web/1")]
    [InlineData("1web")]
    [InlineData("wéb")]
    public void A_pool_needs_a_plain_name_of_its_own(string pool) => Refused(Refusal.Invalid, () => Invite(pool));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_token_of_a_host_is_never_that_of_a_server(bool isOfHost)
    {
        var (kind, other) = isOfHost ? (Invitee.Host, Invitee.Server) : (Invitee.Server, Invitee.Host);
        var token = JoinToken.Issue(_world.Account, NewKey(), [], _bytes.Next, kind);
        Assert.Equal(token.Hash, JoinToken.Parse(token.ToText(), kind)?.Hash);
        Assert.Null(JoinToken.Parse(token.ToText(), other));
        Assert.True(JoinToken.WasIssued(_world.Account, token.Bytes, kind));
        Assert.False(JoinToken.WasIssued(_world.Account, token.Bytes, other));
    }

    static string Refused(string code, Action call)
    {
        var refusal = Assert.Throws<Refusal>(call);
        Assert.Equal(code, refusal.Code);
        return refusal.Message;
    }

    Bytes32 NewKey() => new(_bytes.Next(32));

    HostListing Ask(Call call, int member = 0) => PoolCalls.Read(_world.Nodes[member].Ask(call));

    string Invite(string pool = "web", int count = 1)
        => Ask(PoolCalls.Invite(new($"{NewKey()}", pool, count, Seconds: 60, "ada"))).Invitations[0].Row.Terms.Hash;

    (string Name, string Pool) Claim(string hash, Bytes32 key, int member = 0)
    {
        var host = Ask(PoolCalls.Claim(new(hash, key)), member).Hosts[0].Row;
        return (host.Name, host.Pool);
    }
}
