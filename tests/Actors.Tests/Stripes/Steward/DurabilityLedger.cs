using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

sealed class DurabilityException(string message) : Exception(message);

/// <summary>Checks I14 without the catalog, in a stronger form: a released block has a living stripe that lacks only
/// pieces which a fault destroyed. A destructive op counts from the moment that it is issued, and any other op only
/// once a majority has it.</summary>
sealed class DurabilityLedger(List<ModelHolder> holders)
{
    static readonly OsSchema Rules = new();

    readonly Dictionary<AtomKey, AtomHistory> _atoms = [];
    readonly Dictionary<AtomKey, Stripe> _living = [];
    readonly Dictionary<AtomKey, Bytes32> _released = [];

    public HashSet<Bytes32> Destroyed { get; } = [];

    /// <summary>The stripes of each kept recovery point.</summary>
    public Dictionary<Bytes32, Stripe[]> Pinned { get; } = [];

    public bool IsEnabled { get; set; } = true;

    public bool IsReleased(Bytes32 block) => _released.ContainsValue(block);

    public void OnIssued(Op[] ops)
    {
        var retired = ((SetValue)StorageAtoms.Retire(default, default)).PropertyId;
        foreach (var op in ops.Where(op
            => op.Body is RemoveAtom || StripedMark.IsSetBy(op.Body) || (op.Body as SetValue)?.PropertyId == retired))
            Apply(op);
        Check();
    }

    public void Apply(Op op)
    {
        var atom = _atoms[op.Key] = _atoms.GetValueOrDefault(op.Key)?.With(op) ?? AtomHistory.Of(op);
        _living.Remove(op.Key);
        _released.Remove(op.Key);
        if (StorageAtoms.ReadStripe(atom) is { IsLiving: true } stripe)
            _living[op.Key] = stripe;
        else if (atom is { IsAlive: true, IsStriped: true, Content: { } content })
            _released[op.Key] = Rules.BlobOf(content)!.Value.Hash;
    }

    public void Check()
    {
        if (!IsEnabled)
            return;
        var safe = _living.Values.Where(IsIntact).SelectMany(stripe => stripe.Blocks).Select(block => block.Hash);
        if (_released.Values.Except(safe).ToList() is [var lost, ..])
            throw new DurabilityException($"the released block {lost.ToShortString()} has no intact living stripe");
        if (Pinned.Values.SelectMany(stripes => stripes).FirstOrDefault(stripe => !IsIntact(stripe)) is { } needed)
            throw new DurabilityException($"a recovery point lost pieces of stripe {needed.Id.ToShortString()}");
    }

    bool IsIntact(Stripe stripe)
    {
        var absent = stripe.Roots.Where(root => !holders.Exists(holder => holder.Has(root))).ToList();
        return absent.Count <= stripe.Code.Parity && absent.TrueForAll(Destroyed.Contains);
    }
}
