using System.Buffers;

namespace QuilActors.Actors.Inspection;

/// <summary>A persistent actor whose event-sourced state can be hashed. After each recovery, a simulation compares it
/// with the earlier state at the same sequence number.</summary>
interface IStateHash
{
    /// <summary>Writes only state derived from events. The same events must give the same bytes on every
    /// machine.</summary>
    void WriteState(IBufferWriter<byte> to);
}
