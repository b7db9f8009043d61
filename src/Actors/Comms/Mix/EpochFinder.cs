using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>The epoch as of the head, or why this node is in none.</summary>
sealed record EpochFound(MixEpoch? Epoch, CommsRefused? Refusal);

/// <summary>Derives the mix's members and committee from the chain.</summary>
static class EpochFinder
{
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(4);

    public static EpochFound NotReady { get; }
        = new(null, new(CommsError.NotReady, "the chain is being read", "try again in a second"));

    public static async Task<EpochFound> FindAsync(MixRules rules, MixPorts ports)
    {
        var ring = await ports.Chain.Ask<MembershipStatus>(GetMembers.Instance, AnswerWithin);
        if (ring.Members.Count == 0)
            return NotReady;
        var members = MixEpoch.MembersOf(rules, [.. ring.Members.Select(static one => one.Member)]);
        if (members.Count < rules.CommitteeSize)
        {
            return Unavailable($"the mix needs {rules.CommitteeSize} members, and this network has {members.Count}",
                $"quil up --nodes {rules.CommitteeSize}, with --home and a new folder");
        }
        if (members.All(member => member.PublicKey != ports.Identity.PublicKey))
            return Unavailable("this node is not a member, and only members can use the mix", "quil shard join");
        var number = MixEpoch.NumberAt(ring.Head);
        ReadOnlyMemory<byte> chance = default;
        if (members.Count > rules.CommitteeSize)
        {
            var first = number * MixEpoch.Frames;
            if (await ports.Chain.Ask<object>(new GetFrame(first), AnswerWithin) is not ChainFrame frame)
            {
                return Unavailable($"this node lacks frame {first}, by which the mix's committee is drawn",
                    $"wait for the next draw, shortly after frame {first + MixEpoch.Frames}");
            }
            chance = frame.Header.VdfOutput;
        }
        return new EpochFound(MixEpoch.Draw(rules, ring.Filter, number, members, chance), null);
    }

    static EpochFound Unavailable(string message, string hint)
        => new(null, new CommsRefused(CommsError.MixUnavailable, message, hint));
}
