using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>An app of counters. Each addition has a unique token, and reports its total to a queue and to a second
/// actor. None of it is idempotent, so anything that the platform repeats or loses is visible.</summary>
static class CounterApp
{
    public const string Name = "counters", Queue = "totals", Counter = "Counter", Ledger = "Ledger";

    public static AppManifest Manifest { get; } = new()
    {
        Name = Name,
        Main = "index.js",
        Bindings =
        [
            new(Counter, BindingKind.Actor, Counter), new(Ledger, BindingKind.Actor, Ledger),
            new(Queue, BindingKind.Queue, Queue),
        ],
    };

    /// <summary>The payload that makes the app pass a message to an actor. Its output has <c>result</c>, or
    /// <c>code</c> and <c>message</c>.</summary>
    public static JsonObject Request(
        string id, string method, string token = "", string op = ActorMessage.CallOp, string className = Counter)
        => new() { ["op"] = op, ["class"] = className, ["id"] = id, ["method"] = method, ["token"] = token };

    public static async Task<GuestMessage> HandleAsync(SimGuest guest) => SimGuest.Output(
        guest.Event.Text("method") switch
        {
            null => await ForwardAsync(guest, guest.Json!),
            "add" => await AddAsync(guest, ArgumentOf(guest)),
            "fail" => throw new InvalidOperationException($"{await AddAsync(guest, ArgumentOf(guest))} is discarded"),
            "arm" => await ArmAsync(guest),
            "alarm" => await AddAsync(guest, $"{await guest.GetAsync("armed")}"),
            "total" => await guest.GetAsync("total") ?? 0,
            "record" => await RecordAsync(guest),
            "records" => await guest.GetAsync("records") ?? new JsonArray(),
            var other => throw new MissingMethodException(other),
        });

    static string ArgumentOf(SimGuest guest) => $"{guest.Json![0]}";

    static async Task<JsonNode> ForwardAsync(SimGuest guest, JsonNode request)
    {
        try
        {
            return new JsonObject
            {
                ["result"] = await guest.ActorAsync($"{request["op"]}", $"{request["class"]}", $"{request["id"]}",
                    $"{request["method"]}", new JsonArray((JsonNode)$"{request["token"]}")),
            };
        }
        catch (Refusal refusal)
        {
            return new JsonObject { ["code"] = refusal.Code, ["message"] = refusal.Message };
        }
    }

    static async Task<JsonNode> AddAsync(SimGuest guest, string token)
    {
        var (id, total) = (guest.Event.Required("id"), ((int?)await guest.GetAsync("total") ?? 0) + 1);
        await guest.PutAsync("total", total);
        await guest.SendAsync(Queue, new JsonArray(id, token, total).ToJsonString());
        await guest.ActorAsync(ActorMessage.SendOp, Ledger, id, "record", new JsonArray((JsonNode)total));
        return total;
    }

    /// <summary>Schedules an addition, unless one is scheduled.</summary>
    static async Task<JsonNode?> ArmAsync(SimGuest guest)
    {
        if ((await guest.AskAsync("storage.getAlarm")).ParseHead().Has("time"))
            throw new InvalidOperationException("the alarm is set");
        await guest.PutAsync("armed", ArgumentOf(guest));
        await guest.AskAsync("storage.setAlarm", new() { ["time"] = guest.Now + 3_000 });
        return null;
    }

    static async Task<JsonNode?> RecordAsync(SimGuest guest)
    {
        var records = (await guest.GetAsync("records"))?.AsArray() ?? [];
        records.Add(guest.Json![0]!.DeepClone());
        await guest.PutAsync("records", records);
        return null;
    }
}
