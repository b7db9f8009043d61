using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class AtomLockTableTests
{
    static readonly Instant _now = Instant.FromUnixMilliseconds(1_700_000_000_000);
    static readonly Bytes32 _atom = Samples.Bytes(1);
    static readonly Bytes32 _ann = Samples.Bytes(2);
    static readonly Bytes32 _bob = Samples.Bytes(3);

    readonly AtomLockTable _desk = new();

    [Fact]
    public void An_atom_has_one_writer_until_it_is_given_back()
    {
        Assert.True(_desk.TryClaim(_atom, _ann, 1, _now));
        Assert.True(_desk.TryClaim(_atom, _ann, 1, _now));
        Assert.False(_desk.TryClaim(_atom, _ann, 2, _now));
        Assert.False(_desk.TryClaim(_atom, _bob, 1, _now));
        Assert.True(_desk.TryClaim(Samples.Bytes(9), _bob, 1, _now));
        Assert.False(_desk.Release(_atom, _bob, 1, _now));
        Assert.True(_desk.Release(_atom, _ann, 1, _now));
        Assert.False(_desk.Release(_atom, _ann, 1, _now));
        Assert.True(_desk.TryClaim(_atom, _bob, 1, _now));
    }

    [Fact]
    public void A_claim_that_is_not_given_back_ends_and_its_writer_hears_of_it()
    {
        Assert.True(_desk.TryClaim(_atom, _ann, 1, _now));
        Assert.False(_desk.TryClaim(_atom, _bob, 1, _now + AtomLockTable.HeldMax - TimeSpan.FromTicks(1)));
        Assert.True(_desk.TryClaim(_atom, _bob, 1, _now + AtomLockTable.HeldMax));
        Assert.False(_desk.Release(_atom, _ann, 1, _now + AtomLockTable.HeldMax));
        Assert.True(_desk.Release(_atom, _bob, 1, _now + AtomLockTable.HeldMax));
        Assert.True(_desk.TryClaim(_atom, _ann, 2, _now));
        Assert.False(_desk.Release(_atom, _ann, 2, _now + AtomLockTable.HeldMax));
    }

    [Fact]
    public void Claims_have_a_limit_and_old_ones_make_room()
    {
        for (ulong i = 0; i < AtomLockTable.ClaimsMax; i++)
            Assert.True(_desk.TryClaim(Numbered(i), _ann, i, _now));
        Assert.False(_desk.TryClaim(_atom, _ann, 0, _now));
        Assert.True(_desk.TryClaim(_atom, _ann, 0, _now + AtomLockTable.HeldMax));
        Assert.Equal(1, _desk.Count);
    }

    static Bytes32 Numbered(ulong number) => new([.. BitConverter.GetBytes(number), .. new byte[24]]);
}
