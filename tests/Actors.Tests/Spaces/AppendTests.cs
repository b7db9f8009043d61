using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Spaces;
using QuilActors.Actors.Tests.Os;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Spaces;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Spaces;

public sealed class AppendTests : RelayTest
{
    [Fact]
    public void One_of_three_racing_entries_wins_and_only_it_can_be_repeated() => Run(async () =>
    {
        var entries = Enumerable.Range(0, 3).Select(node => Space.Data(Last, $"through {node}")).ToList();
        var codes = await Task.WhenAll(entries.Select((entry, node) => CodeAsync(Space.Append(entry), node)));
        Assert.Equal(["", RelayCodes.Conflict, RelayCodes.Conflict], codes.Order());

        Last = entries[Array.IndexOf(codes, "")];
        await AppendDataAsync(5);
        Assert.Equal(codes, await Task.WhenAll(entries.Select(entry => CodeAsync(Space.Append(entry)))));
        Assert.Equal("0 1 2 3 4 5 6", await PositionsAsync());
        Assert.Equal("4 5 6", await PositionsAsync(4));
    });

    [Theory]
    [InlineData(0, RelayCodes.Conflict)]
    [InlineData(2, RelayCodes.Unavailable)]
    public void An_overtaken_write_is_a_conflict_only_while_the_winner_can_be_read(long floor, string code)
        => Run(async () =>
        {
            var head = Vocabulary.ObjectAddress(Bucket, RelayKeys.Head(RelayKeys.DigestOf(Space.Id)));
            Net.GrantsAllClaims = true;
            Net[1].StallMs = write =>
            {
                Net[1].IsCut |= write.Ops.Any(op => op is SetValue && op.Key.Id.Data == head);
                return 0;
            };
            var overtaken = Net[1].AskAsync(Space.Append(Space.Data(Last, "slow")));
            await Net.PassAsync(1_000);
            await AppendAsync(Space.Data(Last, "fast"));
            await AppendAsync(Space.Data(Last, "next", floor));
            await Net.HealAsync();

            Assert.Equal(code, Assert.IsType<RelayRefused>(await overtaken).Code);
        });

    [Fact]
    public void A_former_write_key_changes_nothing_and_a_new_space_needs_permission() => Run(async () =>
    {
        var (old, other) = (Last, SampleSpace.Named(Bucket, "other"));
        await AppendAsync(Space.Epoch(old));
        var signature = Space.Sign(old, RelayAction.DeleteSpace, Last.Hash);

        Assert.Equal(RelayCodes.StaleKey, await CodeAsync(Space.Part(old, SampleSpace.BoxOf("part"))));
        Assert.Equal(RelayCodes.StaleKey, await CodeAsync(new DeleteSpace(Bucket, Space.Id, signature)));
        Assert.Equal(RelayCodes.Denied, await CodeAsync(other.Append(other.Epoch(null)) with { MayCreate = false }));
        Assert.Equal("", await CodeAsync(Space.Append(old) with { MayCreate = false }));
        Assert.Single(await StoredAsync());
    });

    [Fact]
    public void A_long_log_comes_in_pages() => Run(async () =>
    {
        await Net[0].AskAsync<BucketSet>(new SetRelay(Bucket, Settings with { SpaceBytes = 8 << 20 }));
        await Net.PassAsync(2_000);
        await AppendDataAsync(7, bytes: 250_000);
        Assert.Equal(("0 1 2 3 4 5", "6 7"), (await PositionsAsync(), await PositionsAsync(6)));
    });

    [Fact]
    public void A_message_reaches_a_waiting_reader_at_another_node_in_one_and_a_half_conditional_puts()
        => Run(async () =>
        {
            var (absent, md5) = (new ObjectCondition { NoneMatch = [ObjectCondition.Any] }, new byte[16]);
            await Net[0].AskAsync<BucketCreated>(new CreateBucket("plain"));
            var begin = new BeginUpload("plain", "key", "", FilesLimits.NoNotes) { Condition = absent };
            var began = Net.Now;
            await Net[0].AskAsync<SmallObjectPut>(new PutSmallObject(begin, new byte[1_200], md5, FilesLimits.NoNotes));
            var put = Net.Now - began;
            var waiting = Net[1].AskAsync<RelayPage>(Space.Read(1, waitSeconds: 20));
            await Net.PassAsync(5_000);

            began = Net.Now;
            var append = AppendAsync(Space.Data(Last, "hello"));
            Assert.Single((await waiting).Entries);

            Assert.InRange(Net.Now - began, TimeSpan.FromMilliseconds(VirtualFiles.HopMs), put * 1.5);
            await append;
        });

    [Fact]
    public void Waiting_reads_are_limited_and_end_with_their_time_or_their_client() => Run(async () =>
    {
        var (began, waiting) = (Net.Now, new List<(ReadSpace Read, Task<object> Answer)>());
        while (waiting.Count < RelayActor.WaitersPerSpaceMax)
        {
            var read = Space.Read(1, waitSeconds: 20);
            waiting.Add((read, Net[1].AskAsync(read)));
            await Net.PassAsync(5);
        }
        Assert.Equal(RelayCodes.Limited, await CodeAsync(Space.Read(1, waitSeconds: 20), node: 1));
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, SampleSpace.BoxOf("no entry")));
        await Net[1].AskAsync<RelayDone>(new StopWaiting(waiting[7].Read));
        await Net.PassAsync(1_000);
        Assert.Equal([7], waiting.Index().Where(static one => one.Item.Answer.IsCompleted).Select(one => one.Index));

        Assert.All(await Task.WhenAll(waiting.Select(static one => one.Answer)),
            static answer => Assert.Empty(Assert.IsType<RelayPage>(answer).Entries));
        Assert.InRange((Net.Now - began).TotalSeconds, 20, 25);
    });

    [Fact]
    public void A_full_space_still_takes_a_removal_and_a_snapshot_which_frees_it() => Run(async () =>
    {
        await AppendDataAsync(4, bytes: 250_000);
        var snapshot = SampleSpace.BoxOf("snapshot", 500_000);
        Assert.Equal(RelayCodes.Full, await CodeAsync(Space.Append(Space.Data(Last, "more", bytes: 100_000))));
        Assert.Equal("", await CodeAsync(Space.Part(Last, snapshot)));
        Assert.Equal("", await CodeAsync(Space.Part(Last, SampleSpace.BoxOf("further", 1_000_000))));
        Assert.Equal(RelayCodes.Full, await CodeAsync(Space.Part(Last, SampleSpace.BoxOf("more", 700_000))));
        var full = await Net[0].AskAsync<RelayRefused>(Space.Append(Space.Data(Last, "update", parts: [snapshot])));
        Assert.Equal(RelayCodes.Full, full.Code);
        Assert.Contains("1500000 of unfinished uploads", full.Message);

        await AppendAsync(Space.Epoch(Last, new string('x', 150_000)));
        await AppendAsync(Space.Data(Last, "snapshot", floor: Last.Position + 1, parts: [snapshot]));

        var page = await ReadAsync();
        Assert.Equal(page.Entries.Sum(static entry => entry.Length) + snapshot.Length + 1_000_000, page.BytesUsed);
        await AppendDataAsync(1, bytes: 100_000);
    });

    [Fact]
    public void A_full_bucket_warns_and_still_takes_removals_and_deletions() => Run(async () =>
    {
        await AppendDataAsync(3, bytes: 100_000);
        await Net.PassAsync(20_000);
        Assert.Null(Assert.Single(Net[1].Relays).Warning());
        await SetQuotaAsync(320_000);
        await Net.PassAsync(20_000);
        Assert.Contains("quil quota set bucket relay", Assert.Single(Net[1].Relays).Warning()!.Fix);

        Assert.Equal(RelayCodes.Full, await CodeAsync(Space.Append(Space.Data(Last, "more", bytes: 5_000))));
        await AppendAsync(Space.Epoch(Last));
        await SetQuotaAsync(1);
        Assert.Equal(RelayCodes.Full, await CodeAsync(Space.Append(Space.Epoch(Last))));
        Assert.Equal("", await CodeAsync(new RemoveSpace(Bucket, RelayKeys.DigestOf(Space.Id))));
        await SweepAsync();
        Assert.Single(await StoredAsync());
    });

    [Fact]
    public void No_other_request_changes_a_relays_bucket() => Run(async () =>
    {
        var key = Assert.Single(await StoredAsync()).Key;
        foreach (var request in (object[])
        [
            new BeginUpload(Bucket, key, "", FilesLimits.NoNotes), new DeleteObject(Bucket, key),
            new BeginUpload(Bucket, "new", "", FilesLimits.NoNotes, Multipart: true), new SetTags(Bucket, key, "a=b"),
            new SetBucket(Bucket, BucketSetting.Versioning, "Enabled"), new DeleteBucket(Bucket),
            new SetBucket(Bucket, BucketSetting.Lifecycle, "<LifecycleConfiguration/>"),
            new SetBucket(Bucket, BucketSetting.Encryption, ""), new SetBucket(Bucket, BucketSetting.Lock, ""),
        ])
            Assert.Equal(FilesError.Locked, (await Net[2].AskAsync<FilesFailed>(request)).Error);
    });

    [Fact]
    public void An_upload_that_began_before_the_bucket_became_a_relay_is_refused() => Run(async () =>
    {
        await Net[0].AskAsync<BucketCreated>(new CreateBucket("later"));
        var begun = await Net[1].AskAsync<UploadBegun>(new BeginUpload("later", "key", "", FilesLimits.NoNotes));
        await Net[0].AskAsync<BucketSet>(new SetRelay("later", Settings));

        var failed = await Net[1].AskAsync<FilesFailed>(new CompleteUpload(begun.UploadId, new byte[16], 0));
        Assert.Equal(FilesError.Locked, failed.Error);
    });

    [Fact]
    public void Neither_traces_nor_keys_show_an_id_or_the_name_of_a_welcome() => Run(async () =>
    {
        var welcome = Space.Welcome(Last, SpaceParts.HashOf([1]), SampleSpace.BoxOf("welcome"));
        await Net[0].AskAsync<RelayDone>(welcome);

        Assert.Equal("<redacted>", StateText.Of(welcome));
        Assert.All(await StoredAsync(), one => Assert.DoesNotMatch($"{Space.Id}|{welcome.Subject}", one.Key));
    });
}
