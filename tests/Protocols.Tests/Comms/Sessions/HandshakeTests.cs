using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Comms.Sessions;

public sealed class HandshakeTests
{
    readonly Party _a = new(1), _b = new(2);

    [Fact]
    public void It_takes_ml_kem_and_is_answered_once_also_over_a_restart()
    {
        var call = _a.Call(_b.Bundle);
        Assert.Equal(Suite.Qa1Pq, call.Hello.Suite);
        Assert.Null(Answer(call));
        _b.Restart();
        Assert.Equal(CommsError.Replay, Answer(call));
    }

    [Fact]
    public void The_same_two_get_other_keys_each_time()
        => Assert.Equal(CommsError.BadHeader, Answer(_a.Call(_b.Bundle) with { First = _a.Call(_b.Bundle).First }));

    [Fact]
    public void A_one_time_key_serves_one_handshake_and_no_false_one_uses_it_up()
    {
        var key = _b.PreKeys.Give(default, Party.Start);
        Assert.Equal(CommsError.BadHeader, Answer(new Party(3).Call(_b.Bundle, key)));
        _b.Restart();
        Assert.Null(Answer(_a.Call(_b.Bundle, key)));
        _b.Restart();
        Assert.Equal(CommsError.UnknownPrekey, Answer(_a.Call(_b.Bundle, key)));
    }

    [Fact]
    public void One_time_keys_are_few_for_each_asker_and_in_all()
    {
        for (var minute = 0; minute < 12; minute++)
        {
            var now = Party.Start + TimeSpan.FromMinutes(minute);
            Assert.Equal(
                PreKeys.OneTimeKeysPerMinute, Enumerable.Range(0, 11)
                    .Count(_ => _b.PreKeys.Give(default, now) != null));
            Assert.NotNull(_b.PreKeys.Give(_a.Bundle.Key, now));
        }
        Assert.Equal(1 + PreKeys.OneTimeKeysMax, _b.Notes.Count);
    }

    [Fact]
    public void Nobody_can_take_the_better_suite_away()
    {
        var weaker = _b.Bundle with { Suites = [Suite.Qa1] };
        Assert.Equal(CommsError.BadSignature, Call(weaker));
        Assert.Equal(CommsError.BadHeader, Answer(_a.Call(weaker.SignedBy(_b.Keys))));
    }

    [Fact]
    public void A_bundle_that_cannot_serve_is_refused_by_name()
    {
        Assert.Equal(CommsError.UnknownSuite, Call((_b.Bundle with { Suites = [(Suite)9] }).SignedBy(_b.Keys)));
        Assert.Equal(CommsError.BadKey, Call((_b.Bundle with { Key = default }).SignedBy(_b.Keys)));
        Assert.Equal(CommsError.BadKey, Call((_b.Bundle with { KemKey = new byte[7] }).SignedBy(_b.Keys)));
        Assert.Equal(CommsError.UnknownPrekey, Call((_b.Bundle with { ExpiryMilliseconds = 1 }).SignedBy(_b.Keys)));
    }

    [Fact]
    public void A_changed_hello_is_refused_by_name()
    {
        var call = _a.Call(_b.Bundle);
        Assert.Equal(CommsError.UnknownSuite, Answer(call with { Hello = call.Hello with { Suite = (Suite)9 } }));
        Assert.Equal(CommsError.UnknownPrekey, Answer(call with { Hello = call.Hello with { PreKeyId = 7 } }));
        Assert.Equal(CommsError.BadKey, Answer(call with { Hello = call.Hello with { Key = default } }));
        Assert.Equal(CommsError.BadHeader,
            Answer(call with { Hello = call.Hello with { KemCipher = new byte[MlKem768.CipherBytes] } }));
        Assert.Null(Answer(call));
    }

    [Fact]
    public void An_unconfirmed_time_erases_no_prekey_and_its_own_is_withdrawn_later()
    {
        _b.PreKeys.Renew(default, Party.Start + (2 * PreKeys.Life), mayExpire: false);
        Assert.Equal(_b.Bundle.Id, _b.PreKeys.Renew(default, Party.Start).Id);
        Assert.Null(Answer(_a.Call(_b.Bundle)));
    }

    [Fact]
    public void A_prekey_is_renewed_after_a_week_and_erased_with_its_handshakes_after_thirty_days()
    {
        Assert.Equal(_b.Bundle.Id, _b.PreKeys.Renew(default, Party.Start + TimeSpan.FromDays(6)).Id);
        Assert.NotEqual(_b.Bundle.Id, _b.PreKeys.Renew(default, Party.Start + PreKeys.RenewAfter).Id);
        Assert.Null(Answer(_a.Call(_b.Bundle)));
        _b.PreKeys.Renew(default, Party.Start + PreKeys.Life);
        Assert.Equal(CommsError.UnknownPrekey, Answer(_a.Call(_b.Bundle)));
        Assert.Equal(2, _b.Notes.Count);
    }

    [Fact]
    public void A_card_counts_when_node_and_identity_have_signed_for_each_other_and_it_is_newer()
    {
        var seed = _a.Entropy(32);
        var node = new Bytes32(Ed25519.PublicKeyFromSeed(seed));
        var card = Card.Issue("n1", _a.PreKeys.Renew(node, Party.Start), seed, Party.Start);
        Card? Take(Card? known, Card offered) => Card.Newest(node, known, Fields.Join(offered.Write));

        Assert.Equal(_a.Keys.Address, Take(null, card)?.Identity.Address);
        Assert.Null(Take(null, card with { Name = "n2" }));
        Assert.Null(Take(null, Card.Issue("n1", _b.Bundle, seed, Party.Start)));
        Assert.Null(Take(null, Card.Issue("n1", _b.Bundle with { Node = node }, seed, Party.Start)));
        Assert.Same(card, Take(card, Card.Issue("old", card.Bundle, seed, Party.Start - TimeSpan.FromDays(1))));
    }

    CommsError? Call(PreKeyBundle bundle) => Handshake.Call(_a.Keys, bundle, null, _a.Entropy, Party.Start, out _);

    /// <summary>The state changes if and only if the call is answered.</summary>
    CommsError? Answer((Ratchet Ratchet, Hello Hello, byte[] First) call)
    {
        var before = _b.Notes.Text;
        var error = _b.PreKeys.Answer(_a.Keys.Record, call.Hello, call.First, Party.Start, out var answered);
        Assert.Equal(error is null ? "first"u8.ToArray() : null, answered?.First.Data);
        Assert.Equal(error is not null, before == _b.Notes.Text);
        return error;
    }
}
