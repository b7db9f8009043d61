using Microsoft.Win32.SafeHandles;
using QuilActors.Host.Backup;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Host.Tests.Backup;

/// <summary>What <c>create</c> and <c>verify</c> notice beyond checksums.</summary>
public sealed class BackupChecksTests : BackupFixture
{
    [Fact]
    public async Task The_journal_of_another_node_is_refused_and_fails_verification()
    {
        await FillSealedAsync("n1");
        var wrong = Sources($"quil.node.data={At("home/n1/data")}").FindAll(source => source.Node == "n2");
        var refused = await Assert.ThrowsAsync<SetupException>(
            () => new BackupCreation(wrong, _ => { }).RunAsync(At("backup"), default));
        Assert.Contains("another node", refused.Message);
        Assert.Equal([At("home")], Directory.GetFileSystemEntries(Root));

        var manifest = await CreateAsync();
        Assert.Empty(manifest.Losses);
        Assert.Empty(await new BackupReader(At("backup")).VerifyAsync(manifest.Files, default));
        Directory.Move(At("backup/home/n1/data"), At("backup/home/n2/data"));
        manifest = manifest with
        {
            DataFolders = ["n2"],
            Files = [.. manifest.Files.Select(file => file with { Path = file.Path.Replace("n1/data", "n2/data") })],
        };
        manifest.Write(At("backup"));
        Assert.Contains("another node",
            Assert.Single(await new BackupReader(At("backup")).VerifyAsync(manifest.Files, default)));
    }

    [Fact]
    public async Task Missing_key_slots_are_a_loss_whether_or_not_the_manifest_says_so()
    {
        await FillSealedAsync("n1");
        await FillSealedAsync("n2");
        await CloseAsync();
        File.Delete(At("home/n2/data/keyslots.db"));
        var manifest = await CreateAsync();
        Assert.Contains("key slots of n2", Assert.Single(manifest.Losses));
        Assert.Equal(manifest.Losses, await new BackupReader(At("backup")).FindLossesAsync());
        (manifest with { Losses = [] }).Write(At("backup"));
        Assert.Equal(manifest.Losses, await new BackupReader(At("backup")).FindLossesAsync());
    }

    [Fact]
    public async Task An_unreadable_sector_costs_only_the_block_whose_header_it_holds()
    {
        var stores = await FillAsync("n1");
        foreach (var block in Enumerable.Range(3, 3).Select(i => Bytes(i, 1_000)))
            await stores.Blobs.PutAsync(Hash(block), block);
        var manifest = await new BackupCreation(Sources(), _ => { }) { ReadPack = FailInFirstSector }
            .RunAsync(At("backup"), default);
        Assert.Equal(4, manifest.Blocks);
        Assert.Contains("00000001.pack", Assert.Single(manifest.Losses));

        var backup = new BackupReader(At("backup")) { ReadPack = FailInFirstSector };
        var restore = new BackupRestore(backup, At("other"), _ => { }) { Skips = BlockSkipping.Damaged };
        await AssertUnreadableAsync(() => restore.RunAsync(default));
        restore = new BackupRestore(backup, At("other"), _ => { }) { Skips = BlockSkipping.Unreadable };
        Assert.Equal(3, await restore.RunAsync(default));

        static int FailInFirstSector(SafeFileHandle file, Span<byte> buffer, long offset)
            => offset < 512 ? throw new IOException("Input/output error") : RandomAccess.Read(file, buffer, offset);
    }

    [Fact]
    public async Task A_backup_that_cannot_be_read_is_not_called_damaged()
    {
        await FillAsync("n1");
        var (manifest, backup) = (await CreateAsync(), new BackupReader(At("backup")));
        using (File.OpenHandle(At("backup/blocks/00000001.pack"), share: FileShare.None))
        {
            await AssertUnreadableAsync(() => backup.VerifyAsync(manifest.Files, default));
            await AssertUnreadableAsync(() => RestoreAsync("other"));
            var next = await new BackupCreation(Sources(), _ => { }) { Earlier = backup }.RunAsync(At("next"), default);
            Assert.DoesNotContain("damaged", Assert.Single(next.Notes, note => note.Contains("not reused")));
        }
        Directory.Move(At("backup"), At("unmounted"));
        await AssertUnreadableAsync(() => backup.VerifyAsync(manifest.Files, default));
        File.CreateSymbolicLink(At("backup"), At("backup"));
        await AssertUnreadableAsync(() => RestoreAsync("other"));
    }

    [Fact]
    public async Task The_journals_are_taken_again_if_a_history_is_pruned_meanwhile()
    {
        var (stores, asked) = (await FillAsync("n1"), 0);
        await new BackupCreation(Sources()[..1], _ => { }) { ListPrunes = PruneAsync }.RunAsync(At("backup"), default);
        await RestoreAsync("other");
        Assert.Equal(2, await (await OpenAsync("other/n1")).Journal.Highest("stream"));

        async Task<IReadOnlyList<PrunedHistoryView>?> PruneAsync(BackupSource _)
        {
            if (++asked == 2)
                await stores.WriteAsync(2);
            return [new("shop", asked < 2 ? 5 : 9)];
        }
    }

    static async Task AssertUnreadableAsync(Func<Task> read)
        => Assert.Equal(SetupFault.Unreadable, (await Assert.ThrowsAsync<SetupException>(read)).Fault);

    async Task FillSealedAsync(string node)
    {
        var stores = await FillAsync(node);
        await Keystore.OpenAsync(stores.Setup.KeySlots, NodeKeys.Read(node, At($"home/{node}/node.key")).Seed, null);
        await stores.Journal.Write([new(RequiredKeys.IdentityStream, [new(1, 1, [1], 1001, "m", "w")], null, 0)]);
    }
}
