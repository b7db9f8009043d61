using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Tests.Os;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Node 1 writes a short branch of its log with node 0, loses its disk unnoticed, and writes a longer branch
/// with node 2.</summary>
public sealed class ForkRepairTests
{
    const string Repaired = "repaired the forked log";

    readonly VirtualFiles _net = new();

    [Fact]
    public void A_member_on_a_longer_branch_is_a_holder_only_once_it_has_the_writes_of_the_shorter_one()
        => _net.Run(async () =>
        {
            var check = new CheckReplication(new object());
            await WriteShortBranchAsync();
            Assert.Equal(0, await CountHoldersAsync());
            await _net.PassAsync(1000);
            await WriteLongBranchAsync();
            _net[0].IsCut = false;
            for (var polls = 0; await CountHoldersAsync() < 3; polls++)
            {
                Assert.InRange(polls, 0, 1000);
                await _net.PassAsync(VirtualFiles.HopMs);
            }
            _net[0].IsCut = true;
            Assert.Equal("short", await _net[2].GetAsync("docs", "short"));

            async Task<int> CountHoldersAsync()
                => (await _net[0].Shards.Ask<ReplicationProgress>(check, Deadlines.Shards)).Holders.Count;
        });

    [Fact]
    public void A_lagging_replica_copies_from_a_peer_that_repaired_a_fork_and_reports_no_fork_of_its_own()
        => _net.Run(async () =>
        {
            await WriteShortBranchAsync();
            await WriteLongBranchAsync();
            await _net.HealAsync();
            Assert.Equal("long", await _net[0].GetAsync("docs", "long0"));
            Assert.Contains(_net[0].Warnings, line => line.Contains(Repaired, StringComparison.Ordinal));

            // Node 0 has the longer branch only as a snapshot, and the chain has no entry.
            _net[1].IsCut = true;
            _net[2].Wipe();
            Assert.Equal("short", await _net[2].GetAsync("docs", "short"));
            var page = await _net[2].AskAsync<ObjectPage>(new ListObjects("docs", "long", "", "", 100));
            Assert.Equal(24, page.Items.Count);
            Assert.DoesNotContain(_net[2].Warnings, line => line.Contains(Repaired, StringComparison.Ordinal));
        });

    async Task WriteShortBranchAsync()
    {
        await _net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await _net.PassAsync(1000);
        _net[2].IsCut = true;
        Assert.IsType<ObjectStored>(await _net[1].PutAsync("docs", "short", "short"));
    }

    async Task WriteLongBranchAsync()
    {
        _net[0].IsCut = true;
        _net[1].Wipe();
        await _net.PassAsync(1000);
        _net[2].IsCut = false;
        for (var i = 0; i < 24; i++)
            Assert.IsType<ObjectStored>(await _net[1].PutAsync("docs", $"long{i}", "long"));
    }
}
