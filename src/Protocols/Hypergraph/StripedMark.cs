using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The register that says that holders keep an atom's blob, so that replicas need not. It is never cleared.
/// It names no stripe, because a late write could name a deleted one.</summary>
static class StripedMark
{
    public static readonly Bytes32 Property = Names.PropertyId("urn:quilactors:os-ext#striped");

    public static OpBody Set(AtomKey atom) => new SetValue(atom, 0, Property, Value.OfBool(true));

    public static bool IsSetBy(OpBody op) => op is SetValue { Value: not null } set && set.PropertyId == Property;
}
