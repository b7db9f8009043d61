using System.Collections.Concurrent;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>Gives a host's connection to its session. Any other key is a stranger, which gets one stream for a few
/// seconds: to present a token, or to learn why it is refused. Thread-safe.</summary>
[Secret]
sealed class HostAcceptor(HostServices services) : IHostAcceptor
{
    static readonly TimeSpan SurveyMax = TimeSpan.FromSeconds(2);

    readonly Lock _lock = new();
    readonly List<Stranger> _strangers = [];

    /// <summary>The keys whose removal a majority has confirmed.</summary>
    readonly ConcurrentDictionary<Bytes32, bool> _removed = [];

    readonly JoinRates _joins = new();

    /// <summary>Bounds how often removed hosts make the member ask the table.</summary>
    readonly SharedBucket _calls = new(HostLimits.ReportsPerSecond, 2 * HostRows.HostsMax);

    public bool IsHost(Bytes32 key) => services.Roster.Current.ContainsKey(key);

    public async Task ServeAsync(IHostConnection connection)
    {
        var session = services.Roster.Find(connection.Remote)
            ?? await Background.OfNode(services.System).RunAsync(() => ServeStrangerAsync(connection));
        if (session is not null)
            await session.ServeAsync(connection);
    }

    public Task<Stream> OpenAsync(Bytes32 host, CancellationToken cancel)
        => services.Roster.Find(host)?.OpenAsync(cancel)
            ?? Task.FromException<Stream>(new IOException($"{host.ToShortString()} is not a host"));

    public async Task<IReadOnlyList<ConnectedHost>> SurveyAsync() => await Task.WhenAll(
        services.Roster.Sessions.Where(static one => one.IsResponsive).Select(one => one.SurveyAsync(SurveyMax)));

    /// <returns>The session of a host that this member has only now learned of; otherwise null.</returns>
    async Task<HostSession?> ServeStrangerAsync(IHostConnection connection)
    {
        var stranger = new Stranger(connection);
        var (session, why) = ((HostSession?)null, "the key is not that of a host");
        try
        {
            if (!TryAdmit(stranger))
                why = "too many machines are joining; try again";
            else if (await services.Os.TryAsk(new FindHostSession(connection.Remote), Deadlines.Replica)
                is not HostSessionFound found)
                why = "the member is starting or busy";
            else if ((session = found.Session) is null)
                await ListenAsync(stranger);
        }
        catch (OperationCanceledException)
        {
            why = "the member is stopping";
        }
        finally
        {
            lock (_lock)
                _strangers.Remove(stranger);
            if (session is null)
                connection.Close(why);
        }
        return session;
    }

    /// <summary>The oldest gives way, so that idle connections cannot keep a new host out.</summary>
    bool TryAdmit(Stranger stranger)
    {
        Stranger? oldest = null;
        lock (_lock)
        {
            var alike = _strangers.FindAll(one => one.Connection.Address == stranger.Connection.Address);
            var full = alike.Count >= HostLimits.StrangersPerAddressMax ? alike
                : _strangers.Count >= HostLimits.StrangersMax ? _strangers : null;
            if (full is not null && !_strangers.Remove((oldest = full.Find(static one => !one.HasToken))!))
                return false;
            _strangers.Add(stranger);
        }
        oldest?.Connection.Close("too many machines are joining; try again");
        return true;
    }

    async Task ListenAsync(Stranger stranger)
    {
        var (connection, owner) = (stranger.Connection, Background.OfNode(services.System));
        using var limit = new TimeLimit(services.System, HostLimits.RequestWaitMax, default);
        var late = limit.Token.Register(() => connection.Close("the key is not that of a host"));
        await connection.RunAsync((kind, stream, cancel) => !stranger.TryOpen() ? Task.CompletedTask
            : owner.RunAsync(async () =>
            {
                try
                {
                    await (kind == HostStream.Join
                        ? HostJoining.ServeAsync(services, connection.Remote, stream, OnToken, cancel)
                        : RefuseAsync(connection.Remote, stream, cancel));
                }
                catch (Exception fault) when (FrameStream.IsEnd(fault))
                {
                    // It has left, or was too slow.
                }
                if (stranger.HasToken)
                    limit.Reset(HostLimits.RequestWaitMax);
                return true;
            }));
        late.Unregister();

        void OnToken(string hash)
        {
            if (!_joins.TryTake(hash, services.Now))
                throw new Refusal(Refusal.Unavailable, "too many machines are joining with this token; try again");
            stranger.HasToken = true;
            limit.Reset(TableClient.Deadline);
        }
    }

    async Task RefuseAsync(Bytes32 key, Stream stream, CancellationToken cancel)
    {
        var why = new Refusal(Refusal.Denied, "the member does not know this host; if that lasts, as after a restore "
            + "from a backup, get a token with `quil host invite` and join again");
        if (services.Roster.Removed.GetValueOrDefault(key) is { } host && await IsRemovedAsync(key, cancel))
            why = new(HostedCalls.Removed, $"{host.Name} was removed from the network");
        await new FrameStream(stream).WriteAsync(HostFrame.Refusing(why), cancel);
    }

    /// <summary>The host may delete its data on this answer, and a local row may never commit.</summary>
    async Task<bool> IsRemovedAsync(Bytes32 key, CancellationToken cancel) => _removed.ContainsKey(key)
        || (_calls.TryTake(1, services.Now)
            && await services.Table.AskAsync(PoolCalls.List(), cancel) is { IsRefusal: false } answer
            && PoolCalls.Read(answer).Removed.Contains(key) && (_removed[key] = true));

    sealed class Stranger(IHostConnection connection)
    {
        long _streams;

        public IHostConnection Connection => connection;

        /// <summary>Whether it has presented a token that a member has issued.</summary>
        public bool HasToken { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>A machine that has only checked its token goes on to claim it.</summary>
        public bool TryOpen() => Interlocked.Increment(ref _streams) <= (HasToken ? 2 : 1);
    }
}
