using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>Cards in the hypergraph: a vertex for each node, with its newest card in a register. Every member holds all
/// of them, so nobody sees whose card is looked up.</summary>
static class CardAtoms
{
    public const string Type = Vocabulary.OsxPrefix + "Card";

    static readonly Bytes32 Register = Names.PropertyId(Vocabulary.OsxPrefix + "card");

    public static IReadOnlyList<OpBody> Publishing(Card card)
    {
        var vertex = AtomContent.ChosenVertex(Vocabulary.App, Card.AddressOf(card.Node), 0, Type, card.Node.ToArray());
        return [new AddAtom(vertex), new SetValue(vertex.Key, 0, Register, Value.OfBytes(Fields.Join(card.Write)))];
    }

    /// <summary>The unverified card stored for a node; empty if there is none.</summary>
    public static ReadOnlySpan<byte> Find(AtomMap atoms, Bytes32 node)
        => atoms.Find(AtomKey.Vertex(Vocabulary.App, Card.AddressOf(node)))?.Get(Register)
            is { Tag: ValueTag.Bytes } value ? value.Body.Span[sizeof(uint)..] : [];
}
