using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>What the streams between members need from the peer network. Thread-safe.</summary>
interface IMemberDirectory
{
    /// <summary>Null unless it is a current member that the key ring trusts.</summary>
    AppMember? Find(Bytes32 key);

    /// <inheritdoc cref="AppMembers.FetchAsync"/>
    Task<IReadOnlyList<AppMember>> FetchAsync();

    /// <summary>Asks a member to open a connection for streams to this node.</summary>
    /// <returns>Whether it has done so.</returns>
    Task<bool> AskToDialAsync(Bytes32 member, TimeSpan timeout);

    /// <summary>Lets the snapshot of a prune use a part of each member's disk reserve, for half a minute.</summary>
    Task BorrowReservesAsync() => Task.CompletedTask;
}
