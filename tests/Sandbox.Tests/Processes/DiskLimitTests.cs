namespace QuilActors.Sandbox.Tests;

/// <summary>All sizes are in GiB.</summary>
public sealed class DiskLimitTests
{
    [Theory]
    [InlineData("/", null, null, 49), InlineData("/app", null, null, 1), InlineData("/", 3L, null, 3)]
    [InlineData("/", null, 2L, 2), InlineData("/", 3L, 9L, 3)]
    public void Only_the_disk_limits_an_image_unless_the_node_or_the_app_sets_less(
        string mountPoint, long? ofNode, long? ofApp, long limit)
    {
        var spec = new ProcessSpec([], []) { MountPoint = mountPoint, Limits = new() { OwnDiskBytes = ofApp << 30 } };
        var planned = new SandboxSettings("") { DiskBytes = ofNode << 30 }.DiskBytesFor(spec);
        Assert.Equal(limit << 30, DiskLimits.Now(planned, 0, 0, (50L << 30, 100L << 30)));
    }

    [Theory]
    [InlineData(null, 5), InlineData(3L, 3)]
    public void A_host_follows_the_members_unless_it_has_its_own_limit(long? own, long limit) => Assert.Equal(
        limit, new SandboxSettings("") { DiskBytes = own, NetworkDiskBytes = () => 5 }.DiskBytesFor(new([], [])));

    [LinuxFact]
    public void The_longest_sparse_files_are_above_every_limit()
    {
        // Like XFS, a tmpfs allows this length.
        var folder = Directory.CreateDirectory($"/dev/shm/quil-sparse-{Guid.NewGuid():N}");
        try
        {
            foreach (var name in "ab")
            {
                using var file = File.Create($"{folder.FullName}/{name}");
                file.SetLength(long.MaxValue);
            }
            Assert.True(FileTree.Size(folder.FullName) > DiskLimits.Unlimited);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory, InlineData(4, 5, false), InlineData(5, 5, true), InlineData(0, 1, true)]
    public void A_full_disk_ends_only_a_large_sandbox_that_grows(long earlier, long now, bool stays) => Assert.Equal(
        stays, now << 30 <= DiskLimits.Now(DiskLimits.Unlimited, now << 30, earlier << 30, (1 << 29, 100L << 30)));
}
