using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Storage.Ports;
using static QuilActors.Actors.Hosts.SessionMessages;

namespace QuilActors.Actors.Hosts;

/// <summary>Moves the bytes of one connection of a host, and leaves each decision to its
/// <see cref="HostSessionActor"/>. Flow control by credits bounds what it puts into that actor's mailbox.</summary>
/// <param name="owner">That of the actor instance, so its tasks end with it.</param>
[Secret]
sealed class HostLink(
    HostServices services, HostRow host, HostSlots slots, IHostConnection connection, IActorRef session,
    BackgroundWork owner)
{
    /// <summary>What the frames in the mailbox may cost, besides one large frame.</summary>
    const int CreditBytes = 64 << 10;

    /// <summary>The streams that wait for the actor's decision. A host may have no more open.</summary>
    const int UndecidedMax = 1 + HostLimits.ContentStreamsMax + HostLimits.AwsStreamsMax + HostLimits.TunnelsMax;

    int _undecided;

    public IHostConnection Connection => connection;

    /// <summary>Whether its actor has stopped or restarted.</summary>
    public bool IsOrphaned => owner.IsStopped;

    /// <returns>Why the connection has ended.</returns>
    public Task<string> RunAsync() => owner.RunAsync(async () =>
    {
        var stop = owner.Stopping.Register(() => connection.Close("the host was removed, or the member is stopping"));
        try
        {
            return await connection.RunAsync(
                (kind, stream, cancel) => owner.RunAsync(() => ServeAsync(new(kind), stream, cancel)));
        }
        finally
        {
            stop.Unregister();
        }
    });

    public void Tell(FromLink message) => session.Tell(message with { Link = this }, ActorRefs.NoSender);

    /// <exception cref="IOException">The actor is stuck. The connection is closed, so that no more piles up.
    /// </exception>
    public async Task<T> AskAsync<T>(FromLink message)
    {
        try
        {
            return await session.Ask<T>(message with { Link = this }, HostLimits.SilenceMax);
        }
        catch (AskTimeoutException late)
        {
            connection.Close("the member is busy");
            throw new IOException("the member is busy", late);
        }
    }

    async Task<bool> ServeAsync(StreamTicket ticket, Stream stream, CancellationToken cancel)
    {
        var isDenied = false;
        try
        {
            if (isDenied = !await TryOpenAsync(ticket))
                return false;
            await (ticket.Kind switch
            {
                HostStream.Calls => ServeCallsAsync(stream, cancel),
                HostStream.Content => new HostTransfers(services, host, slots, ReserveAsync).ServeAsync(stream, cancel),
                HostStream.Aws or HostStream.Tunnel => ServeAppAsync(ticket.Kind, stream, cancel),
                HostStream.Join => ServeJoinAsync(stream, cancel),
                _ => Task.CompletedTask,
            });
        }
        catch (Exception fault) when (FrameStream.IsEnd(fault))
        {
            // The host has left or was too slow, which ends only this stream.
        }
        finally
        {
            if (!isDenied)
                Tell(new CloseStream(ticket));
        }
        return true;

        Task ReserveAsync(string app) => AskAsync<bool>(new ReserveRoom(ticket, app));
    }

    async Task<bool> TryOpenAsync(StreamTicket ticket)
    {
        try
        {
            return Interlocked.Increment(ref _undecided) <= UndecidedMax
                && await AskAsync<bool>(new OpenStream(ticket));
        }
        finally
        {
            Interlocked.Decrement(ref _undecided);
        }
    }

    async Task ServeAppAsync(HostStream kind, Stream stream, CancellationToken cancel)
    {
        await slots.PaceContentAsync(HostLimits.StreamCostMin);
        using var running = new TimeLimit(services.System, null, cancel);
        await (kind == HostStream.Aws ? services.Ports.ServeHostAwsAsync(host.Key, slots.Aws, stream, running.Token)
            : services.Ports.ServeHostTunnelAsync(host, slots.Aws, stream, running.Token));
    }

    async Task ServeJoinAsync(Stream stream, CancellationToken cancel)
    {
        await slots.PaceContentAsync(HostLimits.StreamCostMin);
        await HostJoining.ServeAsync(services, host.Key, stream, _ => AskAsync<bool>(new PresentToken()), cancel);
    }

    async Task ServeCallsAsync(Stream stream, CancellationToken cancel)
    {
        using var running = new TimeLimit(services.System, HostLimits.RequestWaitMax, cancel);
        var (why, ended, credit) = ("the stream of calls has ended", running.Token, 0L);
        try
        {
            if (await GreetAsync(stream, ended) is not { } channel)
                return;
            running.Reset(null);
            await channel.RunAsync(HostLimits.HostFrameBytesMax, frame => Pass(channel, frame, ended), PayAsync, ended);
        }
        catch (Exception fault) when (fault is Refusal or IOException)
        {
            why = fault is Refusal ? "the host has sent a malformed message" : fault.Message;
        }
        finally
        {
            connection.Close(why);
        }

        // The answer follows all earlier frames, and nothing is read until it comes.
        async ValueTask PayAsync(HostFrame frame)
        {
            if ((credit -= HostQuota.CostOf(frame)) >= 0)
                return;
            var pause = await AskAsync<TimeSpan>(new TakeCredit(CreditBytes - credit));
            credit = CreditBytes;
            await HostSlots.PauseAsync(services.System, pause);
        }
    }

    /// <summary>A host closes its connection before it opens the next, so one that still answers is of another
    /// machine. Two primaries with one key would take the token from each other for ever.</summary>
    /// <returns>Null unless the host is admitted.</returns>
    async Task<CallChannel?> GreetAsync(Stream stream, CancellationToken cancel)
    {
        var frames = new FrameStream(stream);
        var hello = await frames.ReadAsync(HostLimits.RequestBytesMax, cancel);
        var version = hello.Kind == HostFrameKind.Hello ? HostAnswers.Version(hello.Read(HostMessages.Key))
            : throw HostFrame.Malformed(hello.Kind);
        CallChannel? other = null;
        do
        {
            var channel = new CallChannel(services.System, stream);
            var answer = await AskAsync<object>(new Greet(channel, version, other));
            if ((other = answer as CallChannel) is null)
                return answer is true ? channel : null;
        }
        while (await other.AskAsync(services.Ping(), HostLimits.PingInterval, CancellationToken.None) is null);
        Tell(new CopyRefused());
        var refusal = new Refusal(Refusal.Denied, $"{SessionView.CopyWarning(host)}; {SessionView.CopyRemedy}");
        await frames.WriteAsync(HostFrame.Refusing(refusal), cancel);
        await frames.AwaitEndAsync(cancel);
        return null;
    }

    /// <exception cref="Refusal">A notice is malformed.</exception>
    /// <exception cref="IOException">The host does not read its responses.</exception>
    void Pass(CallChannel channel, HostFrame frame, CancellationToken ended)
    {
        if (channel.UnsentBytes > HostLimits.UnsentBytesMax)
            throw new IOException("the host does not read its responses");
        switch (frame)
        {
            case { Kind: HostFrameKind.Log }:
                Tell(new LineRead(frame.Read(HostLogLine.Read)));
                break;
            case { Kind: HostFrameKind.Samples }:
                Tell(new SamplesRead(frame.Read(HostSample.ReadAll)));
                break;
            case { Kind: HostFrameKind.Call or HostFrameKind.Settings, Id: not 0 }:
                Tell(new CallRead(channel, frame, ended));
                break;
            default:
                channel.RefuseUnknown(frame);
                break;
        }
    }
}
