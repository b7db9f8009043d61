using QuilActors.Actors.Files;
using QuilActors.Actors.Spaces;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Spaces;

public sealed class SweepTests : RelayTest
{
    static readonly byte[] Part = SampleSpace.BoxOf("part"), Box = SampleSpace.BoxOf("welcome");
    static readonly Bytes32 Name = SpaceParts.HashOf([1]);

    ReadPart PartRead => new(Bucket, Space.Id, SpaceParts.HashOf(Part));

    [Fact]
    public void Trimming_deletes_data_and_its_parts_by_itself_and_keeps_epoch_entries() => Run(async () =>
    {
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        var trimmed = await AppendAsync(Space.Data(Last, "first", parts: [Part]));
        await AppendDataAsync(4);
        await AppendAsync(Space.Epoch(Last));
        await AppendDataAsync(4);
        await AppendAsync(Space.Data(Last, "trim", floor: 10));
        Assert.Equal("0 6 10 11", await PositionsAsync());

        await Net.PassAsync(70_000);

        var page = await ReadAsync();
        Assert.Equal("0 6 10 11", await PositionsAsync());
        Assert.Equal(page.Entries.Sum(static entry => entry.Length), page.BytesUsed);
        Assert.InRange((await StoredAsync()).Sum(static one => (long)one.Size), page.BytesUsed, page.BytesUsed + 500);
        Assert.Equal(RelayCodes.NoPart, await CodeAsync(PartRead));
        Assert.Equal(RelayCodes.Conflict, await CodeAsync(Space.Append(trimmed)));
    });

    [Fact]
    public void A_writer_that_stalls_until_its_position_is_trimmed_does_not_refill_it() => Run(async () =>
    {
        await AppendDataAsync(2);
        StallFiles(node: 1, "log/", 10_000);
        var late = CodeAsync(Space.Append(Space.Data(Last, "late")), node: 1);
        await Net.PassAsync(200);
        for (var count = 0; count < 4; count++)
            await AppendAsync(Space.Data(Last, "data", floor: Last.Position + 1, bytes: 9_000));
        await SweepAsync();

        Assert.Equal(RelayCodes.Conflict, await late);
        Assert.Equal("0 6", await PositionsAsync());
        Assert.Contains(await StoredAsync("log/"), static one => RelayFormat.HasDataBelow(one.Metadata, 6));
        await SweepAsync();
        Assert.DoesNotContain(await StoredAsync("log/"), static one => RelayFormat.HasDataBelow(one.Metadata, 6));
    });

    [Fact]
    public void A_part_is_kept_for_an_hour_unless_an_entry_names_it() => Run(async () =>
    {
        var named = SampleSpace.BoxOf("named");
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, named));
        LetPass(TimeSpan.FromMinutes(59));
        await SweepAsync();
        Assert.Equal(Part, await Net[1].AskAsync<byte[]>(PartRead));
        await AppendAsync(Space.Data(Last, "update", parts: [named]));
        await AppendDataAsync(3);

        await Net.PassAsync(65 * 60_000);

        Assert.Contains($"{SpaceParts.HashOf(named)}", Assert.Single(await StoredAsync("parts/")).Key);
        Assert.Equal(RelayCodes.MissingPart, await CodeAsync(Space.Append(Space.Data(Last, "late", parts: [Part]))));
    });

    /// <summary>The sweep finds the part between its upload and the write of the head.</summary>
    [Fact]
    public void An_upload_whose_part_is_swept_stores_it_again() => Run(async () =>
    {
        StallFiles(node: 1, "parts/", 3_000);
        var upload = CodeAsync(Space.Part(Last, Part), node: 1);
        await Net.PassAsync(1_000);
        await AppendAsync(Space.Data(Last, "trim", floor: 1));
        await AppendAsync(Space.Data(Last, "trim", floor: 2));
        await SweepAsync();

        Assert.Equal("", await upload);
        Assert.Equal(2, (await StoredAsync("parts/")).Count);
        await AppendAsync(Space.Data(Last, "update", parts: [Part]));
        await SweepAsync();
        Assert.Equal(Part, await Net[2].AskAsync<byte[]>(PartRead));
    });

    [Fact]
    public void A_deletion_that_arrives_late_spares_the_same_part_uploaded_again() => Run(async () =>
    {
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        var expired = Vocabulary.ObjectAddress(Bucket, Assert.Single(await StoredAsync("parts/")).Key);
        LetPass(TimeSpan.FromHours(2));
        Net[2].StallMs = write => write.Ops.Any(op => op.Key.Id.Data == expired) ? 5_000 : 0;
        var sweep = SweepAsync(node: 2);
        await Net.PassAsync(1_000);

        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        await AppendAsync(Space.Data(Last, "update", parts: [Part]));
        Assert.False(sweep.IsCompleted);
        await sweep;

        Assert.Single(await StoredAsync("parts/"));
        Assert.Equal(Part, await Net[1].AskAsync<byte[]>(PartRead));
    });

    [Fact]
    public void Another_node_finishes_the_deletion_of_a_space_after_a_crash_and_its_id_stays_taken() => Run(async () =>
    {
        var first = Last;
        await AppendDataAsync(3);
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        await Net[0].AskAsync<RelayDone>(Space.Welcome(Last, Name, Box, isPermanent: true));
        var waiting = CodeAsync(Space.Read(4, waitSeconds: 20), node: 1);
        var signature = Space.Sign(Last, RelayAction.DeleteSpace, Last.Hash);
        await Net[0].AskAsync<RelayDone>(new DeleteSpace(Bucket, Space.Id, signature));
        Net[0].Restart();
        Net[0].IsCut = true;
        Assert.Equal(RelayCodes.Deleted, await waiting);
        Assert.Equal(RelayCodes.Deleted, await CodeAsync(PartRead, node: 1));

        await Net.PassAsync(4 * 60_000);

        Assert.Equal(["heads", "names"], (await StoredAsync()).Select(static one => one.Key.Split('/')[0]));
        Assert.Equal(RelayCodes.Deleted, await CodeAsync(Space.Append(first), node: 1));
    });

    /// <summary>A recovery point has the earlier version of an object whose newest one is not on holders.</summary>
    [Fact]
    public void Devices_heal_a_space_whose_restored_head_is_older_than_its_other_objects() => Run(async () =>
    {
        await AppendDataAsync(8);
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        var welcome = Space.Welcome(Last, Name, Box);
        await Net[0].AskAsync<RelayDone>(welcome);
        var restore = await CopyHeadAsync();
        SpaceEntry[] later = [await AppendAsync(Space.Data(Last, "a", 3)), await AppendAsync(Space.Data(Last, "b", 7))];
        LetPass(TimeSpan.FromDays(8));
        await SweepAsync();
        await Net[0].AskAsync<SmallObjectPut>(restore);
        Assert.Equal(RelayCodes.Unavailable, await CodeAsync(Space.Read()));

        Assert.Equal(9, (await ReadAsync(from: 11)).End);
        foreach (var entry in later)
            await AppendAsync(entry);
        await Net[0].AskAsync<RelayDone>(Space.Part(Last, Part));
        await Net[0].AskAsync<RelayDone>(welcome);

        var page = await ReadAsync();
        Assert.Equal("0 7 8 9 10", await PositionsAsync());
        Assert.Equal(page.Entries.Sum(static entry => entry.Length) + Part.Length + Box.Length, page.BytesUsed);
        Assert.Equal(Part, await Net[1].AskAsync<byte[]>(PartRead));
        Assert.Equal(Box, await Net[1].AskAsync<byte[]>(Claim(1)));
    });

    [Fact]
    public void Segments_that_are_newer_than_a_restored_head_do_not_mix_with_another_history() => Run(async () =>
    {
        var (restore, log) = (await CopyHeadAsync(), new List<SpaceEntry> { Last });
        await AppendDataAsync(9);
        await Net[0].AskAsync<SmallObjectPut>(restore);

        while (log.Count < 12)
        {
            log.Add(await AppendAsync(Space.Data(log[^1], "other", bytes: 6_000)));
            Assert.Equal(log.Select(static entry => entry.Bytes), (await ReadAsync()).Entries);
        }
    });

    [Fact]
    public void A_welcome_goes_to_one_claim_and_expires_after_seven_days() => Run(async () =>
    {
        await Net[0].AskAsync<RelayDone>(Space.Welcome(Last, Name, Box));
        var rival = SampleSpace.Named(Bucket, "rival");
        await Net[0].AskAsync<RelayDone>(rival.Append(rival.Epoch(null)));
        Assert.Equal(RelayCodes.Denied, await CodeAsync(rival.Welcome(rival.Epoch(null), Name, Part, true)));
        var codes = await Task.WhenAll(Enumerable.Range(0, 3).Select(node => CodeAsync(Claim(node), node)));
        Assert.Equal(["", RelayCodes.Claimed, RelayCodes.Claimed], codes.Order());

        var (winner, other) = (Array.IndexOf(codes, ""), SampleSpace.BoxOf("sealed again"));
        await Net[0].AskAsync<RelayDone>(Space.Welcome(Last, Name, Box));
        await Net[0].AskAsync<RelayDone>(Space.Welcome(Last, Name, other));
        Assert.Equal(RelayCodes.Claimed, await CodeAsync(Claim(3)));
        LetPass(TimeSpan.FromDays(6.9));
        await SweepAsync();
        Assert.Equal(other, await Net[1].AskAsync<byte[]>(Claim(winner)));
        Assert.Single(await StoredAsync(RelayKeys.Welcomes));

        LetPass(TimeSpan.FromDays(0.2));
        Assert.Equal(RelayCodes.NoWelcome, await CodeAsync(Claim(winner)));
        await SweepAsync();
        Assert.Empty(await StoredAsync(RelayKeys.Welcomes));
    });

    [Fact]
    public void A_permanent_welcome_stays_until_its_space_deletes_it_and_its_name_for_good() => Run(async () =>
    {
        var other = SampleSpace.Named(Bucket, "other");
        var first = other.Epoch(null);
        await Net[0].AskAsync<RelayDone>(other.Append(first));
        await Net[0].AskAsync<RelayDone>(Space.Welcome(Last, Name, Box, isPermanent: true));
        Assert.Equal(RelayCodes.Denied, await CodeAsync(other.Welcome(first, Name, Part)));
        Assert.Equal("", await CodeAsync(Deletion(other, first)));
        LetPass(TimeSpan.FromDays(400));
        await SweepAsync();

        Assert.Equal(Box, await Net[1].AskAsync<byte[]>(Claim(1)));
        Assert.Equal(Box, await Net[2].AskAsync<byte[]>(Claim(2)));
        Assert.Equal("", await CodeAsync(Deletion(Space, Last)));
        Assert.Empty(await StoredAsync(RelayKeys.Welcomes));
        Assert.Equal(RelayCodes.NoWelcome, await CodeAsync(Claim(1)));
        Assert.Equal("", await CodeAsync(Space.Welcome(Last, Name, Box, isPermanent: true)));
        Assert.Equal("", await CodeAsync(new RemoveSpace(Bucket, RelayKeys.DigestOf(Space.Id))));
        await SweepAsync();
        Assert.Equal(RelayCodes.Denied, await CodeAsync(other.Welcome(first, Name, Part)));

        static DeleteWelcome Deletion(SampleSpace space, SpaceEntry last)
            => new(Bucket, space.Id, Name, space.Sign(last, RelayAction.DeleteWelcome, Name));
    });

    static ClaimWelcome Claim(int guest) => new(Bucket, Name, [(byte)guest, .. new byte[SpaceLimits.ClaimBytes - 1]]);

    /// <returns>The request that brings the present head back.</returns>
    async Task<PutSmallObject> CopyHeadAsync()
    {
        var info = Assert.Single(await StoredAsync(RelayKeys.Heads));
        var head = (await Net[0].AskAsync<BlockRead>(new ReadBlock(info, 0))).Plaintext.ToArray();
        var begin = new BeginUpload(Bucket, info.Key, "", info.Metadata) { Cause = Cause.Relay };
        return new(begin, head, new byte[16], FilesLimits.NoNotes);
    }

    /// <summary>Delays the writes with which a node adds objects under a prefix.</summary>
    void StallFiles(int node, string prefix, int milliseconds) => Net[node].StallMs = write => write.Ops.Any(op
        => op is AddAtom { Content: { TypeIri: Vocabulary.File } file }
            && FileBody.TryRead(file.Body.Span, out var body)
            && body.Name.StartsWith(prefix, StringComparison.Ordinal)) ? milliseconds : 0;
}
