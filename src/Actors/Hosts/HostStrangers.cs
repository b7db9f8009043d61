using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>To /user/os, about a connection whose key is not in the published roster.</summary>
abstract record StrangerMessage : IDeadLetterSuppression;

/// <summary>Answer: false if there are too many, and otherwise as for <see cref="FindHostSession"/>.</summary>
[Secret]
sealed record StrangerCame(IHostConnection Connection) : StrangerMessage;

[Secret]
sealed record StrangerLeft(IHostConnection Connection) : StrangerMessage;

/// <summary>A member has issued the token. Answer: whether it may reach the table now.</summary>
[Secret]
sealed record StrangerHasToken(IHostConnection Connection, string Hash) : StrangerMessage;

/// <summary>Answer: a <see cref="RemovalState"/>.</summary>
sealed record CheckRemoval(Bytes32 Key) : StrangerMessage;

sealed record RemovalConfirmed(Bytes32 Key) : StrangerMessage;

/// <summary>Whether a majority has confirmed a removal, and if not, whether the table may be asked now.</summary>
enum RemovalState { Confirmed, MayAsk, MustWait }

/// <summary>The part of <see cref="HostsSupervisor"/> that limits strangers, and what they ask of the table.</summary>
sealed class HostStrangers
{
    public const string TooMany = "too many machines are joining; try again";

    readonly List<IHostConnection> _connections = [];
    readonly HashSet<IHostConnection> _withToken = [];

    /// <summary>By hash. A token keeps its valid MAC after its invitation has ended, so it must not use up the rate of
    /// another. Only tokens that a member has issued are entered.</summary>
    readonly Dictionary<string, TokenBucket> _tokens = [];

    /// <summary>The keys whose removal a majority has confirmed.</summary>
    readonly HashSet<Bytes32> _removed = [];

    /// <summary>Bounds how often removed hosts make the member ask the table.</summary>
    readonly TokenBucket _calls = new(HostLimits.ReportsPerSecond, 2 * HostRows.HostsMax);

    /// <summary>The oldest gives way, so that idle connections cannot keep a new host out.</summary>
    public bool TryAdmit(IHostConnection connection)
    {
        var alike = _connections.FindAll(one => one.Address == connection.Address);
        var full = alike.Count >= HostLimits.StrangersPerAddressMax ? alike
            : _connections.Count >= HostLimits.StrangersMax ? _connections : null;
        if (full is not null)
        {
            if (full.Find(one => !_withToken.Contains(one)) is not { } oldest)
                return false;
            Remove(oldest);
            oldest.Close(TooMany);
        }
        _connections.Add(connection);
        return true;
    }

    public void Remove(IHostConnection connection)
    {
        _connections.Remove(connection);
        _withToken.Remove(connection);
    }

    public bool TryPresent(IHostConnection connection, string hash, TimeSpan now)
    {
        if (!_tokens.TryGetValue(hash, out var rate))
            _tokens[hash] = rate = new(HostLimits.JoinsPerSecond, 2 * HostRows.HostsMax);
        if (!rate.TryTake(1, now))
            return false;
        if (_connections.Contains(connection))
            _withToken.Add(connection);
        return true;
    }

    public RemovalState CheckRemoval(Bytes32 key, TimeSpan now) => _removed.Contains(key) ? RemovalState.Confirmed
        : _calls.TryTake(1, now) ? RemovalState.MayAsk : RemovalState.MustWait;

    public void ConfirmRemoval(Bytes32 key) => _removed.Add(key);
}
