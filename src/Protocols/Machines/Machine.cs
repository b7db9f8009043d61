using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>What a machine does for its node.</summary>
[Flags]
enum MachineRoles : byte
{
    None = 0,

    /// <summary>May become the leader, which runs the node's peer connections, chain and shards.</summary>
    Network = 1,

    /// <summary>Does work for the leader.</summary>
    Worker = 2,
}

/// <summary>A machine of a node's cluster, as it reports itself to the others.</summary>
sealed record Machine : ICanonical<Machine>
{
    /// <summary>Bytes of a name.</summary>
    public const int NameMax = 64;

    /// <summary>Bytes of an <see cref="Address"/>.</summary>
    public const int AddressMax = HostMax + 8;

    const int HostMax = 255;
    const int ShardsMax = 64 << 10;

    /// <summary>Identifies the machine in its cluster.</summary>
    public required string Name { get; init; }

    /// <summary>Where the others dial it: a name or an address.</summary>
    public required string Host { get; init; }

    /// <summary>The port for cluster messages.</summary>
    public required ushort Port { get; init; }

    public MachineRoles Roles { get; init; }

    /// <summary>The epoch of the node's lease while this machine leads; 0 on standby.</summary>
    public long Epoch { get; init; }

    /// <summary>When its process began.</summary>
    public Instant Started { get; init; }

    /// <summary>The process's CPU use, in thousandths of all processors.</summary>
    public ushort Load { get; init; }

    public long MemoryBytes { get; init; }

    /// <summary>The shards that it runs, formatted by <see cref="ShardSpread.Tell"/>.</summary>
    public string Shards { get; init; } = "";

    /// <summary>The port for bulk transfers between machines.</summary>
    public int StreamPort => Port + 1;

    /// <summary>Its host:port in the cluster's member list.</summary>
    public string Address => AddressOf(Host, Port);

    /// <summary>Formats host:port, with an IPv6 address in brackets.</summary>
    public static string AddressOf(string host, int port)
        => host.Contains(':', StringComparison.Ordinal) && !host.StartsWith('[')
            ? $"[{host}]:{port}"
            : $"{host}:{port}";

    public void Write(CanonicalWriter writer)
    {
        writer.Text(Name);
        writer.Text(Host);
        writer.U16(Port);
        writer.U8((byte)Roles);
        writer.I64(Epoch);
        writer.I64(Started.Ticks);
        writer.U16(Load);
        writer.I64(MemoryBytes);
        writer.Text(Shards);
    }

    public static Machine Read(ref CanonicalReader reader) => new()
    {
        Name = reader.Text(NameMax),
        Host = reader.Text(HostMax),
        Port = reader.U16(),
        Roles = (MachineRoles)reader.U8(),
        Epoch = reader.I64(),
        Started = new Instant(reader.I64()),
        Load = reader.U16(),
        MemoryBytes = reader.I64(),
        Shards = reader.Text(ShardsMax),
    };
}
