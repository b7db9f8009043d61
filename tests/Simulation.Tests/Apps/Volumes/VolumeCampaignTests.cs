using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Apps;

[Trait("speed", "slow")]
public sealed class VolumeCampaignTests
{
    /// <summary>QUIL_VOLUME_SEEDS=FIRST-LAST chooses others.</summary>
    public static TheoryData<int> Seeds()
    {
        var range = Environment.GetEnvironmentVariable("QUIL_VOLUME_SEEDS")?.Split('-').Select(int.Parse).ToArray()
            ?? [0, Tier.Count(fast: 2, all: 2, soak: 101)];
        return [.. Enumerable.Range(range[0], range[^1] - range[0] + 1)];
    }

    [LinuxTheory]
    [MemberData(nameof(Seeds))]
    [Trait("wrong-bit", "Volume's new large files")]
    public void Shared_objects_outlive_their_users_and_no_longer(int seed)
    {
        using var site = new VolumeSite((ulong)seed + 1, hasBulk: seed % 4 != 1);

        var failure = Record.Exception(new VolumeCampaign(site, seed).Run);

        Assert.True(failure is null, $"{site.Timeline}\n{failure}");
    }

    [LinuxTheory]
    [InlineData(17)]
    public void A_standby_that_is_killed_before_its_first_checkpoint_with_extents_keeps_its_content(int seed)
        => Shared_objects_outlive_their_users_and_no_longer(seed);

    [LinuxTheory]
    [InlineData(74)]
    public void A_restored_standby_stores_the_lost_content_that_it_finds_among_its_replaced_files(int seed)
        => Shared_objects_outlive_their_users_and_no_longer(seed);

    sealed class LinuxTheoryAttribute : TheoryAttribute
    {
        public LinuxTheoryAttribute() => Skip = OperatingSystem.IsLinux() ? null : "volumes need Linux";
    }
}
