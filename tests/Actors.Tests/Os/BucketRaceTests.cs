using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Actors.Tests.Os;

public sealed class BucketRaceTests
{
    readonly VirtualFiles _net = new();

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(1, 0, false)]
    [InlineData(1, 350, false)]
    [InlineData(1, 2000, false)]
    [InlineData(1, 0, true)]
    [InlineData(1, 600, true)]
    public void Exactly_one_of_a_put_and_the_deletion_of_its_bucket_succeeds(int node, int stallMs, bool isConditional)
        => _net.Run(async () =>
        {
            _net[node].StallMs = _ => stallMs;
            for (var step = -6; step < 8; step++)
            {
                var bucket = $"race{step}";
                await _net[0].AskAsync<BucketCreated>(new CreateBucket(bucket));
                var answers = await Task.WhenAll(
                    AfterAsync(step * 7, () => _net[node].PutAsync(
                        bucket, "k", "text", isConditional ? new() { NoneMatch = [ObjectCondition.Any] } : null)),
                    AfterAsync(-step * 7, () => _net[0].AskAsync(new DeleteBucket(bucket))));
                var isStored = answers[0] is ObjectStored;
                Assert.Equal(isStored ? FilesError.BucketNotEmpty : FilesError.NoSuchBucket,
                    Assert.Single(answers.OfType<FilesFailed>()).Error);
                await _net[2].AskAsync(new CreateBucket(bucket));
                Assert.Equal(isStored ? "text" : "NoSuchKey", await _net[2].GetAsync(bucket, "k"));
                Assert.Equal(isStored, await _net[2].AskAsync(new DeleteBucket(bucket)) is FilesFailed);
            }
        });

    [Fact]
    public void A_deleter_that_crashes_at_any_step_neither_blocks_the_bucket_nor_takes_a_later_object()
        => _net.Run(async () =>
        {
            var outcomes = new HashSet<string>();
            foreach (var crashMs in (int[])[16, 31, 36, 300, 546, 551, 556, 566, 571, 581])
            {
                var bucket = $"race{crashMs}";
                await _net[1].AskAsync<BucketCreated>(new CreateBucket(bucket));
                _ = _net[0].AskAsync(new DeleteBucket(bucket));
                await _net.PassAsync(crashMs);
                _net[0].IsCut = true;
                _net[0].Restart();
                var outcome = await _net[1].PutAsync(bucket, "k", "text") is FilesFailed no ? $"{no.Error}" : "text";
                await _net.HealAsync();
                for (var node = 0; node < 3; node++)
                    Assert.Equal(outcome, await _net[node].GetAsync(bucket, "k"));
                outcomes.Add(outcome);
            }
            Assert.Equal(["NoSuchBucket", "text"], outcomes.Order());
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Creating_a_bucket_again_destroys_no_object_that_arrived_after_its_deletion(bool isVersioned)
        => _net.Run(async () =>
        {
            await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = isVersioned });
            _net[0].StallMs = _ => 30_000;
            Assert.IsType<FilesFailed>(await _net[0].PutAsync("docs", "k", "late"));
            await _net[1].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
            await _net.HealAsync();
            await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
            Assert.Equal("late", await _net[2].GetAsync("docs", "k"));
        });

    [Fact]
    public void A_plain_put_takes_two_round_trips() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net[0].PutAsync("docs", "k", "first");
        var start = _net.Now;
        Assert.IsType<ObjectStored>(await _net[0].PutAsync("docs", "k", "second"));
        Assert.Equal(TimeSpan.FromMilliseconds(4 * VirtualFiles.HopMs), _net.Now - start);
    });

    [Fact]
    public void Of_concurrent_creators_one_succeeds_and_its_settings_hold() => _net.Run(async () =>
    {
        var answers = await Task.WhenAll(Enumerable.Range(0, 6).Select(
            i => _net[i % 3].AskAsync(new CreateBucket("docs") { HasLock = i == 5 })));
        Assert.Single(answers.OfType<BucketCreated>());
        Assert.All(answers.OfType<FilesFailed>(), no => Assert.Equal(FilesError.BucketAlreadyOwned, no.Error));
        var bucket = await _net[0].AskAsync<BucketInfo>(new HeadBucket("docs"));
        Assert.Equal(answers[5] is BucketCreated, bucket.Rules.Lock is not null);
    });

    [Fact]
    public void A_setting_that_timed_out_does_not_reach_the_next_bucket_of_that_name() => _net.Run(async () =>
    {
        await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
        for (var step = 0; step < 16; step++)
        {
            var set = _net[0].AskAsync(new SetBucket("docs", BucketSetting.Tags, "a=b"));
            await _net.PassAsync(step * VirtualFiles.HopMs + 1);
            _net[0].IsCut = true;
            await _net[1].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
            await _net[1].AskAsync<BucketCreated>(new CreateBucket("docs"));
            await set;
            await _net.HealAsync();
            Assert.Null((await _net[0].AskAsync<BucketInfo>(new HeadBucket("docs"))).Tags);
        }
    });

    [Fact]
    public void Object_lock_and_a_suspension_of_versioning_do_not_both_succeed() => _net.Run(async () =>
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net[0].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Versioning, "Enabled"));
        var answers = await Task.WhenAll(
            _net[1].AskAsync(new SetBucket("docs", BucketSetting.Versioning, "Suspended")),
            _net[2].AskAsync(new SetBucket("docs", BucketSetting.Lock, Protocols.Files.Objects.ObjectLock.Enabled)));
        Assert.Single(answers.OfType<BucketSet>());
    });

    async Task<object> AfterAsync(int milliseconds, Func<Task<object>> request)
    {
        await _net.PassAsync(Math.Max(0, milliseconds));
        return await request();
    }
}
