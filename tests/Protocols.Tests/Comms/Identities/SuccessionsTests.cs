using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Identities;

public sealed class SuccessionsTests
{
    static readonly PcasTerms Terms = new(TimelockFrames: 100, TakesDevKeys: false);
    static readonly HeldIdentity Old = Identity(1), Heir = Identity(2), Thief = Identity(3);
    static readonly PcasReveal Signed = PcasReveal.Of(Old, Heir.Record, default);
    static readonly PcasReveal Lost = PcasReveal.Of(Old.ForRecoveryOnly(), Heir.Record, default);
    static readonly PcasReveal Stolen = PcasReveal.Of(Old.ForRecoveryOnly(), Thief.Record, default);

    Successions _state = Successions.None;

    Succession Named => _state.Of(Old.Address)!;

    internal static HeldIdentity Identity(int seed, PcasSuite? suite = null) => HeldIdentity.Create(
        new SeededBytes(seed).Next, Instant.FromUnixMilliseconds(seed), suite ?? PcasSuite.Standard);

    CommsError? At(ulong frame, IPcasRequest request)
    {
        var before = _state.Aged(frame - 1);
        (_state, var refusal) = before.After(request, frame, Terms);
        Assert.Equal(refusal is not null, before.Root == _state.Root);
        Assert.True(Canonical.TryRead<Successions>(Canonical.ToArray(_state), out var read));
        Assert.Equal(_state.Root, read.Root);
        _state = read;
        return refusal;
    }

    [Theory]
    [InlineData(0, CommsError.PcasTooEarly)]
    [InlineData(11, CommsError.PcasTooEarly)]
    [InlineData(12, null)]
    [InlineData(720, null)]
    [InlineData(721, CommsError.PcasExpired)]
    [InlineData(1441, CommsError.PcasMismatch)]
    void A_reveal_counts_from_12_to_720_frames_behind_its_commit(ulong later, CommsError? expected)
    {
        Assert.Null(At(5, Signed.Commit()));
        Assert.Equal(expected, At(5 + later, Signed));
        Assert.Equal(expected is null ? 5 + later : null, _state.Of(Old.Address)?.From);
    }

    [Fact]
    public void A_commit_is_renewed_only_when_it_has_expired_and_forgotten_in_the_end()
    {
        At(1, Signed.Commit());
        Assert.Equal(CommsError.Replay, At(721, Signed.Commit()));
        Assert.Null(At(722, Signed.Commit()));
        Assert.Equal(722UL, _state.Aged(2161).FrameOf(Signed.Commit()));
        Assert.True(_state.Aged(2162).IsEmpty);
    }

    [Fact]
    public void What_does_not_fit_is_refused_by_its_reason_and_a_clique_serves_once()
    {
        var guessed = Stolen with { Clique = Thief.Clique };
        var weak = PcasReveal.Of(Identity(4, PcasSuite.Dev), Heir.Record, default);
        Assert.All([Signed, guessed, Stolen, weak], reveal => Assert.Null(At(1, reveal.Commit())));
        Assert.Equal(CommsError.PcasMismatch, At(20, Signed with { Nonce = Old.Address.Hash }));
        Assert.Equal(CommsError.PcasMismatch, At(20, Lost with { Successor = weak.Old }));
        Assert.Equal(CommsError.PcasNotClique, At(20, guessed));
        Assert.Equal(CommsError.BadSignature, At(20, Stolen with { Signature = Signed.Signature }));
        Assert.Equal(CommsError.PcasNotClique, At(20, weak));
        Assert.Null(_state.After(weak, 20, Terms with { TakesDevKeys = true }).Refusal);
        Assert.Null(At(20, Signed));
        Assert.All<IPcasRequest>([Signed, Stolen, Stolen.Commit()], late
            => Assert.Equal(CommsError.PcasSpent, At(21, late)));
        Assert.Equal(CommsError.PcasExpired, At(21, PcasVeto.Of(Old.Keys!, Named)));
    }

    [Theory]
    [InlineData(119, null)]
    [InlineData(120, CommsError.PcasExpired)]
    void The_old_key_alone_can_veto_until_the_timelock_ends(ulong frame, CommsError? expected)
    {
        At(1, Stolen.Commit());
        At(20, Stolen);
        Assert.Equal(CommsError.BadSignature, At(21, PcasVeto.Of(Heir.Keys!, Named) with { Old = Old.Record }));
        Assert.Equal(expected, At(frame, PcasVeto.Of(Old.Keys!, Named)));
        Assert.Equal(expected is null, Named.IsVetoed);
        Assert.Equal(CommsError.PcasSpent, At(121, Stolen));
    }

    [Fact]
    public void Who_copies_a_clique_on_its_way_loses_even_where_the_owner_is_held_up()
    {
        At(1, Lost.Commit());
        At(20, Stolen.Commit());
        Assert.Null(At(32, Stolen));
        Assert.Null(At(40, Lost));
        Assert.Equal(CommsError.PcasSpent, At(41, Stolen));
        Assert.Equal(CommsError.PcasSpent, At(41, PcasReveal.Of(Old, Thief.Record, default)));
        Assert.Equal((Heir.Address, 140UL), (Named.Successor, Named.From));
    }

    [Fact]
    public void Who_takes_the_signature_off_a_reveal_does_not_put_it_into_the_timelock()
    {
        At(1, Signed.Commit());
        Assert.Null(At(20, Signed with { Signature = default }));
        Assert.Null(At(20, Signed));
        Assert.Equal(20UL, Named.From);
    }
}
