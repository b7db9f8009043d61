using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Identities;

/// <summary>A keyring against a model of a chain that loses, delays and undoes requests, and stops to be final.
/// </summary>
public sealed class KeyringTests
{
    static readonly Instant Now = Instant.FromUnixMilliseconds(1);
    static readonly HeldIdentity Old = SuccessionsTests.Identity(1), Other = SuccessionsTests.Identity(2);
    static readonly SuccessionsAt Empty = new(Successions.None, 0, 0);

    readonly Entropy _entropy = new SeededBytes(7).Next;

    [Fact]
    public void A_rotation_ends_with_its_own_successor_though_each_reveal_is_copied() => ForSeeds(chain =>
    {
        var ring = new Keyring(Old);
        Assert.Null(ring.Rotate(chain.Head, _entropy, Now));
        Assert.Null(ring.Rotate(chain.Head, _entropy, Now));
        var heir = ring.All.Single(held => held != Old).Address;
        ring = chain.Serve(ring, copier: Other.Record);
        var named = chain.Final.Of(Old.Address)!;
        Assert.Equal((heir, heir, named.Changed), (ring.InUse.Address, named.Successor, named.From));
    });

    [Fact]
    public void A_recovery_is_timelocked_and_ends_by_the_veto_of_the_owner() => ForSeeds(chain =>
    {
        var (owner, finder) = (new Keyring(Old), new Keyring(Other));
        Assert.Equal(CommsError.NotAllowed, owner.Veto(Old.Address, chain.Head)?.Error);
        Assert.Null(finder.Recover(Old.ForRecoveryOnly(), chain.Head, _entropy));
        finder = chain.Serve(finder);
        Assert.True(chain.Final.Of(Old.Address)!.IsOpenAt(chain.Head.Head));
        Assert.Equal(CommsError.UnknownName, finder.Veto(Old.Address, chain.Head)?.Error);
        Assert.Null(owner.Veto(Old.Address, chain.Head));
        owner = chain.Serve(owner);
        Assert.True(chain.Final.Of(Old.Address)!.IsVetoed);
        Assert.Equal(Old.Address, owner.InUse.Address);
        Assert.Equal(CommsError.PcasSpent, owner.Rotate(chain.Head, _entropy, Now)?.Error);
    });

    [Fact]
    public void Of_two_holders_who_rotate_at_once_the_later_one_keeps_what_it_had()
    {
        var (chain, first, second) = (new ModelChain(1), new Keyring(Old), new Keyring(Old));
        Assert.All([first, second], ring => Assert.Null(ring.Rotate(chain.Head, _entropy, Now)));
        Assert.NotEqual(Old.Address, chain.Serve(first).InUse.Address);
        Assert.Equal(Old.Address, chain.Serve(second).InUse.Address);
    }

    [Fact]
    public void No_secret_is_given_up_that_is_in_use_or_needed()
    {
        var ring = new Keyring(Old);
        Assert.Equal(CommsError.NotAllowed, ring.Remove(Old.Address)?.Error);
        Assert.Equal(CommsError.NotAllowed, ring.Use(Other.ForRecoveryOnly())?.Error);
        ring.Rotate(Empty, _entropy, Now);
        ring.Use(Other);
        Assert.All(ring.All, held => Assert.Equal(CommsError.NotAllowed, ring.Remove(held.Address)?.Error));
        // What was chosen meanwhile stays in use.
        ring = new ModelChain(1).Serve(ring);
        Assert.Equal(Other.Address, ring.InUse.Address);
        Assert.Null(ring.Recover(Old.ForRecoveryOnly(), Empty, _entropy));
        Assert.NotNull(ring.Find(Old.Address)!.Keys);
    }

    [Fact]
    public void A_full_ring_refuses_until_one_is_removed()
    {
        var ring = new Keyring(Old);
        for (var i = 1; i < Keyring.IdentitiesMax; i++)
            Assert.Null(ring.Use(HeldIdentity.Create(_entropy, Now, null)));
        Assert.Equal(CommsError.NotAllowed, ring.Rotate(Empty, _entropy, Now)?.Error);
        ring = Fields.Split(Fields.Join(ring.Write), Keyring.Read);
        Assert.Equal(CommsError.TooLarge, ring.Use(Other)?.Error);
        Assert.Null(ring.Remove(Old.Address));
        Assert.Null(ring.Use(Other));
    }

    static void ForSeeds(Action<ModelChain> run)
        => Assert.All(Enumerable.Range(0, Tier.Count(fast: 4, all: 40)), seed => run(new ModelChain(seed)));

    sealed class ModelChain(int seed)
    {
        static readonly PcasTerms Terms = new(TimelockFrames: 10_000, TakesDevKeys: false);

        readonly Random _random = new(seed);
        readonly List<Successions> _frames = [Successions.None];
        readonly List<(IPcasRequest Request, ulong Expires, bool IsOwn)> _pool = [];

        /// <summary>Nothing is final before: in some runs a commit expires meanwhile.</summary>
        readonly int _haltFrames = seed % 4 == 0 ? 760 : 0;
        int _final;

        public SuccessionsAt Head => new(_frames[^1], (ulong)_frames.Count - 1, (ulong)_final);

        public Successions Final => _frames[_final];

        /// <summary>Until the ring has nothing to do; now and then it is read back from its bytes.</summary>
        public Keyring Serve(Keyring ring, IdentityRecord? copier = null)
        {
            for (var step = 0; ring.HasErrands; step++)
            {
                Assert.InRange(step, 0, 5_000);
                if (_random.Next(8) == 0 && ring.ErrandOf(Old.Address, Head)?.Request is { } request)
                    Send(request, copier);
                Grow();
                var before = ring.InUse.Address;
                ring.Settle(Head);
                Assert.True(ring.InUse.Address == before || ring.InUse.Address == Final.Of(before)?.Successor);
                if (_random.Next(100) == 0)
                    ring = Fields.Split(Fields.Join(ring.Write), Keyring.Read);
            }
            return ring;
        }

        void Send(IPcasRequest request, IdentityRecord? copier)
        {
            if (_random.Next(2) == 0)
                _pool.Add((request, Head.Head + Keyring.ExpiryFrames, true));
            if (request is not PcasReveal reveal)
                return;
            Assert.NotNull(Final.FrameOf(reveal.Commit()));
            if (copier is null)
                return;
            var copy = reveal with { Successor = copier, Signature = default };
            IPcasRequest[] rivals = [copy.Commit(), copy, reveal with { Signature = default }];
            _pool.InsertRange(0, rivals.Take(2 + seed % 2).Select(rival => (rival, Head.Head + 100, false)));
        }

        void Grow()
        {
            var height = _frames.Count + 1;
            var undone = _random.Next(10) == 0 ? _random.Next(Math.Min(20, _frames.Count - _final)) : 0;
            _frames.RemoveRange(_frames.Count - undone, undone);
            _frames.AddRange(Enumerable.Repeat(_frames[^1], undone));
            var (state, frame) = (_frames[^1], (ulong)_frames.Count);
            _pool.RemoveAll(waiting => waiting.Expires < frame);
            foreach (var (request, _, isOwn) in _pool.Where(_ => _random.Next(8) == 0))
            {
                (state, var refusal) = state.After(request, frame, Terms);
                // No clique is shown in vain.
                Assert.True(!isOwn || refusal is null or CommsError.Replay or CommsError.PcasSpent, $"{refusal}");
            }
            _frames.Add(state.Aged(frame));
            if (height > _haltFrames && _random.Next(8) == 0)
                _final = Math.Max(_final, height - 9);
        }
    }
}
