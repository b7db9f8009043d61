using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Leases;

sealed record LeaseRow(string Name, Hold Hold);

/// <summary>Named leases, each with one holder at a time. A free lease has no row.</summary>
sealed class LeaseService(Turn turn, Input input)
{
    public const string Alarm = "lease", Prefix = "lease/";

    const int LeasesMax = 100_000;

    string Name => input.Name("Name", 256, "_-.:/");

    LeaseRow? Held
        => turn.Get<LeaseRow>(Prefix + Name) is { } lease && lease.Hold.MillisecondsLeft(turn) > 0 ? lease : null;

    Hold Own => Hold.TokenIn(input) is var token && Held?.Hold is { } hold && hold.Token == token ? hold
        : throw new Refusal("ConflictException", $"the lease {Name} is not held under the token {token}");

    public static void OnAlarm(Turn turn, string name)
    {
        var hold = turn.Get<LeaseRow>(Prefix + name)!.Hold;
        new LeaseService(turn, default).Save(name, hold.MillisecondsLeft(turn) > 0 ? hold.Timed(turn) : null);
    }

    public JsonObject Run(string action) => action switch
    {
        "Acquire" => Held is { } other ? Await(other) : Acquire(),
        "Renew" => Save(Name, Own.Renewed(turn, input)),
        "Release" when Own is var _ => Save(Name, null),
        "List" when turn.Page<LeaseRow>(
            Prefix, input.Text("NextToken"), 1_000, lease => lease.Hold.MillisecondsLeft(turn) > 0) is var page
            => new() { ["Leases"] = page.Items.ToJson(View), ["NextToken"] = page.Next },
        _ => throw Refusal.UnknownAction(action),
    };

    JsonObject Acquire()
    {
        turn.RequireFewer(Prefix, LeasesMax, "leases");
        return Save(Name, Hold.Begin(turn, input));
    }

    JsonObject Await(LeaseRow other)
    {
        turn.Waits = (Prefix + Name, Hold.WaitIn(input));
        throw new Refusal("ConflictException",
            $"{other.Hold.Owner} holds the lease {Name} for {other.Hold.MillisecondsLeft(turn) / 1e3:0.#} s more");
    }

    JsonObject Save(string name, Hold? hold)
    {
        turn.ClearAlarm(turn.Get<LeaseRow>(Prefix + name)?.Hold.Due ?? 0, Alarm, name);
        if (hold is null)
        {
            turn.Remove(turn.Wakes = Prefix + name);
            return [];
        }
        turn.Put(Prefix + name, new LeaseRow(name, hold));
        turn.SetAlarm(hold.Due, Alarm, name);
        return View(new LeaseRow(name, hold));
    }

    JsonObject View(LeaseRow lease) => new()
    {
        [nameof(Name)] = lease.Name,
        ["Owner"] = lease.Hold.Owner,
        ["Token"] = lease.Hold.Token,
        ["SecondsLeft"] = lease.Hold.MillisecondsLeft(turn) / 1e3,
    };
}
