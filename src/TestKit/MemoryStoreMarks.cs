using System.Security.Cryptography;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit;

/// <summary>The identity of a simulated holder's store. Tests change <see cref="Found"/> with the disk.</summary>
sealed class MemoryStoreMarks : IStoreMarks
{
    int _created;

    public string Folder => "pieces";

    public string AcceptCommand => "quil holder accept-disk";

    public Bytes32? Recorded { get; private set; }

    public Bytes32? Found { get; set; }

    public bool HasRunElsewhere => false;

    public void Record(Bytes32 identity) => Recorded = identity;

    public Bytes32 Create() => (Found = new Bytes32(SHA256.HashData(BitConverter.GetBytes(++_created)))).Value;
}
