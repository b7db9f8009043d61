using QuilActors.Actors.Net;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using static QuilActors.Actors.Hosts.SessionMessages;

namespace QuilActors.Actors.Hosts;

/// <summary>The part of <see cref="HostSessionActor"/> that admits the calls of a <see cref="MemberClient"/>. Each is
/// answered by a task, which does not touch the quota.</summary>
sealed class HostRequests(HostServices services, HostRow host, HostQuota quota, HostSlots slots)
{
    const int PageBytes = 3 * TableLimits.PartBytes / 2;

    public void Begin(CallRead read)
    {
        OpenCall? open = null;
        try
        {
            open = new(read.Link, quota.Hold(read.Frame));
            var call = read.Frame.Kind == HostFrameKind.Call ? read.Frame.Read(HostMessages.ReadCall) : null;
            var enter = Admit(call);
            Background.Run(() => AnswerAsync(read, call, enter, open));
        }
        catch (Refusal refusal)
        {
            read.Channel.TrySend(HostFrame.Refusing(refusal) with { Id = read.Frame.Id }, open);
        }
    }

    static HostFrame ToFrame(Answer answer) => !answer.IsRefusal ? HostFrame.Replying(answer.Output)
        : HostFrame.Refusing(new(answer.Code, answer.Message)
        {
            Reason = RequestExecutor.IsOutcomeUnknown(answer) ? HostMessages.OutcomeUnknown : null,
        });

    /// <returns>What waits for the call's slot.</returns>
    Func<ValueTask<IDisposable>> Admit(Call? call)
    {
        switch (call)
        {
            case { Service: DatabaseCalls.Service, Action: nameof(DatabaseCalls.Append) }:
                return () => slots.EnterCallAsync(call.Action, call.Input.Length);
            case { Service: DatabaseCalls.Service, Action: nameof(DatabaseCalls.Read) }:
                return () => slots.EnterCallAsync(call.Action, PageBytes);
            case { Service: HostedCalls.Service, Action: nameof(HostedCalls.StoreSegment) }:
                quota.RequireRate(isReport: false, services.Now);
                return () => slots.EnterTransferAsync(HostTransfers.Write, DatabaseLimits.ObjectBytesMax);
            case { Action: nameof(ProcessCalls.Report) or nameof(ProcessCalls.ReportStandby) }:
                quota.RequireRate(isReport: true, services.Now);
                return () => slots.EnterCallAsync(nameof(ProcessCalls.Report), call.Input.Length);
            default:
                quota.RequireRate(isReport: false, services.Now);
                return () => slots.EnterScanAsync(call?.Service == DatabaseToolCalls.Service ? call.Service : "");
        }
    }

    async Task AnswerAsync(CallRead read, Call? call, Func<ValueTask<IDisposable>> enter, OpenCall open)
    {
        var response = HostFrame.Refusing(
            new(Refusal.Unavailable, "the member has failed") { Reason = HostMessages.OutcomeUnknown });
        try
        {
            open.Slot = await enter();
            response = call is null ? await DescribeAsync()
                : ToFrame(await services.Gate.CallAsync(host.Key, call, read.Ended));
        }
        catch (Refusal refusal)
        {
            response = HostFrame.Refusing(refusal);
        }
        catch (OperationCanceledException) when (read.Ended.IsCancellationRequested)
        {
            // Nobody waits for the response.
        }
        finally
        {
            read.Channel.TrySend(response with { Id = read.Frame.Id }, open);
        }
    }

    async Task<HostFrame> DescribeAsync()
    {
        if (await services.Node.Net.TryAsk(new GetPeers(), Deadlines.Replica) is not PeerList peers
            || !services.Members.IsKnown)
            throw new Refusal(Refusal.Unavailable, "the member is starting or busy; try again");
        try
        {
            var network = await services.Ports.DescribeNetworkAsync();
            return new MemberSettings(services.ContactsIn(peers), network.Encode()).ToFrame();
        }
        catch (IOException failure)
        {
            throw new Refusal(Refusal.Unavailable, $"{failure.Message}; try again");
        }
    }

    /// <summary>It is disposed once its response is written, which bounds what waits for a slow host.</summary>
    sealed class OpenCall(HostLink link, long heldBytes) : IDisposable
    {
        public IDisposable? Slot { get; set; }

        public void Dispose()
        {
            Slot?.Dispose();
            link.Tell(new CallEnded(heldBytes));
        }
    }
}
