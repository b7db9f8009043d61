using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Os;

namespace QuilActors.Actors.Os;

/// <summary>The data key of an SSE-KMS object (<see cref="ObjectKey.NamedNote"/>). It is never stored: every request
/// that reads or writes a block supplies it.</summary>
[Secret]
public sealed class DataKey(byte[] bytes)
{
    internal byte[] JoinedWith(byte[] objectKey) => ObjectKey.Joined(objectKey, bytes);
}
