using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

enum ReceiptVerdict { Verified, Differs, CannotBeChecked }

/// <param name="Reason">The first difference, or why there can be no replay.</param>
sealed record ReceiptFinding(ReceiptVerdict Verdict, string Reason = "");

/// <summary>The verification of one stored receipt. Call the checks in their order until one returns a finding. It is
/// also the host of the replay, which answers from the tape and so has no effects.</summary>
sealed class ReceiptCheck : IGuestHost
{
    static readonly GuestMessage Diverged = GuestMessage.Error("ReplayDiverged", "the tape has no such host call");

    readonly SignedReceipt? _signed;
    readonly CallTape? _tape;
    int _hostCalls;
    long _time;
    string? _divergence;

    public ReceiptCheck(ReadOnlySpan<byte> stored)
    {
        _signed = SignedReceipt.Decode(stored);
        _tape = _signed is null ? null : CallTape.Decode(_signed.Tape);
    }

    /// <summary>Null until the signature has proved valid.</summary>
    public CallReceipt? Receipt { get; private set; }

    /// <param name="members">The keys of all current and former members.</param>
    public ReceiptFinding? CheckSignature(string callId, Bytes32 network, IEnumerable<Bytes32> members)
    {
        if (_signed is null)
            return Differs("the stored receipt is malformed");
        if (!_signed.HasValidSignature(network))
            return Differs("the signature is invalid");
        if (!members.Contains(_signed.Receipt.Node))
            return Differs("the signer has never been a member of this network");
        Receipt = _signed.Receipt;
        return Receipt.CallId != callId ? Differs("the receipt belongs to another call")
            : CallTape.HashOf(_signed.Tape) != Receipt.Tape ? Differs("the tape is not the one that was signed")
            : _tape is null ? Differs("the tape is malformed")
            : Enum.TryParse<CallOutcome>(Receipt.Outcome, out var outcome) && DependsOnMachine(outcome)
                ? Unknown($"the call ended with {outcome}, which depends on the machine")
            : null;
    }

    /// <param name="app">The receipt's version according to the registry; null if it has none.</param>
    public ReceiptFinding? CheckVersion(DeployedApp? app)
        => app is null || app.Serial != Receipt!.Serial ? Unknown("the version that ran has been removed")
            : CallReceipt.HashOf(app.Manifest) != Receipt.Manifest ? Differs("the code or settings differ")
            : app.Program.Id != _tape!.Program ? Unknown("the app's secrets have changed since the call")
            : null;

    public ReceiptFinding? CheckProgram(LoadedProgram program)
        => program.Engine != Receipt!.Engine ? Unknown("this node has another engine; use a node of the same release")
            : program.Image != Receipt.Image ? Differs("the memory image differs")
            : null;

    public GuestCall Replay(DeployedApp app)
        => new(app.Program, _tape!.Event, _tape.Limits, _tape.Seed, _tape.StartedAt, IsFresh: true);

    public ReceiptFinding CheckResult(GuestResult result)
    {
        var (receipt, recorded) = (Receipt!, _tape!.HostCalls.Count);
        if (_divergence is not null)
            return Differs(_divergence);
        if (DependsOnMachine(result.Outcome))
            return Unknown($"the replay ended with {result.Outcome} on this node; try again, or use another node");
        return _hostCalls < recorded ? Differs($"the replay made {_hostCalls} host calls instead of {recorded}")
            : $"{result.Outcome}" != receipt.Outcome ? Differs($"the replay ended with {result.Outcome}")
            : CallTape.HashOf(result.Output.Bytes) != receipt.Output ? Differs("the output differs")
            : result.FuelUsed != receipt.Fuel
                ? Differs($"the replay used {result.FuelUsed} units of fuel instead of {receipt.Fuel}")
            : new ReceiptFinding(ReceiptVerdict.Verified);
    }

    public Task<HostResponse> AskAsync(GuestMessage request, CancellationToken cancel)
        => Task.FromResult(new HostResponse(Respond(request), _time));

    public void OnEarlyOutput(GuestMessage output)
    {
        // The result has the same output.
    }

    static bool DependsOnMachine(CallOutcome outcome) => outcome
        is CallOutcome.TimedOut or CallOutcome.StackOverflow or CallOutcome.RunnerLost or CallOutcome.Unavailable;

    static ReceiptFinding Differs(string reason) => new(ReceiptVerdict.Differs, reason);

    static ReceiptFinding Unknown(string reason) => new(ReceiptVerdict.CannotBeChecked, reason);

    GuestMessage Respond(GuestMessage request)
    {
        var recorded = _tape!.HostCalls;
        if (_hostCalls == AppLimits.HostCallsMax)
            return CallRules.TooManyHostCalls;
        if (_hostCalls == recorded.Count || recorded[_hostCalls].Request != CallTape.HashOf(request.Bytes))
            _divergence ??= $"host call {_hostCalls + 1} of the replay is not on the tape";
        if (_divergence is not null)
            return Diverged;
        (var response, _time) = recorded[_hostCalls++].Response;
        return response;
    }
}
