using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.Fakes;

/// <summary>The real services on one copy of the rows, without Raft or alarms, and a clock that can skip.</summary>
sealed class MemoryTable : TimeProvider
{
    readonly Account _account = new(default, new byte[32]);
    readonly SeededBytes _bytes = new(1);
    readonly Lock _gate = new();
    TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    Rows _rows = Rows.Empty;
    TimeSpan _skipped;

    public ServicesClient Client => new(AskAsync, _account, this);

    public Account Account => _account;

    public bool IsDown { get; set; }

    public int Level { get; set; } = Protocols.Consensus.ChainLevel.Highest;

    public MemberReach Members { get; set; } = new(0, []);

    public Rows Rows => _rows;

    public void Skip(TimeSpan time) => _skipped += time;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _skipped;

    public override long GetTimestamp() => base.GetTimestamp() + (long)(_skipped.TotalSeconds * TimestampFrequency);

    public async Task<Answer> AskAsync(Call call, CancellationToken cancel = default)
    {
        while (!IsDown)
        {
            var changed = _changed.Task;
            if (Run(call) is { } answer)
                return answer;
            await changed.WaitAsync(cancel);
        }
        return Answer.Unavailable("there is no leader");
    }

    /// <returns>Null if the call waits for a change.</returns>
    Answer? Run(Call call)
    {
        using var held = _gate.EnterScope();
        var tx = new TableTransaction(_rows, _account, GetUtcNow().ToUnixTimeMilliseconds(), _bytes.Next, RowJson.Of)
        { Level = Level, FindMembers = () => Members };
        try
        {
            var answer = ServiceDispatcher.Respond(tx, call);
            _rows = tx.Rows;
            if (tx.Woken.Any())
                Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            return tx.Waits is null ? answer : null;
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }
}
