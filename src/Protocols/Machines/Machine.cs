using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>What a machine does for its node.</summary>
[Flags]
public enum MachineRoles : byte
{
    None = 0,

    /// <summary>May be the machine that leads: it has the node's sockets to peers, its chain and its shards.</summary>
    Network = 1,

    /// <summary>Computes for the one that leads.</summary>
    Worker = 2,
}

/// <summary>One of the machines that are a node together, as it tells the others of itself.</summary>
public sealed record Machine : ICanonical<Machine>
{
    /// <summary>Bytes of a name.</summary>
    public const int NameMax = 64;

    /// <summary>Bytes of an <see cref="Address"/>.</summary>
    public const int AddressMax = HostMax + 8;

    const int HostMax = 255;
    const int ShardsMax = 64 << 10;

    /// <summary>Tells it from the others.</summary>
    public required string Name { get; init; }

    /// <summary>Where the others dial it: a name or an address.</summary>
    public required string Host { get; init; }

    /// <summary>Of the messages between machines.</summary>
    public required ushort Port { get; init; }

    public MachineRoles Roles { get; init; }

    /// <summary>Of the node's lease while the machine leads; 0 while it stands by.</summary>
    public long Epoch { get; init; }

    /// <summary>When its process began.</summary>
    public Instant Started { get; init; }

    /// <summary>Thousandths of its processors that its process keeps busy.</summary>
    public ushort Load { get; init; }

    public long MemoryBytes { get; init; }

    /// <summary>The shards that it runs, as <see cref="ShardSpread.Tell"/> says them.</summary>
    public string Shards { get; init; } = "";

    /// <summary>Of streams between machines: the port after <see cref="Port"/>.</summary>
    public int StreamPort => Port + 1;

    /// <summary>How the members' list names it.</summary>
    public string Address => AddressOf(Host, Port);

    /// <summary>IPv6 stands in brackets.</summary>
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
