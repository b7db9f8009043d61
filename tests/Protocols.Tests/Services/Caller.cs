using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>A client of one service, at one node.</summary>
sealed record Caller(TableWorld World, string Service)
{
    readonly KeyPairCache _shelf = new();
    readonly SeededBytes _bytes = new(7);

    public TableWorld.Node Node { get; init; } = World.Nodes[0];

    public string User { get; init; } = Call.Root;

    public RequestContext? Context { get; init; }

    /// <summary>False as on a network below level 9.</summary>
    public bool SaltsKeys { get; init; } = true;

    public Call CallOf(string action, object? input = null)
        => new(Service, action, User, "", input as byte[] ?? JsonSerializer.SerializeToUtf8Bytes(input ?? new { }))
        {
            Context = Context,
        };

    public Answer Ask(string action, object? input = null)
    {
        if (Service != "kms")
            return Node.Ask(CallOf(action, input));
        try
        {
            var plan = new KeyWork(CallOf(action, input), AccessKeyOwner.Root(""), World.Account, _shelf, _bytes.Next)
            { SaltsKeys = SaltsKeys }.Plan();
            return plan.Finish([.. plan.Questions.Select(Node.Ask)]);
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }

    public JsonObject Do(string action, object? input = null) => Ask(action, input).Open();

    /// <summary>It is refused with this code, and changes nothing.</summary>
    public void Refuses(string code, string action, object? input = null)
    {
        // This read waits for the entries that a new leader writes by itself.
        Node.Ask(TableRead.Where);
        var before = World.Leader.Log.Position;
        Assert.Equal(code, Ask(action, input).Code);
        Assert.Equal(before, World.Leader.Log.Position);
    }

    /// <summary>Sets the wall clocks ahead, and lets the alarms ring.</summary>
    public void Skip(double seconds)
    {
        World.Start = World.Start.AddSeconds(seconds);
        World.Run(0.6);
    }
}
