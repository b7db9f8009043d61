using System.Diagnostics;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>Builds this machine's status report.</summary>
sealed class MachineSelf
{
    static readonly Instant Started = new(Process.GetCurrentProcess().StartTime.ToUniversalTime().Ticks);

    readonly Lock _gate = new();
    readonly Machine _constant;
    readonly SortedSet<int> _shards = [];
    long _measured = Stopwatch.GetTimestamp();
    TimeSpan _used = Environment.CpuUsage.TotalTime;
    ushort _load;

    public MachineSelf(ClusterSettings settings)
    {
        var host = MachineAddress.HostOf(settings);
        _constant = new Machine
        {
            Name = NameOf(settings),
            Host = host,
            Port = (ushort)settings.Listen.Port,
            Roles = settings.Roles,
            Started = Started,
        };
    }

    /// <summary>The epoch of the node's lease; 0 on standby.</summary>
    public long Epoch { get; set; }

    /// <summary>A shard runs here as long as this lease is held.</summary>
    public void Runs(Lease lease)
    {
        lock (_gate)
            _shards.Add(lease.Shard.Number);
        lease.Lost.Register(() =>
        {
            lock (_gate)
                _shards.Remove(lease.Shard.Number);
        });
    }

    public Machine Now()
    {
        lock (_gate)
        {
            var passed = Stopwatch.GetElapsedTime(_measured);
            if (passed > TimeSpan.FromMilliseconds(500))
            {
                var used = Environment.CpuUsage.TotalTime;
                var share = (used - _used) / passed / Environment.ProcessorCount;
                _load = (ushort)Math.Clamp(share * 1000, 0, 1000);
                (_measured, _used) = (Stopwatch.GetTimestamp(), used);
            }
            return _constant with
            {
                Epoch = Epoch,
                Load = _load,
                MemoryBytes = Environment.WorkingSet,
                Shards = ShardSpread.Tell([.. _shards]),
            };
        }
    }

    /// <summary>The default name includes the port, because several machines may share a host.</summary>
    public static string NameOf(ClusterSettings settings)
    {
        if (settings.Name is { } given)
            return given;
        var port = $"-{settings.Listen.Port}";
        var name = Environment.MachineName;
        return name[..Math.Min(name.Length, Machine.NameMax / 2 - port.Length)] + port;
    }
}
