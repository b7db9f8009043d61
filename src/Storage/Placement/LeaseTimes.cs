namespace QuilActors.Storage.Placement;

/// <summary>The timing of leases shared by several machines. A killed holder is replaced at once, because its database
/// session ends. These times cover a frozen or disconnected holder and must tolerate a busy database.</summary>
static class LeaseTimes
{
    /// <summary>The lease duration from the last renewal, by the database's clock.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(9);

    /// <summary>The renewal interval.</summary>
    public static readonly TimeSpan RenewEvery = TimeSpan.FromMilliseconds(1_500);

    /// <summary>A holder drops its leases this long after its last successful renewal began, by its monotonic clock.
    /// That is before anyone else may take them.</summary>
    public static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(8);

    /// <summary>The polling interval for a shard that another machine holds.</summary>
    public static readonly TimeSpan RetryEvery = TimeSpan.FromMilliseconds(250);
}
