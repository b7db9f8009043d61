using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Simulation.Tests.Backups;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a backup in a bucket.</summary>
sealed class BackupPart(Cluster cluster, int keep) : Part("scheduled backups", cluster)
{
    readonly Dictionary<string, string> _ids = [];

    public override bool Expires => true;

    public override Task SetUpAsync(SimNode node)
        => AskAsync<BackupStatusView>(node, new ScheduleBackups(ScheduledBackupTests.Daily with { Keep = keep }));

    public override async Task WriteAsync(SimNode node, string record)
        => _ids[record] = (await AskAsync<BackupStatusView>(node, new MakeBackup())).Last!.Id;

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var stored = (await AskAsync<ItemList<StoredBackupView>>(node, new ListBackups())).Items;
        return wanted.Where(record => stored.Any(one => one.Id == _ids[record] && one.Contents is not null));
    }

    async Task<T> AskAsync<T>(SimNode node, BackupRequest request)
        => Expect<T>(await Cluster.AskAsync(node, static actors => actors.Storage, request));
}
