using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services;

/// <summary>Mirrors queues, keys and other resources into the hypergraph: a vertex's body is the name, and one register
/// holds the non-secret attributes as JSON. The service table is the source of truth. A transaction records its change
/// in an outbox row, which stays until the shards have it.</summary>
static class Resources
{
    public const string Queue = Vocabulary.OsPrefix + "Queue", Key = Vocabulary.OsPrefix + "Key";
    public const string Schedule = Vocabulary.OsxPrefix + "Schedule", AccessKey = Vocabulary.OsxPrefix + "AccessKey";

    /// <summary>The resource exists while this register has a value.</summary>
    public static readonly Wire.Bytes32 Attributes = Names.PropertyId(Vocabulary.OsxPrefix + "attributes");

    const string Prefix = "vertex/";
    const int NotesAtOnce = 64;

    /// <summary>Lists the outbox. Pass the response to <see cref="OpsOf"/>, then to <see cref="Done"/>.</summary>
    public static Call Pending => Call.Of(Call.Inner, nameof(Pending), []);

    public static bool IsType(string typeIri) => typeIri is Queue or Key or Schedule or AccessKey;

    public static bool ArePending(Rows rows) => rows.CountUnder(Prefix) > 0;

    public static Call Done(Answer pending) => new(Call.Inner, nameof(Done), Call.Root, "", pending.Output);

    public static IEnumerable<OpBody> OpsOf(Answer pending)
    {
        foreach (var (id, note) in pending.Open())
        {
            var (parts, text) = (id.Split(' ', 2), (string)note!);
            var vertex = AtomContent.ChosenVertex(
                Vocabulary.App, new PrefixHash("QA/os/resource/v1").Of(Encoding.UTF8.GetBytes(id)), 0, parts[0],
                Encoding.UTF8.GetBytes(parts[1]));
            yield return new AddAtom(vertex);
            yield return new SetValue(vertex.Key, 0, Attributes, text.Length == 0 ? null : Value.OfText(text));
        }
    }

    /// <summary>The attributes in the register, by prefixed name; empty if another writer stored something
    /// else.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Properties(Value? register)
    {
        try
        {
            var fields = Input.Parse(register is { Tag: ValueTag.Text } text ? text.Body.Span[sizeof(uint)..] : []);
            return [.. fields.Names.Select(name => KeyValuePair.Create(name, fields.Text(name) ?? ""))];
        }
        catch (Refusal)
        {
            return [];
        }
    }

    /// <param name="properties">Null for a deleted resource.</param>
    internal static void Mirror(this TableTransaction tx, string type, string name, JsonObject? properties)
        => tx.Put($"{Prefix}{type} {name}", properties?.Tidy().ToJsonString() ?? "");

    internal static JsonObject ListPending(TableTransaction tx) => tx.Rows.Under(Prefix).Take(NotesAtOnce)
        .Select(row => KeyValuePair.Create(row.Key[Prefix.Length..], tx.Read<string>(row))).ToJson();

    internal static JsonObject Forget(TableTransaction tx, Input shown)
    {
        foreach (var id in shown.Names.Where(id => tx.Get<string>(Prefix + id) == shown.Text(id, int.MaxValue)))
            tx.Remove(Prefix + id);
        return [];
    }
}
