using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs a <see cref="ReceiptCheck"/> on this node. Failures are a <see cref="Refusal"/>. Thread-safe.
/// </summary>
sealed class ReceiptVerifier(AppScope scope, ReceiptStore receipts, AppMembers members)
{
    /// <returns>Null if the call has no receipt.</returns>
    public async Task<AppVerificationView?> VerifyAsync(string callId, CancellationToken cancel)
    {
        if (await receipts.ReadAsync(callId, cancel) is not { } stored)
            return null;
        var check = new ReceiptCheck(stored.Content.Span);
        var keys = (await members.FetchAsync()).Select(static member => member.Key);
        var finding = check.CheckSignature(callId, receipts.Network, keys) ?? await ReplayAsync(check, cancel);
        return new AppVerificationView(callId, $"{finding.Verdict}", finding.Reason, members.NameOf(members.Self),
            check.Receipt is not { } receipt ? null : new AppReceiptView(receipt.App, receipt.Version,
                members.NameOf(receipt.Node), receipt.Outcome, receipt.Fuel, receipt.Output.ToString()));
    }

    async Task<ReceiptFinding> ReplayAsync(ReceiptCheck check, CancellationToken cancel)
    {
        var found = await scope.AskTableAsync(AppCalls.Get(check.Receipt!.App, check.Receipt.Version), cancel);
        var app = found.Code is AppRows.NoSuchApp or AppRows.NoSuchVersion ? null : AppCalls.ReadApp(found);
        if (check.CheckVersion(app) is { } finding)
            return finding;
        using var slot = await scope.Calls.ReserveAsync(app!, SlotPool.Handlers)
            ?? throw new Refusal(Refusal.Unavailable, "this node has no free slot for the replay; try again");
        return check.CheckProgram(await scope.Ports.Runner.LoadAsync(app!.Program, null, cancel))
            ?? check.CheckResult(await scope.Ports.Runner.RunAsync(check.Replay(app), check));
    }
}
