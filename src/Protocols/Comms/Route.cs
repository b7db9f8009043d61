namespace QuilActors.Protocols.Comms;

/// <summary>How a private message is transported.</summary>
enum Route : byte
{
    /// <summary>Over the direct connection; an observer can see that the two nodes communicate.</summary>
    Mesh,

    /// <summary>Through the mixnet, receipts too.</summary>
    Mix,
}
