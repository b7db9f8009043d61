using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Who signed a holder's piece list.</summary>
enum ListOrigin
{
    /// <summary>The members' intents do not tell.</summary>
    Unverified,

    /// <summary>These members, or those that they have superseded.</summary>
    Own,

    /// <summary>Members with data that these lack.</summary>
    Foreign,
}

/// <summary>A write-ahead record of the last piece list that one member signed for one holder. A majority has it before
/// the signature exists, so a signed list that no intent covers comes from another copy of the account.</summary>
/// <param name="Floor">Covers all revisions up to this one. It never falls, since a holder may show an old list.
/// </param>
/// <param name="ListRoot">Tells apart two copies of the account that attempt the same revision.</param>
sealed record AmendmentIntent(Bytes32 Holder, Bytes32 Member, ulong Floor, ulong Revision, Bytes32 ListRoot)
{
    const byte Version = 1;

    /// <summary>Unrecorded lists are tolerated until a member records a higher revision.</summary>
    public bool IsProvisional { get; init; }

    ulong Highest => Math.Max(Floor, Revision);

    /// <param name="intents">All of this holder.</param>
    /// <param name="areComplete">Every list of this epoch should have an intent.</param>
    public static ListOrigin OriginOf(
        DealManifest? list, IReadOnlyList<AmendmentIntent> intents, uint epoch, bool areComplete)
    {
        if (list is null || list.Epoch < epoch || intents.Any(intent => intent.Names(list)))
            return ListOrigin.Own;
        // A holder that has lost its list repeats revisions, so the floor no longer shows who signed a later one.
        if (intents.Any(intent => intent.Revision < list.Revision && list.Revision <= intent.Floor))
            return ListOrigin.Unverified;
        if (intents.Any(intent => list.Revision <= intent.Floor))
            return ListOrigin.Own;
        var newest = intents.MaxBy(static intent => (intent.Highest, intent.IsProvisional));
        return newest?.IsProvisional ?? !areComplete ? ListOrigin.Unverified : ListOrigin.Foreign;
    }

    /// <summary>An intent that covers this list, and all that these intents cover.</summary>
    public static AmendmentIntent Adopt(Bytes32 holder, Bytes32 member, IEnumerable<AmendmentIntent> intents, Deal list)
        => new(holder, member, intents.Select(static intent => intent.Highest).Append(list.Revision).Max(),
            list.Revision, list.Pieces.Root);

    /// <summary>A member's intent to amend a list.</summary>
    public static AmendmentIntent Next(
        Bytes32 holder, Bytes32 member, IEnumerable<AmendmentIntent> intents, Deal list, PieceChanges changes)
        => Adopt(holder, member, intents.Where(intent => intent.Member == member), list) with
        {
            Revision = list.Revision + 1,
            ListRoot = list.Pieces.With(changes).Root,
        };

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(Holder);
        writer.B32(Member);
        writer.U64(Floor);
        writer.U64(Revision);
        writer.B32(ListRoot);
        writer.Flag(IsProvisional);
    }

    public static AmendmentIntent Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new AmendmentIntent(reader.B32(), reader.B32(), reader.U64(), reader.U64(), reader.B32())
        {
            IsProvisional = reader.Flag(),
        };
    }

    bool Names(DealManifest list) => (list.Revision, list.ListRoot) == (Revision, ListRoot);
}
