using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Hosts;

/// <summary>What a member asks of a host. No method may block. Thread-safe.</summary>
interface IMemberRequests
{
    /// <summary>The host's assignment may have changed.</summary>
    /// <param name="revision">That of the app that has changed; null for another change.</param>
    void OnHint(long? revision);

    /// <summary>Serves a request for an app's processes, or for the host's report.</summary>
    /// <returns>Null if it cannot be served now.</returns>
    Task<AppPeerMessage?> ServeAsync(AppPeerMessage request);

    ServerUsage? MeasureUsage();
}

/// <summary>A host's end of one connection to a member. Thread-safe.</summary>
sealed class MemberClient(ActorSystem system, IHostConnection connection, IMemberRequests requests)
{
    volatile CallChannel? _channel;
    volatile bool _isAdmitted, _isLeader;

    public Bytes32 Member => connection.Remote;

    /// <summary>Whether the member has admitted the host, and still answers.</summary>
    public bool IsResponsive => _isAdmitted && _channel!.IsResponsive;

    /// <summary>Whether it has lately led the service table, so that a call needs no further hop.</summary>
    public bool IsLeader => _isLeader;

    public MemberContent Content { get; } = new(system, connection);

    /// <summary>Serves the member's requests until it refuses the host or is silent, and then disconnects.</summary>
    /// <param name="version">Of the host's program.</param>
    /// <returns>Why it has ended. The code <see cref="HostedCalls.Removed"/> is the proof of a removal.</returns>
    public async Task<Refusal> RunAsync(string version, Action onAdmitted)
    {
        using var running = new TimeLimit(system, null, default);
        var ended = running.Token;
        var why = new Refusal(Refusal.Unavailable, "the host is stopping");
        var isSilent = false;
        Background.Run(async () =>
        {
            if (isSilent = await AwaitSilenceAsync(ended))
                connection.Close("the member is silent");
        });
        try
        {
            await using var stream = await connection.OpenAsync(HostStream.Calls, ended);
            var channel = _channel = new(system, stream);
            channel.TrySend(HostFrame.Of(HostFrameKind.Hello, writer => writer.Text(version)));
            await channel.RunAsync(
                HostLimits.MemberFrameBytesMax, frame => Receive(channel, frame, onAdmitted), null, ended);
        }
        catch (Exception fault) when (fault is Refusal || FrameStream.IsEnd(fault))
        {
            why = fault as Refusal ?? new(Refusal.Unavailable, isSilent ? "the member is silent" : fault.Message);
        }
        finally
        {
            connection.Close(why.Message);
        }
        return why;
    }

    /// <summary>Makes one attempt. The member replies within the table's own limits, or is found silent.</summary>
    public async Task<TableResult> CallAsync(Call call, CancellationToken cancel)
    {
        var request = HostMessages.ToFrame(call);
        if (request.Body.Length > HostLimits.HostFrameBytesMax)
        {
            return new(TableOutcome.Refused,
                Input.Wrong("a host's request", $"at most {HostLimits.HostFrameBytesMax} bytes").Answer);
        }
        if (!_isAdmitted || _channel!.TryAsk(request, cancel) is not { } asked)
            return new(TableOutcome.Refused, Answer.Unavailable("the member is not connected; nothing was changed"));
        var response = await asked;
        if (response is { Kind: HostFrameKind.Reply, Body: var output })
            return new(TableOutcome.Succeeded, new(output.ToArray()));
        var refusal = response?.ToRefusal();
        return refusal is { Reason: not HostMessages.OutcomeUnknown } ? new(TableOutcome.Refused, refusal.Answer)
            : new(TableOutcome.Unknown, RequestExecutor.OutcomeUnknown with
            {
                Message = refusal?.Message
                    ?? "the member did not answer; the request may or may not have been carried out",
            });
    }

    /// <exception cref="Refusal">The member did not answer.</exception>
    public async Task<MemberSettings> ReadSettingsAsync(CancellationToken cancel)
    {
        var request = new HostFrame(HostFrameKind.Settings, 0, default);
        return _isAdmitted && await _channel!.AskAsync(request, TableClient.Deadline, cancel) is { } response
            ? response.Expect().Read(MemberSettings.Read)
            : throw new Refusal(Refusal.Unavailable, "the member did not send its settings");
    }

    /// <returns>False if none was sent, because the connection has ended or has a backlog.</returns>
    public bool TryLog(IReadOnlyList<HostLogLine> lines) => TrySend(lines.Select(static line => line.ToFrame()));

    /// <inheritdoc cref="TryLog"/>
    public bool TrySend(IReadOnlyList<HostSample> samples) => TrySend([HostSample.ToFrame(samples)]);

    /// <summary>Calls share the stream, and must not wait long behind notices.</summary>
    bool TrySend(IEnumerable<HostFrame> notices) => IsResponsive
        && _channel!.UnsentBytes < HostLimits.HostFrameBytesMax && notices.All(frame => _channel.TrySend(frame));

    /// <summary>It counts checks and not time, so that a host that was frozen does not blame the member.</summary>
    async Task<bool> AwaitSilenceAsync(CancellationToken ended)
    {
        for (var silence = TimeSpan.Zero; silence < HostLimits.SilenceMax;)
        {
            await system.Delay(HostLimits.PingInterval);
            if (ended.IsCancellationRequested)
                return false;
            silence += HostLimits.PingInterval;
            silence = _channel?.Silence is { } since && since < silence ? since : silence;
        }
        return true;
    }

    void Receive(CallChannel channel, HostFrame frame, Action onAdmitted)
    {
        switch (frame.Kind)
        {
            case HostFrameKind.Ping:
                _isLeader = frame.Read(static (ref r) => r.Flag());
                channel.TrySend(HostFrame.Replying() with { Id = frame.Id });
                if (_isAdmitted)
                    break;
                _isAdmitted = true;
                onAdmitted();
                break;
            case HostFrameKind.Hint:
                requests.OnHint(frame.Read(static (ref r) => r.I64()) is > 0 and var revision ? revision : null);
                break;
            case HostFrameKind.Survey:
                channel.TrySend(HostFrame.Replying(requests.MeasureUsage()?.Encode()) with { Id = frame.Id });
                break;
            case HostFrameKind.Ask:
                Background.Run(async () => channel.TrySend(await ServeAsync(frame) with { Id = frame.Id }));
                break;
            default:
                channel.RefuseUnknown(frame);
                break;
        }
    }

    async Task<HostFrame> ServeAsync(HostFrame frame)
        => AppPeerMessage.Decode(frame.Body.ToArray()) is { } request
            && (await requests.ServeAsync(request))?.Encode() is { Length: <= HostLimits.HostFrameBytesMax } response
            ? HostFrame.Replying(response)
            : HostFrame.Refusing(new(Refusal.Unavailable, "the request cannot be served now"));
}
