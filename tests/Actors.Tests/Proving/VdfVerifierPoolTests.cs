using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Proving;

public sealed class VdfVerifierPoolTests : ProvingTest
{
    const uint Difficulty = 100;

    static readonly PeerId Peer = PeerId.FromEd25519(new byte[32]);

    [Fact]
    public void A_valid_proof_is_found_valid()
        => Assert.True(Ask(Pool(), new(Challenge, Difficulty, Prove(Challenge), Profile)).Verdict.IsValid);

    [Fact]
    public void A_spare_check_delays_no_other_and_a_valid_one_is_not_repeated()
    {
        using var turns = new SemaphoreSlim(0);
        var pool = Pool(new(Mailbox: 1)
        {
            Lowered = work =>
            {
                Assert.True(turns.Wait(Deadline));
                work();
            },
        });
        var ticket = new VerifyVdf(Challenge, Difficulty, Prove(Challenge), Profile) { IsSpare = true };
        var forged = ticket with { Proof = Prove([1]) };
        Tell(pool, ticket, forged);
        Assert.True(Ask(pool, new(new byte[] { 1 }, Difficulty, Prove([1]), Profile)).Verdict.IsValid);
        turns.Release(2);
        Assert.True(Expect<VdfVerified>().Verdict.IsValid);
        Assert.True(Expect<VdfVerified>().Verdict.IsInvalid);

        // The second would be refused as busy if the first took the only place.
        TellAtOnce(pool, ticket with { IsSpare = false }, ticket with { IsSpare = false }, ticket);
        Assert.All(Enumerable.Range(0, 3), _ => Assert.True(Expect<VdfVerified>().Verdict.IsValid));
        Assert.True(Ask(pool, forged with { IsSpare = false }).Verdict.IsInvalid);
        Assert.True(Ask(pool, ticket with { IsSpare = false, Difficulty = Difficulty + 1 }).Verdict.IsInvalid);
    }

    [Fact]
    public void A_proof_for_another_difficulty_is_refused()
        => Assert.Equal(
            VdfReject.ProofMismatch,
            Ask(Pool(), new(Challenge, Difficulty + 1, Prove(Challenge), Profile)).Verdict.Reason);

    [Fact]
    public void A_wrong_shape_is_refused_even_when_the_pool_is_full()
    {
        var pool = Pool(new(Mailbox: 1));
        var slow = VdfProfile.QuilActors2048;
        TellAtOnce(pool, new VerifyVdf(Challenge, Difficulty, Shaped(slow), slow),
            new VerifyVdf(Challenge, Difficulty, new byte[3], Profile));
        Assert.Equal(VdfReject.WrongLength, Expect<VdfVerified>().Verdict.Reason);
        Assert.Equal(VdfReject.NotOnDiscriminant, Expect<VdfVerified>().Verdict.Reason);
    }

    [Fact]
    public void One_request_beyond_the_limit_is_answered_busy()
    {
        const int limit = 3;
        var pool = Pool(new(Mailbox: limit));
        var slow = VdfProfile.QuilActors2048;
        TellAtOnce(pool, [.. Enumerable.Range(0, limit + 1).Select(
            i => new VerifyVdf(new[] { (byte)i }, Difficulty, Shaped(slow), slow))]);
        Assert.Equal(VdfReject.Busy, Expect<VdfVerified>().Verdict.Reason);
        for (var i = 0; i < limit; i++)
            Assert.Equal(VdfReject.NotOnDiscriminant, Expect<VdfVerified>().Verdict.Reason);
    }

    [Theory]
    [InlineData("valid")]
    [InlineData("not valid")]
    [InlineData("silent")]
    [InlineData("none")]
    public void What_would_wait_goes_to_other_machines_whose_word_counts_only_for_a_proof(string answer)
    {
        var questions = 0;
        var (pool, slow) = (Pool(new() { Elsewhere = Answer }), VdfProfile.QuilActors2048);
        // No proof holds: who finds one valid has not looked at it here.
        Tell(pool, [.. Enumerable.Range(0, 5).Select(
            i => new VerifyVdf(new[] { (byte)i }, Difficulty, Shaped(slow), slow))]);
        var verdicts = Enumerable.Range(0, 5).Select(_ => Expect<VdfVerified>().Verdict).ToList();
        Assert.InRange(questions, 1, 3);
        Assert.Equal(answer == "valid" ? questions : 0, verdicts.Count(static verdict => verdict.IsValid));
        Assert.All(verdicts, static verdict => Assert.True(verdict.IsValid || verdict.IsInvalid));

        Task<bool>? Answer(VerifyVdf request)
        {
            questions++;
            return answer == "none" ? null
                : answer == "silent" ? Task.FromException<bool>(new TimeoutException())
                : Task.FromResult(answer == "valid");
        }
    }

    [Fact]
    public void Other_machines_get_a_bounded_number_and_none_that_a_peer_claims()
    {
        var far = new RemoteVerifications(static _ => new TaskCompletionSource<bool>().Task);
        var item = new VerifyItem(new(Challenge, Difficulty, Shaped(Profile), Profile), ActorRefs.Nobody);
        Assert.False(Give(item with { Request = item.Request with { From = Peer } }));
        Assert.Equal(RemoteVerifications.OutMax, Enumerable.Range(0, 100).Count(_ => Give(item)));
        far.OnEnded(new(item, IsValid: false));
        Assert.Equal((true, false), (Give(item), Give(item)));

        bool Give(VerifyItem one) => far.TryOffload(one, ActorRefs.Nobody);
    }

    [Fact]
    public void A_servant_vouches_for_a_valid_proof_of_a_known_profile_only()
    {
        var servant = Sys.ActorOf(NodeProps.Of(() => new VerificationWorker(VdfVerifierPool.Props(Arithmetics, null))));
        var wanted = new CheckWanted(Challenge, Difficulty, Prove(Challenge), Profile.Name);
        Assert.Equal([true, false, false],
            new[] { wanted, wanted with { Difficulty = 101 }, wanted with { Profile = "none" } }.Select(one =>
            {
                Assert.True(Canonical.TryRead<CheckWanted>(Canonical.ToArray(one), out var heard));
                Tell(servant, heard);
                return Expect<CheckEnded>().IsValid;
            }));
    }

    [Fact]
    public void A_peer_with_too_many_unknown_challenges_is_refused_but_not_known_ones()
    {
        var pool = Pool(new(PeerBurst: 1, PeerRefill: TimeSpan.FromDays(1)));
        var proof = Prove(Challenge);
        Assert.True(Ask(pool, new(Challenge, Difficulty, proof, Profile, Peer)).Verdict.IsValid);
        Assert.Equal(
            VdfReject.Busy, Ask(pool, new(new byte[] { 1 }, Difficulty, Shaped(Profile), Profile,
                Peer)).Verdict.Reason);
        Assert.True(Ask(pool, new(Challenge, Difficulty, proof, Profile, Peer)).Verdict.IsValid);
    }

    [Fact]
    public void A_thousand_bogus_challenges_of_one_peer_cost_its_burst_and_no_other_peer_an_answer()
    {
        const int bogus = 1000, burst = 8;
        var pool = Pool(new(PeerBurst: burst, PeerRefill: TimeSpan.FromDays(1)));
        var proof = Prove(Challenge);
        for (var i = 0; i < bogus; i++)
            Tell(pool, new VerifyVdf(BitConverter.GetBytes(i), Difficulty, Shaped(Profile), Profile, Peer));
        Tell(pool, new VerifyVdf(Challenge, Difficulty, proof, Profile));
        var verdicts = Enumerable.Range(0, bogus + 1).Select(_ => Expect<VdfVerified>().Verdict).ToList();
        Assert.Equal(bogus - burst, verdicts.Count(verdict => verdict.Reason == VdfReject.Busy));
        Assert.Equal(burst, verdicts.Count(verdict => verdict.IsInvalid));
        Assert.Single(verdicts, verdict => verdict.IsValid);
    }

    [Fact]
    public void A_check_is_done_between_the_steps_of_a_derivation()
    {
        // 56 steps, half a second.
        var slow = new VdfVerifierWorker.Derive(VdfProfile.QuilActors2048, new byte[] { 5 }, null);
        using var derivation = new DiscriminantDerivation(Profile, Challenge);
        while (!derivation.Advance(1))
        {
        }
        var request = new VerifyVdf(Challenge, Difficulty, Prove(Challenge), Profile);
        var worker = Sys.ActorOf(VdfVerifierWorker.Props(Arithmetics));
        Tell(worker, slow, new VdfVerifierWorker.Check(new(request, worker), derivation.Result));
        Assert.True(Expect<VdfVerifierWorker.Checked>().Verdict.IsValid);
        Assert.NotNull(Expect<VdfVerifierWorker.Derived>().Result);
    }

    [Fact]
    public async Task A_worker_that_stops_while_idle_gets_no_more_work()
    {
        var pool = Pool(new(Workers: 1));
        var request = new VerifyVdf(Challenge, Difficulty, Prove(Challenge), Profile);
        Assert.True(Ask(pool, request).Verdict.IsValid);
        var worker = await Sys.ActorSelection($"{pool.Path}/*").ResolveOne(Deadline);
        Assert.True(await worker.GracefulStop(Deadline));
        // After two requests that need no worker, Terminated is in the pool's mailbox or handled.
        for (var i = 0; i < 2; i++)
            Ask(pool, request with { Proof = new byte[3] });
        Assert.True(Ask(pool, request).Verdict.IsValid);
    }

    [Fact]
    public void An_expired_request_is_cancelled()
    {
        var expired = new VerifyVdf(Challenge, Difficulty, Shaped(Profile), Profile, Deadline: new Instant(1));
        var verdict = Ask(Pool(), expired).Verdict;
        Assert.Equal((VdfReject.Cancelled, false), (verdict.Reason, verdict.IsInvalid));
    }

    [Fact]
    public void Requests_for_one_challenge_are_all_answered()
    {
        var pool = Pool(new(Workers: 2));
        var proof = Prove(Challenge);
        for (var i = 0; i < 5; i++)
            Tell(pool, new VerifyVdf(Challenge, Difficulty, proof, Profile));
        for (var i = 0; i < 5; i++)
            Assert.True(Expect<VdfVerified>().Verdict.IsValid);
    }

    /// <summary>Right in every rule that needs no discriminant: a = 97, b = 1, twice.</summary>
    static byte[] Shaped(VdfProfile profile)
    {
        var proof = new byte[profile.ProofBytes];
        var half = profile.FormBytes / 2;
        for (var form = 0; form < 2; form++)
        {
            proof[form * profile.FormBytes + half - 1] = 0x61;
            proof[form * profile.FormBytes + profile.FormBytes - 1] = 1;
        }
        return proof;
    }

    static byte[] Prove(byte[] challenge)
    {
        using var arithmetic = Arithmetics.Create();
        return new WesolowskiProver(Profile, arithmetic).Prove(challenge, Difficulty);
    }

    IActorRef Pool(VdfVerifierSettings? settings = null)
        => Sys.ActorOf(VdfVerifierPool.Props(Arithmetics, settings));

    VdfVerified Ask(IActorRef pool, VerifyVdf request)
    {
        Tell(pool, request);
        return Expect<VdfVerified>();
    }
}
