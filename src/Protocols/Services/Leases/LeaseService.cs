using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Leases;

sealed record LeaseRow(string Name, LeaseGrant Hold);

/// <summary>Named leases, each with one holder at a time. A free lease has no row.</summary>
sealed class LeaseService(TableTransaction tx, Input input)
{
    public const string Alarm = "lease", Prefix = "lease/";

    const int LeasesMax = 100_000;

    string Name => input.Name("Name", 256, "_-.:/");

    LeaseRow? Held
        => tx.Get<LeaseRow>(Prefix + Name) is { } lease && lease.Hold.MillisecondsLeft(tx) > 0 ? lease : null;

    LeaseGrant Own => LeaseGrant.TokenIn(input) is var token && Held?.Hold is { } hold && hold.Token == token ? hold
        : throw new Refusal("ConflictException", $"the lease {Name} is not held under the token {token}");

    public static void OnAlarm(TableTransaction tx, string name)
    {
        var hold = tx.Get<LeaseRow>(Prefix + name)!.Hold;
        new LeaseService(tx, default).Save(name, hold.MillisecondsLeft(tx) > 0 ? hold.Timed(tx) : null);
    }

    public JsonObject Run(string action) => action switch
    {
        "Acquire" => Held is { } other ? Await(other) : Acquire(),
        "Renew" => Save(Name, Own.Renewed(tx, input)),
        "Release" when Own is var _ => Save(Name, null),
        "List" when tx.Page<LeaseRow>(
            Prefix, input.Text("NextToken"), 1_000, lease => lease.Hold.MillisecondsLeft(tx) > 0) is var page
            => new() { ["Leases"] = page.Items.ToJson(View), ["NextToken"] = page.Next },
        _ => throw Refusal.UnknownAction(action),
    };

    JsonObject Acquire()
    {
        tx.RequireFewer(Prefix, LeasesMax, "leases");
        return Save(Name, LeaseGrant.Begin(tx, input));
    }

    JsonObject Await(LeaseRow other)
    {
        tx.Waits = (Prefix + Name, LeaseGrant.WaitIn(input));
        throw new Refusal("ConflictException",
            $"{other.Hold.Owner} holds the lease {Name} for {other.Hold.MillisecondsLeft(tx) / 1e3:0.#} s more");
    }

    JsonObject Save(string name, LeaseGrant? hold)
    {
        tx.ClearAlarm(tx.Get<LeaseRow>(Prefix + name)?.Hold.Due ?? 0, Alarm, name);
        if (hold is null)
        {
            tx.Remove(Prefix + name);
            tx.Wake(Prefix + name);
            return [];
        }
        tx.Put(Prefix + name, new LeaseRow(name, hold));
        tx.SetAlarm(hold.Due, Alarm, name);
        return View(new LeaseRow(name, hold));
    }

    JsonObject View(LeaseRow lease) => new()
    {
        [nameof(Name)] = lease.Name,
        ["Owner"] = lease.Hold.Owner,
        ["Token"] = lease.Hold.Token,
        ["SecondsLeft"] = lease.Hold.MillisecondsLeft(tx) / 1e3,
    };
}
