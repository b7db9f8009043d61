using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Moves apps off or onto a member or a host, for as long as one request lasts.</summary>
sealed class DrainProgress(AdminContext context, HttpContext http)
{
    public static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    static readonly TimeSpan MoveWaitMax = TimeSpan.FromMinutes(5);

    public static DrainView ViewOf(string name, DrainState state)
        => new(name, state.IsDrained, [.. state.Moves.Select(ViewOf)]);

    /// <summary>A refusal ends the stream early, and the client's next request reports it.</summary>
    public async IAsyncEnumerable<DrainState> FollowAsync(
        DrainRequest request, DrainState? state, Func<Task<Bytes32[]>> findUnready)
    {
        while (state is not null)
        {
            yield return state;
            if (state.Moves.All(static one => one.Step == DrainStep.Blocked))
                yield break;
            await Task.Delay(Poll, context.Time, http.RequestAborted);
            request = request with { Unready = await findUnready(), Earlier = state.Moves };
            state = await TryAskAsync(DrainCalls.Advance(request));
        }
    }

    /// <summary>A refusal ends the stream before a line without moves.</summary>
    public async IAsyncEnumerable<DrainView> RebalanceAsync(string name, Bytes32 key)
    {
        var request = new DrainRequest(key, [], []) { Tried = await new FileGuard(context, http).FindImmovableAsync() };
        var began = context.Time.GetTimestamp();
        while (await TryAskAsync(DrainCalls.Rebalance(request)) is { } state)
        {
            yield return ViewOf(name, state);
            if (state.Moves is not [var move])
                yield break;
            if (request.Tried?.Contains(move.App) != true)
                began = context.Time.GetTimestamp();
            else if (context.Time.GetElapsedTime(began) > MoveWaitMax)
                yield break;
            await Task.Delay(Poll, context.Time, http.RequestAborted);
            request = request with { Earlier = [move], Tried = [.. (request.Tried ?? []).Union([move.App])] };
        }
    }

    public async Task<DrainState?> TryAskAsync(Call call)
        => await context.Services!.AskAsync(call, http.RequestAborted) is { IsRefusal: false } answer
            ? ProcessCalls.Read<DrainState>(answer) : null;

    static PendingAppView ViewOf(AppMove move) => new(move.App, move.Step == DrainStep.Blocked, move.Step switch
    {
        DrainStep.AwaitsCommand => "a command is still running",
        DrainStep.AwaitsStandby => "another machine is copying its volume",
        DrainStep.MovesStandby => "its standby is moving",
        _ => move.Problem ?? "moving",
    });
}
