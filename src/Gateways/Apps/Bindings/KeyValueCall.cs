using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Stores;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Apps;

/// <summary>One operation of a guest on a key-value store in its graph.</summary>
sealed class KeyValueCall(HostCall call, SparqlRequest request, QueryContext turn)
{
    public const string GetOp = "graph.get", SetOp = "graph.set", CompareAndSetOp = "graph.compareAndSet";

    const int EntryIdChars = 24;

    public async Task<GuestMessage> RunAsync()
    {
        var sparql = new KeyValueSparql(Field("store") ?? KeyValueSparql.DefaultStore);
        var key = Field("key") ?? throw Input.Wrong("key", "a string");
        if (call.Op == GetOp)
            return GuestMessage.Of(new JsonObject { ["value"] = await SelectAsync(sparql.Get(key)) }.Tidy());
        var (expected, value) = (Field("expected"), Field("value"));
        var entryId = RandomNumberGenerator.GetHexString(EntryIdChars, lowercase: true);
        var isDone = call.Op == SetOp ? await UpdateAsync(sparql.Set(key, value, entryId), Atomicity.Default)
            : expected is null && value is null ? await SelectAsync(sparql.Get(key)) is null
            : await UpdateAsync(sparql.CompareAndSet(key, expected, value, entryId), Atomicity.Required);
        return GuestMessage.Of(new() { ["done"] = isDone });
    }

    string? Field(string name) => call.Head.Text(name, HypergraphLimits.BodyBytesMax);

    async Task<string?> SelectAsync(string text)
    {
        var query = await turn.ComputeAsync(() => new ParsedQuery(text, request));
        return await turn.ReadAsync(source => query.Select(source).FirstOrDefault()?[0]?.Text);
    }

    /// <returns>Whether it changed anything.</returns>
    async Task<bool> UpdateAsync(string text, Atomicity atomicity)
    {
        var update = await turn.ComputeAsync(() => new Update(text, request));
        var stored = await turn.ChangeAsync(update.Run, update.Reads, atomicity);
        return stored.Inserted + stored.Deleted > 0;
    }
}
