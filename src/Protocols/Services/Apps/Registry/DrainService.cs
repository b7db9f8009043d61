using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service for <see cref="DrainCalls"/>, of members and of hosts. The table orders drains, so two of
/// them cannot each count on the other's member.</summary>
sealed class DrainService(TableTransaction tx, Input input)
{
    /// <summary>Limits the apps that stop or start at once, and so the size of a transaction.</summary>
    const int MovingMax = 4;

    readonly DrainRequest _request = ProcessJson.Default.Decode<DrainRequest>(input);

    Bytes32 Member => _request.Member;

    string Key => DrainRules.Prefix + Member;

    bool IsDrained => DrainRules.IsDrained(tx, Member);

    /// <summary>Null unless the machine is a host.</summary>
    string? Pool => HostRows.Find(tx, Member)?.Pool;

    /// <summary>Those among which its apps move.</summary>
    MemberReach Machines
        => Pool is { } pool ? HostPresence.ReachOf(tx, pool) : tx.Members with { Drained = DrainRules.Drained(tx) };

    public JsonObject Run(string action)
    {
        var moves = action switch
        {
            nameof(DrainCalls.Get) => [],
            nameof(DrainCalls.Begin) => Begin(),
            nameof(DrainCalls.Advance) => IsDrained ? Advance() : [],
            nameof(DrainCalls.Resume) => Resume(),
            nameof(DrainCalls.Rebalance) => Rebalance() is { } move ? [move] : [],
            _ => throw Refusal.UnknownAction(action),
        };
        return ProcessJson.Default.ToOutput(new DrainState(IsDrained, MemberLeases.CountApps(tx, Member), moves));
    }

    List<AppMove> Begin()
    {
        tx.Put(Key, tx.NextNumber());
        if (Pool is not null)
            HostedApps.Review(tx, Member);
        return Advance();
    }

    List<AppMove> Resume()
    {
        tx.Remove(Key);
        return [];
    }

    List<AppMove> Advance()
    {
        var members = Machines;
        if (Pool is null)
            RequireMajority(members);
        var here = MemberLeases.Apps(tx, Member).ConvertAll(serial => new ProcessRollouts(tx, serial));
        var moves = here.ConvertAll(app => MoveOf(app, members));
        var left = _request.Earlier.Select(one => one.App).Except(here.Select(one => one.App.Name));
        moves.AddRange(left.Select(ArrivalOf).OfType<AppMove>());
        var room = MovingMax - moves.Count(one => one.Step == DrainStep.Moving);
        var due = here.Zip(moves).Where(one => one.Second.Step is DrainStep.Retire or DrainStep.Restart);
        foreach (var (app, move) in due.Take(room))
        {
            if (move.Step == DrainStep.Restart)
                app.Restart();
            else
                Retire(app);
        }
        return moves;
    }

    AppMove? Rebalance()
    {
        var machines = Machines;
        if (IsDrained || !machines.Reachable.Contains(Member))
            return null;
        var rebalancing = new Rebalancing(tx, Member, machines);
        var current = _request.Earlier switch
        {
            [{ Step: DrainStep.Blocked }] or not [_] => null,
            [var earlier] => rebalancing.Continue(earlier) ?? ArrivalOf(earlier.App),
        };
        return current ?? rebalancing.BeginNext(_request.Tried ?? []);
    }

    void RequireMajority(MemberReach members)
    {
        var staying = members.Reachable.Except(members.Drained).Except(_request.Unready).Count();
        if ((members.Count / 2) + 1 is var needed && staying < needed)
        {
            throw new Refusal(DrainCalls.NoMajority,
                $"{staying} of {members.Count} servers would be left in service, and writes need {needed}");
        }
    }

    AppMove MoveOf(ProcessRollouts app, MemberReach members)
    {
        if (_request.Earlier.FirstOrDefault(one => one.App == app.App.Name) is { Step: DrainStep.Blocked } blocked)
            return blocked;
        var step = DrainRules.StepOf(app.Plan, Member, members);
        var problem = step switch
        {
            DrainStep.Blocked => InstancePlacement.Problem(app.Plan, app.Plan.Live!),
            DrainStep.Restart when ProcessRows.LastOutcome(tx, app.App.Serial) is { } last
                && last.Id > tx.Get<long>(Key) => last.Error,
            _ => null,
        };
        return new(app.App.Name, problem is null ? step : DrainStep.Blocked, problem);
    }

    /// <summary>Null once an app that has left is ready. Until then, it may be declined and come back.</summary>
    AppMove? ArrivalOf(string name)
    {
        var plan = AppRows.Find(tx, name) is { } app ? ProcessRows.Plan(tx, app.Serial) : null;
        var starting = plan?.Instances.Find(one => one.Generation == plan.Live
            && one is { Member: not null, IsOneOff: false, Goal: not InstanceGoal.Stop }
            && one.State != InstanceState.Ready);
        return starting is null ? null : InstanceBackoff.IsCrashLoop(starting.Status)
            ? new(name, DrainStep.Blocked, $"it has moved, but keeps failing: {starting.Status.Error}")
            : new(name, DrainStep.Moving);
    }

    void Retire(ProcessRollouts app)
    {
        foreach (var instance in app.Plan.Instances.Where(one => one.Member == Member))
            app.Plan = app.Plan.Retire(instance);
        app.Commit();
    }
}
