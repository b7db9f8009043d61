namespace QuilActors.Protocols.Services.Apps;

/// <summary>What only a member itself knows about its room for process apps.</summary>
/// <param name="Disk">Null if it is unknown, or if holders store the blocks.</param>
/// <param name="SnapshotBytes">The estimated size of the snapshots that it is uploading to all members.</param>
/// <param name="Apps">The live versions that it has checked.</param>
/// <param name="Warnings">About the instances, databases and volumes that run on it.</param>
sealed record MemberReport(
    MemberDisk? Disk, long SnapshotBytes, IReadOnlyList<VersionSupport> Apps, IReadOnlyList<string> Warnings)
{
    /// <summary>Null unless its disk has lately returned some.</summary>
    public WrongBytes? WrongBytes { get; init; }

    /// <returns>Null if the member has not checked this version yet.</returns>
    public VersionSupport? SupportOf(DeployedApp app) => Apps.FirstOrDefault(one => one.IsOf(app));
}

/// <summary>How often a server's disk has returned wrong bytes, and where it did so last.</summary>
sealed record WrongBytes(long Count, string Last);

/// <param name="Problem">Why the member could not run the version, with the remedy; null if it could.</param>
sealed record VersionSupport(long Serial, int Version, string? Problem)
{
    public bool IsOf(DeployedApp app) => (Serial, Version) == (app.Serial, app.Version);
}

/// <summary>An active member that is connected.</summary>
/// <param name="Report">Null if it has not answered.</param>
sealed record ReportingMember(string Name, bool IsSelf, MemberReport? Report);
