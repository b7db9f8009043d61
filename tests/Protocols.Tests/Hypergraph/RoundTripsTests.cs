using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class RoundTripsTests
{
    static readonly Bytes32 Self = JoinedHash.Of([0]), Near = JoinedHash.Of([1]), Far = JoinedHash.Of([2]);

    readonly RoundTrips _trips = new();

    MajorityDistance Distance => _trips.ToMajority(Self, [Far, Self, Near]);

    [Fact]
    public void The_distance_is_that_of_the_nearest_majority_that_answers()
    {
        Assert.Equal(MajorityDistance.Unknown, Distance);
        Answer(Far, 300, RoundTrips.Samples);
        Answer(Near, 5, RoundTrips.Samples - 1);
        Assert.Equal(new MajorityDistance(Ms(5), Ms(300)) { HasFarMember = true }, Distance);
        Answer(Near, 9);
        Assert.Equal(new MajorityDistance(Ms(9), Ms(5)) { HasFarMember = true, Farthest = Ms(300) }, Distance);
        _trips.Add(Far, null);
        Assert.Equal(new MajorityDistance(Ms(9), Ms(5)), Distance);
    }

    static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    void Answer(Bytes32 member, int milliseconds, int times = 1)
    {
        for (var i = 0; i < times; i++)
            _trips.Add(member, Ms(milliseconds));
    }
}
