using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Keeps the pieces of the stripes that are retired while it exists, for a recovery point.</summary>
/// <param name="Id">Random and used once.</param>
/// <param name="Base">For an incremental recovery point, the full one with which its segments begin.</param>
sealed record StoragePin(Bytes32 Id, ulong Number, Instant? Completed = null, ulong? Base = null)
{
    /// <summary>The oldest recovery point whose segments this one needs.</summary>
    public ulong Oldest => Base ?? Number;
}

/// <summary>Writes and reads the atoms of stripes, holders, pins and the code. Setting a register of a removed stripe
/// or pin has no effect.</summary>
static class StorageAtoms
{
    static readonly Bytes32 Holders = Property("holders"), Retired = Property("retired"), Record = Property("holder"),
        Code = Property("code"), Completed = Property("completed"), Choice = Property("market"),
        Fence = Property("fence"), Intent = Property("amendment"), Checkpoint = Property("checkpoint"),
        Base = Property("base"), Voucher = Property("voucher"),
        MarketAddress = new PrefixHash("QA/os/market/v1").Of(ReadOnlySpan<byte>.Empty);

    static readonly PrefixHash HolderAddress = new("QA/os/holder/v1"), IntentAddress = new("QA/os/amendment/v1"),
        VoucherAddress = new("QA/os/voucher/v1");

    /// <summary>The vertex with the code. It exists from the first holder on, and is never removed.</summary>
    public static AtomKey Root { get; } = KeyOf(new PrefixHash("QA/os/storage/v1").Of(ReadOnlySpan<byte>.Empty));

    static AddAtom AddRoot => Add(Root.Id.Data, Vocabulary.Storage, []);

    public static AtomKey KeyOf(Bytes32 address) => AtomKey.Vertex(Vocabulary.App, address);

    /// <summary>Adds a stripe without its registers.</summary>
    public static OpBody AddStripe(Stripe stripe) => Add(stripe.Id, Vocabulary.Stripe, Fields.Join(stripe.WriteBody));

    public static OpBody SetHolders(Bytes32 stripe, IReadOnlyList<Bytes32> holders)
        => Set(stripe, Holders, writer => Stripe.WriteKeys(writer, holders));

    public static OpBody Retire(Bytes32 stripe, StripeRetirement retired)
        => Set(stripe, Retired, writer => Stripe.WriteRetirement(writer, retired));

    /// <summary>Removes a stripe or a pin.</summary>
    public static OpBody Remove(Bytes32 id) => new RemoveAtom(KeyOf(id), 0);

    public static OpBody AddPin(StoragePin pin)
        => Add(pin.Id, Vocabulary.Pin, Fields.Join(writer => writer.U64(pin.Number)));

    public static OpBody CompletePin(Bytes32 pin, Instant at)
        => new SetValue(KeyOf(pin), 0, Completed, Value.OfI64(at.Ticks));

    public static OpBody SetPinBase(Bytes32 pin, ulong number)
        => new SetValue(KeyOf(pin), 0, Base, Value.OfI64((long)number));

    /// <summary>Adds or replaces a holder.</summary>
    public static IReadOnlyList<OpBody> SetHolder(HolderRecord holder)
    {
        var address = HolderAddress.Of(holder.Key.ToArray());
        return [AddRoot, Add(address, Vocabulary.Holder, holder.Key.ToArray()), Set(address, Record, holder.Write)];
    }

    /// <summary>A holder's vertex, which stays after its removal.</summary>
    public static AtomKey HolderKey(Bytes32 key) => KeyOf(HolderAddress.Of(key.ToArray()));

    public static OpBody RemoveHolder(Bytes32 key) => new SetValue(HolderKey(key), 0, Record, null);

    public static IReadOnlyList<OpBody> SetCode(ErasureCode code)
        => [AddRoot, new SetValue(Root, 0, Code, Value.OfText(code.ToString()))];

    /// <summary>Members then keep all new blocks.</summary>
    public static OpBody ClearCode() => new SetValue(Root, 0, Code, null);

    /// <summary>It is a vertex of its own, which recovery points copy like any other.</summary>
    public static IReadOnlyList<OpBody> SetMarket(MarketChoice market)
        => [AddRoot, Add(MarketAddress, Vocabulary.StorageMarket, []), Set(MarketAddress, Choice, market.Write)];

    public static OpBody SetCheckpoint(TrustedCheckpoint checkpoint)
        => Set(MarketAddress, Checkpoint, checkpoint.Write);

    /// <summary>Recovery points leave it out.</summary>
    /// <param name="fence">Null lifts it, and leaves an empty value.</param>
    public static OpBody SetFence(AccountFence? fence) => Set(Root.Id.Data, Fence, writer => fence?.Write(writer));

    /// <summary>Each member has its own vertex for a holder, so writes never compete.</summary>
    public static IReadOnlyList<OpBody> SetIntent(AmendmentIntent intent)
    {
        var address = IntentAddress.Of(CatalogTable.Pair(intent.Holder, intent.Member));
        return [Add(address, Vocabulary.Amendment, []), Set(address, Intent, intent.Write)];
    }

    /// <summary>Recovery points leave it out.</summary>
    public static IReadOnlyList<OpBody> SetVoucher(VoucherRecord record)
    {
        var address = VoucherAddress.Of(CatalogTable.Pair(record.Market, record.Holder));
        return [Add(address, Vocabulary.Voucher, []), Set(address, Voucher, record.Write)];
    }

    /// <summary>Like the other readers, null for an atom that is removed, malformed or of another type.</summary>
    public static Stripe? ReadStripe(AtomHistory? atom)
    {
        if (atom is not { IsAlive: true, Content: { TypeIri: Vocabulary.Stripe } content })
            return null;
        var stripe = Parse(content.Body.Span, (ref reader) => Stripe.ReadBody(ref reader, content.Id.Data));
        var holders = Parse(BytesOf(atom, Holders), Stripe.ReadKeys);
        return stripe is null ? null : stripe with
        {
            Holders = holders?.Length == stripe.Roots.Count ? holders : null,
            Retired = Parse<StripeRetirement?>(BytesOf(atom, Retired), static (ref r) => Stripe.ReadRetirement(ref r)),
        };
    }

    /// <summary>The pieces of a stripe that has a tombstone; none for any other atom.</summary>
    public static IReadOnlyList<Bytes32> ReadRemovedPieces(AtomHistory? atom)
        => atom is { IsAlive: false, Content: { TypeIri: Vocabulary.Stripe } content }
            ? Parse(content.Body.Span, (ref reader) => Stripe.ReadBody(ref reader, content.Id.Data))?.Roots ?? []
            : [];

    public static HolderRecord? ReadHolder(AtomHistory? atom)
        => atom is { IsAlive: true, Content.TypeIri: Vocabulary.Holder }
            ? Parse(BytesOf(atom, Record), HolderRecord.Read)
            : null;

    public static StoragePin? ReadPin(AtomHistory? atom)
        => atom is { IsAlive: true, Content: { TypeIri: Vocabulary.Pin } content }
            ? Parse(content.Body.Span, (ref reader) => new StoragePin(content.Id.Data, reader.U64(),
                atom.Get(Completed) is { Tag: ValueTag.I64 } at ? new Instant(at.AsI64()) : null,
                atom.Get(Base) is { Tag: ValueTag.I64 } first ? (ulong)first.AsI64() : null))
            : null;

    public static ErasureCode? ReadCode(AtomHistory? atom)
        => ErasureCode.TryParse(atom?.Get(Code)?.ToString(), out var code) ? code : null;

    public static MarketChoice? ReadMarket(AtomHistory? atom)
        => atom is { IsAlive: true } && Parse(BytesOf(atom, Choice), MarketChoice.Read) is { } choice
            ? choice with { Checkpoint = Parse(BytesOf(atom, Checkpoint), TrustedCheckpoint.Read) } : null;

    public static AccountFence? ReadFence(AtomHistory? root)
        => root is null ? null : Parse(BytesOf(root, Fence), AccountFence.Read);

    public static bool WasFenced(AtomHistory? root) => root?.Get(Fence) is not null;

    public static AmendmentIntent? ReadIntent(AtomHistory? atom)
        => atom is null ? null : Parse(BytesOf(atom, Intent), AmendmentIntent.Read);

    public static VoucherRecord? ReadVoucher(AtomHistory? atom)
        => atom is null ? null : Parse(BytesOf(atom, Voucher), VoucherRecord.Read);

    static Bytes32 Property(string name) => Names.PropertyId(Vocabulary.OsxPrefix + name);

    static AddAtom Add(Bytes32 address, string type, byte[] body)
        => new(AtomContent.ChosenVertex(Vocabulary.App, address, 0, type, body));

    static SetValue Set(Bytes32 address, Bytes32 property, Action<CanonicalWriter> write)
        => new(KeyOf(address), 0, property, Value.OfBytes(Fields.Join(write)));

    static ReadOnlySpan<byte> BytesOf(AtomHistory atom, Bytes32 property)
        => atom.Get(property) is { Tag: ValueTag.Bytes } value ? value.Body.Span[sizeof(uint)..] : [];

    static T? Parse<T>(ReadOnlySpan<byte> bytes, CanonicalRead<T> read)
    {
        var reader = new CanonicalReader(bytes);
        var value = read(ref reader);
        return reader.Complete ? value : default;
    }
}
