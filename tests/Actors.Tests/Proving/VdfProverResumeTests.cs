using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Vdf;
using QuilActors.Storage.Events;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Proving;

/// <summary>Provers whose process ends in the middle of a run, and proofs that several threads share.</summary>
public sealed class VdfProverResumeTests : ProvingTest
{
    /// <summary>Long enough that a process is ended in mid run on a busy machine too.</summary>
    const uint Difficulty = 800_000;

    /// <summary>For the runs that no test interrupts or observes.</summary>
    const uint ShortDifficulty = 80_000;

    const string Stream = "vdf/user/owner/child";

    /// <summary>The proof of an uninterrupted run, computed once for all tests.</summary>
    static readonly Lazy<byte[]> Expected = new(() => Straight(Difficulty));

    static readonly Lazy<byte[]> ExpectedShort = new(() => Straight(ShortDifficulty));

    readonly MemoryJournal _journal = new();
    readonly MemoryBlobs _blobs = new();

    [Fact]
    public void A_run_goes_on_from_its_last_checkpoint_in_the_next_process()
    {
        var stopped = RunUntilCheckpoint(1);
        Assert.NotEmpty(_blobs.Hashes);
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, Challenge, Difficulty, Profile));
        Tell(prover, new GetVdfProgress());
        Assert.IsType<VdfDone>(ExpectOutcome());
        Assert.True(stopped > 0);
        // The next run of the same actor has nothing left of it.
        prover.Tell(new StartVdf(2, new byte[] { 1 }, Difficulty, Profile));
        prover.Tell(new CancelVdf(2));
        Assert.Equal(new VdfCancelled(2), ExpectOutcome());
    }

    [Fact]
    [Trait("speed", "slow")]
    public void The_proof_of_a_run_that_was_cut_three_times_is_that_of_one_that_was_not()
    {
        for (var cut = 1; cut <= 3; cut++)
            RunUntilCheckpoint(cut);
        Boot();
        var prover = Prover(workers: 3);
        prover.Tell(new StartVdf(9, Challenge, Difficulty, Profile));
        var done = Assert.IsType<VdfDone>(ExpectOutcome());
        Assert.Equal(Expected.Value, done.Proof.ToArray());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_begins_where_its_checkpoint_is_and_not_before(bool isLater)
    {
        if (isLater)
            EndRun();
        RunUntilCheckpoint(1);
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, Challenge, Difficulty, Profile));
        var first = FirstSquaring(prover);
        Assert.Null(first.NotResumable);
        Assert.True(first.Progress.Position > 0);
        prover.Tell(new CancelVdf(1));
        Assert.Equal(new VdfCancelled(1), ExpectOutcome());
    }

    [Fact]
    public void Damaged_and_lost_stride_forms_cost_the_checkpoints_from_there_on()
    {
        RunUntilCheckpoint(1);
        foreach (var hash in _blobs.Hashes.ToArray())
            if (_blobs.Count % 2 == 0)
                _blobs.Damage(hash);
            else
                _blobs.Lose(hash);
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, Challenge, Difficulty, Profile));
        Assert.Equal(Expected.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
    }

    [Fact]
    public void Another_challenge_replaces_the_run_that_was_kept()
    {
        RunUntilCheckpoint(1);
        var left = _blobs.Hashes.ToArray();
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, new byte[] { 7, 7 }, Difficulty, Profile));
        Assert.IsType<VdfDone>(ExpectOutcome());
        Assert.DoesNotContain(_blobs.Hashes, left.Contains);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("speed", "slow")]
    public void A_run_without_room_in_memory_reads_its_forms_from_the_disk(int workers)
    {
        Boot();
        var prover = Prover(workers, formsBytesMax: 0);
        prover.Tell(new StartVdf(1, Challenge, Difficulty, Profile));
        Assert.Equal(Expected.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
        Assert.True(_blobs.Reads >= workers, $"{_blobs.Reads} reads");
    }

    [Fact]
    public void Forms_lost_on_the_disk_are_computed_again_and_stay_in_memory()
    {
        Boot();
        _blobs.IsForgetful = true;
        var prover = Prover(workers: 2, formsBytesMax: 0);
        prover.Tell(new StartVdf(1, Challenge, ShortDifficulty, Profile));
        Assert.Equal(ExpectedShort.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
    }

    [Fact]
    public void A_full_disk_leaves_the_run_in_memory()
    {
        _blobs.IsFull = true;
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, Challenge, ShortDifficulty, Profile));
        Assert.Equal(ExpectedShort.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
    }

    [Fact]
    [Trait("speed", "slow")]
    public void A_missing_journal_leaves_the_run_in_memory_and_is_told()
    {
        var prover = Prover();
        prover.Tell(new StartVdf(1, Challenge, Difficulty, Profile));
        string? told = null;
        while (told is null)
            told = Expect<VdfProgressed>().NotResumable;
        Assert.Contains("journal", told, StringComparison.Ordinal);
        Assert.Equal(Expected.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Runs_below_the_limit_are_not_kept()
    {
        Boot();
        var prover = ChildOf(VdfProverActor.Props(
            Arithmetics, new(Resume: new(_blobs, ShortDifficulty + 1, 1, 0))));
        prover.Tell(new StartVdf(1, Challenge, ShortDifficulty, Profile));
        Assert.IsType<VdfDone>(ExpectOutcome());
        Assert.Empty(_blobs.Hashes);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [Trait("speed", "slow")]
    public void Several_workers_give_the_same_proof(int workers)
    {
        var prover = ChildOf(VdfProverActor.Props(Arithmetics, new(Workers: workers)));
        for (ulong run = 1; run <= (ulong)Tier.Count(fast: 1, all: 3); run++)
        {
            prover.Tell(new StartVdf(run, Challenge, ShortDifficulty, Profile));
            Assert.Equal(ExpectedShort.Value, Assert.IsType<VdfDone>(ExpectOutcome()).Proof.ToArray());
        }
    }

    [Theory]
    [InlineData(63, 1)]
    [InlineData(65_537, 1)]
    [InlineData(64, 0)]
    [InlineData(64, 65)]
    public void Settings_out_of_range_throw(int slice, int workers)
        => Assert.Throws<ArgumentOutOfRangeException>(
            () => VdfProverActor.Props(Arithmetics, new(slice, workers)));

    /// <summary>Starts a process and ends it once a checkpoint of its own is stored.</summary>
    int RunUntilCheckpoint(int run)
    {
        Boot();
        var before = _blobs.Count;
        var prover = Prover();
        prover.Tell(new StartVdf((ulong)run, Challenge, Difficulty, Profile));
        while (_blobs.Count == before)
        {
            Tell(prover, new GetVdfProgress());
            Assert.True(Expect<VdfProgressed>().Progress.Position < Difficulty, "ended before a checkpoint");
        }
        return _blobs.Count;
    }

    /// <summary>Leaves a journal whose first events are deleted, as those of a run that is over are.</summary>
    void EndRun()
    {
        Boot();
        var prover = Prover();
        prover.Tell(new StartVdf(1, new byte[] { 7 }, 10_000, Profile));
        Assert.IsType<VdfDone>(ExpectOutcome());
        Assert.True(SpinWait.SpinUntil(() => _journal.Highest(Stream).AsTask().Result > 0 && IsEmpty(), Deadline));
    }

    bool IsEmpty() => !_journal.Replay(Stream, 1, long.MaxValue, 1).ToBlockingEnumerable().Any();

    VdfProgressed FirstSquaring(IActorRef prover)
    {
        while (true)
        {
            Tell(prover, new GetVdfProgress());
            if (Expect<VdfProgressed>() is { Stage: VdfStage.Square } progress)
                return progress;
        }
    }

    void Boot() => Reboot(new(_journal, null));

    IActorRef Prover(int workers = 1, long formsBytesMax = ProverOptions.FormsBytesDefault)
        => ChildOf(VdfProverActor.Props(Arithmetics, new(64, workers,
            new(_blobs, DifficultyMin: 1, CheckpointSquarings: 512, CheckpointSeconds: 0),
            FormsBytesMax: formsBytesMax)));

    static byte[] Straight(uint difficulty)
    {
        using var arithmetic = Arithmetics.Create();
        return new WesolowskiProver(Profile, arithmetic).Prove(Challenge, difficulty);
    }
}
