using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Migrations;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Chain;

public sealed class ChainPartsTests
{
    static Bytes32 Fill(byte value) => new(Enumerable.Repeat(value, 32).ToArray());

    static WorkProof Proof(byte challenge, byte prover, int bodyBytes = 10) => new(
        1, Fill(1), challenge, Fill(challenge), Fill(prover), [Fill(9)],
        Enumerable.Repeat(prover, bodyBytes).ToArray(), new byte[64]);

    [Fact]
    public void Work_is_kept_once_per_prover_and_shard_in_the_order_of_frames()
    {
        var pool = new WorkPool(Fill(200));
        pool.Add(Proof(5, 3));
        pool.Add(Proof(5, 2));
        pool.Add(Proof(5, 3, 11));
        Assert.Equal((2, 21L), (pool.Count, pool.Bytes));
        Assert.Equal([Fill(2), Fill(3)], pool.Cut(Fill(5)).Select(work => work.Prover));
        Assert.True(pool.Answers(Fill(5), Fill(3), Fill(9)));
        Assert.False(pool.Answers(Fill(6), Fill(3), Fill(9)));
        var digest = Proof(5, 2).Summary().BodyDigest;
        Assert.True(pool.Has(Proof(5, 2).Summary()));
        Assert.False(pool.Has(Proof(6, 2).Summary()));
        Assert.False(pool.Has(Proof(5, 2, 11).Summary()));
        Assert.Equal(digest, pool.Find(digest)!.Summary().BodyDigest);
        Assert.Empty(pool.Cut(Fill(6)));
    }

    [Fact]
    public void Bodies_over_the_limit_push_out_those_of_the_oldest_frame()
    {
        var pool = new WorkPool(Fill(200));
        const int Half = (int)(WorkPool.BytesMax / 2);
        pool.Add(Proof(5, 1, Half));
        pool.Add(Proof(6, 2, Half));
        Assert.Equal((2, WorkPool.BytesMax), (pool.Count, pool.Bytes));
        pool.Add(Proof(7, 3, 1));
        Assert.Equal((2, Half + 1L), (pool.Count, pool.Bytes));
        Assert.Empty(pool.Cut(Fill(5)));
        Assert.Single(pool.Cut(Fill(6)));
    }

    [Fact]
    public void A_body_that_was_given_stays_as_it_is_when_its_room_is_used_again()
    {
        var pool = new WorkPool(Fill(200));
        static WorkProof Large(byte frame)
            => Proof(frame, 2) with { Body = Enumerable.Repeat(frame, 100_000).ToArray() };
        var given = new List<WorkProof>();
        for (byte frame = 1; frame < 200; frame++)
        {
            pool.Add(Large(frame));
            given.Add(pool.Find(Large(frame).Summary().BodyDigest)!);
        }
        Assert.Null(pool.Find(Large(1).Summary().BodyDigest));
        Assert.All(given, proof => Assert.Equal(-1, proof.Body.Span.IndexOfAnyExcept((byte)proof.Frame)));
        Assert.Equal(Large(150).Body.ToArray(), pool.Find(Large(150).Summary().BodyDigest)!.Body.ToArray());
    }

    [Fact]
    public void A_body_that_many_challenges_share_is_found_while_one_of_them_is_held()
    {
        var pool = new WorkPool(Fill(200));
        static WorkProof Small(byte challenge) => Proof(challenge, 2) with { Body = new byte[] { 1 } };
        pool.Add(Small(5));
        pool.Add(Proof(5, 3, (int)WorkPool.BytesMax / 2));
        pool.Add(Small(6));
        pool.Add(Proof(6, 3, (int)WorkPool.BytesMax / 2));
        Assert.False(pool.Has(Small(5).Summary()));
        Assert.True(pool.Has(Small(6).Summary()));
        Assert.Equal(6UL, pool.Find(Small(5).Summary().BodyDigest)!.Frame);
    }

    [Fact]
    public void Own_bodies_stay_while_a_frame_may_need_them_whatever_comes_from_others()
    {
        var pool = new WorkPool(Fill(200));
        for (byte frame = 1; frame <= 2 + WorkPool.OwnFrames; frame++)
        {
            pool.Add(Proof(frame, 200));
            pool.Add(Proof(frame, 2, (int)(WorkPool.BytesMax / 2)));
        }
        Assert.False(pool.Answers(Fill(1), Fill(200), Fill(9)));
        Assert.All(Enumerable.Range(2, 1 + (int)WorkPool.OwnFrames),
            frame => Assert.True(pool.Answers(Fill((byte)frame), Fill(200), Fill(9))));
        Assert.Equal(WorkPool.BytesMax, pool.OthersBytes);
        Assert.Equal((1 + (int)WorkPool.OwnFrames) * 10, pool.OwnBytes);
        pool.Add(Proof(250, 200, (int)WorkPool.OwnBytesMax + 1));
        Assert.Equal(WorkPool.OwnBytesMax + 1, pool.OwnBytes);
    }

    [Fact]
    public void Fork_probes_find_the_last_common_frame_of_any_two_branches()
    {
        var random = new Random(3);
        for (var trial = 0; trial < 300; trial++)
        {
            var (head, fork) = ((ulong)random.Next(5_000), 0UL);
            fork = (ulong)random.Next((int)head + 1);
            Bytes32 Selector(ulong number, byte side) => new(
                [.. BitConverter.GetBytes(number), number <= fork ? (byte)1 : side, .. new byte[23]]);
            var numbers = ForkProbe.Exponential(head);
            var rounds = 0;
            ulong? common;
            while (true)
            {
                Assert.InRange(numbers.Count, 1, FrameLimits.SyncSelectorsMax);
                (common, var next) = ForkProbe.Narrow(numbers,
                    [.. numbers.Select(number => Selector(number, 2))],
                    [.. numbers.Select(number => Selector(number, 3))]);
                if (next.Count == 0)
                    break;
                numbers = next;
                Assert.InRange(++rounds, 1, 4);
            }
            Assert.Equal(fork, common);
        }
    }

    [Fact]
    public void Branches_without_a_common_frame_are_told_apart()
        => Assert.Equal(((ulong?)null, 0),
            ForkProbe.Narrow([0, 1], [Fill(1), Fill(2)], [Fill(3), Fill(2)]) is var (common, next)
                ? (common, next.Count) : default);

    static T Stored<T>(T record) where T : class, ICanonical<T>
    {
        var codec = new CanonicalCodec<T>("x/1");
        var bytes = codec.Encode(record);
        var read = (T)codec.Decode(bytes);
        Assert.Equal(bytes, codec.Encode(read));
        Assert.Throws<InvalidDataException>(() => codec.Decode([.. bytes, 0]));
        Assert.Throws<InvalidDataException>(() => codec.Decode(bytes.AsSpan(0, bytes.Length - 1)));
        return read;
    }

    [Fact]
    public void Events_are_read_as_they_were_stored()
    {
        var reward = new FrameReward(1, 2, 3, 4, 5, [new ProverReward(Fill(1), 6, 7, 8, 9, 10) { MeshScore = 11 }]);
        var emission = new EmissionComputed(3, Fill(2), 4, reward);
        Assert.Equal(reward.Provers, Stored(emission).Reward.Provers);
        Assert.Equal(Fill(4), Stored(new RewardReverted(emission, Fill(3), Fill(4))).NewHead);
        var closed = new ScoresClosed(3, Fill(2), [(Fill(1), Fill(9))], [(Fill(2), Fill(9))]);
        Assert.Equal(closed.Missed, Stored(closed).Missed);
        Assert.Equal(Fill(5), Stored(new ScoresUndone(closed, Fill(5))).Parent);
        Assert.Equal([Fill(2)], Stored(new HeadChangeStored(Fill(1), [Fill(2)], [Fill(3), Fill(1)])).Undone);
        var pulse = new MasterFrame(1, Fill(1), 2, new byte[132]);
        Stored(new MasterAppended(pulse));
        Assert.Equal(1UL, Stored(new MasterSnapshot(pulse with { Number = 0 }, pulse)).Oldest.Number);
    }

    [Fact]
    public void Emissions_of_the_first_version_are_read_and_have_no_mesh_scores()
    {
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        var writer = new CanonicalWriter(output);
        writer.U64(3);
        writer.B32(Fill(2));
        writer.I64(4);
        writer.U128(1);
        writer.U64(2);
        writer.U64(3);
        writer.U128(4);
        writer.U128(5);
        writer.Count(1);
        writer.B32(Fill(1));
        writer.U128(6);
        writer.U128(7);
        writer.U64(8);
        writer.U32(9);
        writer.U128(10);
        var codec = EarlierChainEvents.Codecs.Single(one => one.Manifest == "qa.emission.computed/1");
        var read = (EmissionComputed)codec.Decode(output.WrittenSpan);
        Assert.Equal(new ProverReward(Fill(1), 6, 7, 8, 9, 10), read.Reward.Provers.Single());
        Assert.False(codec.Handles(read));
    }
}
