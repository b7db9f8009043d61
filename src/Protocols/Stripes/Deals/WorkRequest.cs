using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Bytes that a worker needs for a task.</summary>
/// <param name="Name">Tasks of one account that give the same name share the bytes.</param>
readonly record struct WorkBlob(Bytes32 Name, int Length)
{
    public static WorkBlob Read(ref CanonicalReader reader, int bytesMax)
    {
        var blob = new WorkBlob(reader.B32(), (int)reader.U32());
        if (blob.Length < 0 || blob.Length > bytesMax)
            reader.Fail();
        return blob;
    }
}

/// <summary>A request to a holder that sells cores.</summary>
/// <param name="Ticket">Random; it names one attempt at a task.</param>
abstract record WorkRequest(Bytes32 Ticket) : HolderRequest
{
    /// <summary>Blobs and results are sent in chunks of this size, of which only the last is shorter.</summary>
    public const int ChunkBytes = 256 << 10;

    public static ReadOnlyMemory<byte> ChunkOf(ReadOnlyMemory<byte> bytes, int offset)
        => bytes.Slice(offset, Math.Min(ChunkBytes, bytes.Length - offset));

    /// <summary>Asks for a core, or waits a while for the task's end. Answer: <see cref="WorkStatus"/>.</summary>
    /// <param name="Task">The task without its shared files. Its name is the ticket.</param>
    /// <param name="Shared">Empty if there are no such files.</param>
    /// <param name="Fuel">The task's limit.</param>
    internal sealed record Run(
        WorkBlob Task, WorkBlob Module, WorkBlob Shared, Bytes32 Engine, ulong FuelPrice, long Fuel, TimeSpan Time)
        : WorkRequest(Task.Name)
    {
        public WorkBlob[] Blobs => [Task, Module, Shared];

        public ulong CostMax => WorkCost.Highest(Fuel, FuelPrice);

        public static Run Read(ref CanonicalReader reader)
        {
            var run = new Run(WorkBlob.Read(ref reader, TaskLimits.EncodedBytesMax),
                WorkBlob.Read(ref reader, TaskLimits.ModuleBytesMax),
                WorkBlob.Read(ref reader, TaskLimits.EncodedBytesMax),
                reader.B32(), reader.U64(), reader.I64(), TimeSpan.FromSeconds(reader.U16()));
            if (run.Task.Length + run.Shared.Length > TaskLimits.EncodedBytesMax
                || run.Fuel < 1 || run.Fuel > AppLimits.Highest.Fuel || run.Time > AppLimits.Highest.Time)
                reader.Fail();
            return run;
        }

        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Run);
            foreach (var (name, length) in Blobs)
            {
                writer.B32(name);
                writer.U32((uint)length);
            }
            writer.B32(Engine);
            writer.U64(FuelPrice);
            writer.I64(Fuel);
            writer.U16((ushort)Time.TotalSeconds);
        }
    }

    /// <summary>Sends the chunk that the worker has asked for. Answer: <see cref="WorkStatus"/>.</summary>
    internal sealed record Stage(Bytes32 Ticket, byte Blob, int Offset, ReadOnlyMemory<byte> Chunk)
        : WorkRequest(Ticket)
    {
        public override ReadOnlyMemory<byte> Body => Chunk;

        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Stage);
            writer.B32(Ticket);
            writer.U8(Blob);
            writer.U32((uint)Offset);
        }
    }

    /// <summary>Stops a task and forgets its ticket. Answer: <see cref="WorkStatus"/>.</summary>
    internal sealed record Cancel(Bytes32 Ticket) : WorkRequest(Ticket)
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Cancel);
            writer.B32(Ticket);
        }
    }

    /// <summary>Reads the next chunk of the signed result. The worker forgets the ticket after the last.</summary>
    internal sealed record Fetch(Bytes32 Ticket) : WorkRequest(Ticket)
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Fetch);
            writer.B32(Ticket);
        }
    }
}

/// <summary>The numbers are sent.</summary>
enum WorkState : byte
{
    /// <summary>The price or the engine is not the worker's, or it knows no open deal or no such ticket.</summary>
    Declined,
    Busy,

    /// <summary>The account's advance does not cover the task's limits.</summary>
    Unpaid,
    Staging,
    Running,
    Done,
}

/// <param name="Blob">While staging: the index of the first incomplete blob.</param>
/// <param name="Bytes">How much of that blob the worker has, or the length of the result.</param>
sealed record WorkStatus(WorkState State, byte Blob = 0, int Bytes = 0)
{
    public static WorkStatus Read(ref CanonicalReader reader)
    {
        var status = new WorkStatus((WorkState)reader.U8(), reader.U8(), (int)reader.U32());
        if (status.State > WorkState.Done || status.Bytes is < 0 or > TaskLimits.EncodedBytesMax)
            reader.Fail();
        return status;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)State);
        writer.U8(Blob);
        writer.U32((uint)Bytes);
    }
}
