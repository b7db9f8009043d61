using System.Buffers;

namespace QuilActors.Actors.Inspection;

/// <summary>A message whose content counts in a simulation's trace hash, not only its type.</summary>
interface ITraceHash
{
    /// <summary>Writes the identifying content. Equal content must give equal bytes on every machine.</summary>
    void WriteTrace(IBufferWriter<byte> to);
}
