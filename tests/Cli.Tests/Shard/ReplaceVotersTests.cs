using QuilActors.Cli.Shard;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Shard;

public sealed class ReplaceVotersTests
{
    [Theory]
    [InlineData(40, 3)]
    [InlineData(48, 2)]
    public void A_revoked_member_is_a_voter_until_its_removal_is_final(ulong final, int voters)
    {
        MemberView active = new() { State = "Active" }, kicked = new() { State = "Kicked", Since = 42 };
        var members = new MembersView { Items = [active, active, kicked with { IsRevoked = true }] };

        Assert.Equal(voters, ReplaceVerb.VotersOf(members, final).Length);
    }
}
