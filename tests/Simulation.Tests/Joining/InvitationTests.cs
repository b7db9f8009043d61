using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Simulation.Tests.Joining;

public sealed class InvitationTests : IDisposable
{
    readonly JoinWorld _sim = new();

    public void Dispose() => _sim.Dispose();

    [Fact]
    public void A_token_ends_with_its_use_time_a_revocation_or_a_rotation()
    {
        var (first, late) = (_sim.NewMachine(), _sim.NewMachine());
        var (used, expired, revoked, open) = (_sim.Invite(), _sim.Invite(seconds: 2), _sim.Invite(), _sim.Invite());
        var check = _sim.Await(() => late.PresentAsync(used.Bytes, used.Contacts, isClaim: false));
        Assert.Empty(check.Servers);
        Assert.Contains(GenesisFile.Format, check.Genesis, StringComparison.Ordinal);
        _sim.Claim(first, used);
        _sim.Await(() => _sim.First.Invitations.RevokeAsync(InvitationRow.IdOf(revoked.Hash)));
        _sim.Run(3);

        Assert.Equal(["expired", "open", "revoked", "used"],
            _sim.Await(_sim.First.Invitations.ListAsync).Select(one => one.State).Order());
        AssertRefused(late, used, "already used by n2");
        AssertRefused(late, expired, "expired");
        AssertRefused(late, revoked, "was revoked");
        _sim.Rotate(_sim.First);
        AssertRefused(late, open, "rotated or revoked");
        AssertRefused(first, used, "rotated or revoked");
        open = _sim.Invite();
        _sim.ChangeKeys(new RevokeNode(first.Key));
        AssertRefused(late, open, "rotated or revoked");
        AssertRefused(first, _sim.Invite(), "was removed");
    }

    [Fact]
    public void An_altered_token_admits_nobody()
    {
        var (server, token) = (_sim.NewMachine(), _sim.Invite());
        var text = token.ToText();

        Assert.Equal(token.Hash, JoinToken.Parse($" {text.Insert(40, "\r\n ")}\n")?.Hash);
        for (var at = 0; at < text.Length; at++)
        {
            Assert.Null(JoinToken.Parse(text[..at]));
            Assert.Null(JoinToken.Parse(text.Remove(at, 1).Insert(at, text[at] == 'B' ? "C" : "B")));
        }
        for (var at = 0; at < token.Bytes.Length; at += 7)
        {
            byte[] altered = [.. token.Bytes];
            altered[at] ^= 1;
            Assert.Equal(Refusal.Denied, _sim.Await(() => TryAsync(server, altered, token.Contacts[0])));
        }
        Assert.False(IsAdmitted(server));
    }

    [Fact]
    public void A_node_with_another_key_than_the_pinned_one_does_not_get_the_token()
    {
        var (server, token) = (_sim.NewMachine(), _sim.Invite());
        var pinned = token.Contacts[0] with { Key = _sim.NewMachine().Key };

        Assert.Equal(Refusal.Unavailable, _sim.Await(() => TryAsync(server, token.Bytes, pinned)));
        Assert.False(IsAdmitted(server));
    }

    [Fact]
    public void An_admission_that_a_rotation_has_overtaken_is_refused()
    {
        var admission = new AdmitNode(_sim.NewMachine().Key) { ExclusionsMax = _sim.Standing.KeyHistory.Exclusions };
        _sim.Rotate(_sim.First);

        Assert.Equal(KeyResult.Refused, _sim.Ask<KeyOutcome>(_sim.First.View.Actors.Keys, admission).Result);
    }

    [Fact]
    public void Of_two_keys_that_present_one_token_to_two_members_one_is_admitted()
    {
        _sim.Join();
        SimServer[] rivals = [_sim.NewMachine(), _sim.NewMachine()];
        var token = _sim.Invite();

        var codes = _sim.Await(
            () => Task.WhenAll(rivals.Zip(token.Contacts, (one, member) => TryAsync(one, token.Bytes, member))));

        Assert.Equal(["", Refusal.Denied], codes.Order());
        Assert.Equal(codes.Select(code => code == ""), rivals.Select(IsAdmitted));
    }

    [Fact]
    public void A_claim_outlasts_a_crash_of_the_member_and_can_be_repeated()
    {
        var (server, token) = (_sim.NewMachine(), _sim.Invite());
        _sim.World.BeforeMessage = (_, _, message) =>
        {
            if (message is not AdmitNode)
                return;
            _sim.World.BeforeMessage = null;
            _sim.World.After(TimeSpan.Zero, _sim.First.Restart);
        };

        _sim.Claim(server, token);
        server.Restart();

        Assert.Equal(["n1", "n2"], _sim.Claim(server, token).Servers.Select(one => one.Name));
        Assert.Equal((2, true), (_sim.First.Node.Starts, IsAdmitted(server)));
    }

    [Fact]
    public void Only_ended_invitations_make_room_for_new_ones()
    {
        var tokens = Enumerable.Range(0, JoinService.InvitationsMax).Select(_ => _sim.Invite()).ToList();

        Assert.Equal(Refusal.OverLimit, Assert.Throws<Refusal>(() => _sim.Invite()).Code);
        _sim.Await(() => _sim.First.Invitations.RevokeAsync(InvitationRow.IdOf(tokens[5].Hash)));
        _sim.Invite();
        Assert.Equal(tokens.Select(_ => "open"), _sim.Await(_sim.First.Invitations.ListAsync).Select(one => one.State));
    }

    static async Task<string> TryAsync(SimServer server, byte[] token, JoinToken.Contact member)
    {
        try
        {
            await server.PresentAsync(token, [member]);
            return "";
        }
        catch (Refusal refusal)
        {
            return refusal.Code;
        }
    }

    bool IsAdmitted(SimServer server) => _sim.Standing.KeyHistory.Admits(server.Key);

    void AssertRefused(SimServer server, JoinToken token, string cause)
    {
        var refusal = Assert.Throws<Refusal>(() => _sim.Claim(server, token));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.False(IsAdmitted(server));
    }
}
