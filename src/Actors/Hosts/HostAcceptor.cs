using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>Gives a host's connection to its session. Any other key is a stranger, which gets one stream for a few
/// seconds: to present a token, or to learn why it is refused. Thread-safe.</summary>
[Secret]
sealed class HostAcceptor(HostServices services) : IHostAcceptor
{
    const string Busy = "the member is starting or busy", Stopping = "the member is stopping";

    static readonly TimeSpan SurveyMax = TimeSpan.FromSeconds(2);

    public bool IsHost(Bytes32 key) => services.Roster.Snapshot.Current.ContainsKey(key);

    public Task ServeAsync(IHostConnection connection) => Background.OfNode(services.System).RunAsync(async () =>
    {
        var session = services.Roster.Find(connection.Remote)?.Session ?? await ServeStrangerAsync(connection);
        if (session is not null)
            await ServeHostAsync(connection, session);
        return true;
    });

    public Task<Stream> OpenAsync(Bytes32 host, CancellationToken cancel)
        => services.Roster.Find(host)?.OpenAsync(cancel)
            ?? Task.FromException<Stream>(new IOException($"{host.ToShortString()} is not a host"));

    public async Task<IReadOnlyList<ConnectedHost>> SurveyAsync() => await Task.WhenAll(services.Roster.Snapshot
        .Sessions.Where(static one => one.IsResponsive).Select(one => one.SurveyAsync(SurveyMax)));

    static async Task ServeHostAsync(IHostConnection connection, IActorRef session)
    {
        var why = Busy;
        try
        {
            if (await session.TryAsk(new SessionMessages.Attach(connection), Deadlines.Replica) is HostLink link)
                why = await link.RunAsync();
        }
        catch (OperationCanceledException)
        {
            why = Stopping;
        }
        finally
        {
            connection.Close(why);
            session.Tell(new SessionMessages.Detach(connection, why), ActorRefs.NoSender);
        }
    }

    /// <returns>The session of a host that this member has only now learned of; otherwise null.</returns>
    async Task<IActorRef?> ServeStrangerAsync(IHostConnection connection)
    {
        var (session, why) = ((IActorRef?)null, "the key is not that of a host");
        try
        {
            var answer = await services.Os.TryAsk(new StrangerCame(connection), Deadlines.Replica);
            if (answer is not HostSessionFound found)
                why = answer is false ? HostStrangers.TooMany : Busy;
            else if ((session = found.Session) is null)
                await ListenAsync(new(connection));
        }
        catch (OperationCanceledException)
        {
            why = Stopping;
        }
        finally
        {
            services.Os.Tell(new StrangerLeft(connection), ActorRefs.NoSender);
            if (session is null)
                connection.Close(why);
        }
        return session;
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
                        ? HostJoining.ServeAsync(services, connection.Remote, stream, OnTokenAsync, cancel)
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

        async Task OnTokenAsync(string hash)
        {
            if (await services.Os.TryAsk(new StrangerHasToken(connection, hash), Deadlines.Replica) is not true)
                throw new Refusal(Refusal.Unavailable, "too many machines are joining with this token; try again");
            stranger.HasToken = true;
            limit.Reset(TableClient.Deadline);
        }
    }

    async Task RefuseAsync(Bytes32 key, Stream stream, CancellationToken cancel)
    {
        var why = new Refusal(Refusal.Denied, "the member does not know this host; if that lasts, as after a restore "
            + "from a backup, get a token with `quil host invite` and join again");
        if (services.Roster.Snapshot.Removed.GetValueOrDefault(key) is { } host && await IsRemovedAsync(key, cancel))
            why = new(HostedCalls.Removed, $"{host.Name} was removed from the network");
        await new FrameStream(stream).WriteAsync(HostFrame.Refusing(why), cancel);
    }

    /// <summary>The host may delete its data on this answer, and a local row may never commit.</summary>
    async Task<bool> IsRemovedAsync(Bytes32 key, CancellationToken cancel)
    {
        var state = await services.Os.TryAsk(new CheckRemoval(key), Deadlines.Replica);
        if (state is not RemovalState.MayAsk)
            return state is RemovalState.Confirmed;
        if (await services.Table.AskAsync(PoolCalls.List(), cancel) is not { IsRefusal: false } answer
            || !PoolCalls.Read(answer).Removed.Contains(key))
            return false;
        services.Os.Tell(new RemovalConfirmed(key), ActorRefs.NoSender);
        return true;
    }

    /// <summary>Counts the streams of one connection, so that further ones cost no message.</summary>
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
