using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Oblivious;

/// <summary>The record source for oblivious lookups: atoms keyed by the first 64 bits of their address, and each
/// hyperedge's members as a list. Tables span all shards, since naming one would leak bits of the address's hash, and
/// an address prefix does not determine the shard.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class AtomRecords(ShardPlacement placement, AtomMap[] shards) : IRecordSource
{
    static readonly OsSchema Rules = new();

    /// <summary>The keys of the records that a changed atom affects.</summary>
    public static IEnumerable<ulong> KeysOf(AtomContent content)
    {
        yield return content.Id.Data.Prefix;
        if (content.TypeIri == Vocabulary.File && FileBody.TryRead(content.Body.Span, out var file))
            yield return Vocabulary.ObjectAddress(file.Bucket, file.Name).Prefix;
    }

    public void Take(uint shard, AtomMap atoms) => shards[placement.IndexOf(shard)] = atoms;

    public AtomSheets Find(AddressDigits address) => new([.. Matching(address).Select(SheetOf)]);

    public IEnumerable<KeyedRecord>? Records(Func<ulong, bool> isWanted, int countMax)
    {
        var keys = new List<AtomKey>();
        foreach (var atom in Scan(isWanted))
        {
            if (keys.Count == countMax)
                return null;
            keys.Add(atom.Key);
        }
        return keys.GroupBy(static key => key.Id.Data.Prefix,
            (prefix, alike) => new KeyedRecord(prefix, AtomSheet.Pack([.. alike.Select(key => SheetOf(At(key)!))])));
    }

    public IReadOnlyList<byte[]>? ListOf(string name)
        => AddressDigits.Parse(name) is { } address
            && Matching(address).Where(static atom => atom.Key.Kind == AtomKind.Hyperedge).ToArray() is [var edge]
            ? [.. edge.Content!.Members.Select(MemberSheet.Pack)]
            : null;

    // The vertex of a deleted object or bucket stays for a while, with an empty register.
    static bool IsThere([NotNullWhen(true)] AtomHistory? atom)
        => atom is { IsAlive: true, Content: { } content }
            && (Rules.RegisterOf(content.TypeIri) is not { } register || atom.Get(register) is not null);

    AtomHistory? At(AtomKey key)
        => shards[placement.IndexOf(placement.ShardOf(key.Id.Data))].Find(key) is var atom && IsThere(atom)
            ? atom
            : null;

    // A shard orders its atoms by a hash of the whole key, so a prefix search needs a full scan.
    IEnumerable<AtomHistory> Scan(Func<ulong, bool> isWanted)
        => shards.SelectMany(shard => shard.Atoms
            .Where(atom => isWanted(atom.Key.Id.Data.Prefix)).Select(atom => atom.Read(shard.Words))).Where(IsThere);

    IEnumerable<AtomHistory> Matching(AddressDigits address)
        => Bytes32.TryParse(address.Text, out var whole)
            ? new[] { At(AtomKey.Vertex(placement.App, whole)), At(AtomKey.Hyperedge(placement.App, whole)) }
                .OfType<AtomHistory>()
            : Scan(address.Key.Equals).Where(atom => address.Begin(atom.Key.Id.Data.ToString()));

    AtomSheet SheetOf(AtomHistory atom)
    {
        var content = atom.Content!;
        IEnumerable<KeyValuePair<string, string>> pairs = OsSchema.Describe(content, atom.Get);
        // A name's record includes its File, since a second lookup would reveal that the first was a hit.
        if (content.TypeIri == Vocabulary.ObjectName
            && atom.Get(Vocabulary.Current) is { Tag: ValueTag.AtomRef } current && At(current.AsAtom()) is { } file)
            pairs = pairs.UnionBy(OsSchema.Describe(file.Content!, file.Get), static pair => pair.Key);
        return new AtomSheet(content.Id.Data.ToString(), AtomSheet.NameOf(content.Kind), content.TypeIri,
            placement.ShardOf(content.Id.Data),
            [.. pairs.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
                .Select(static pair => new SheetProperty(pair.Key, pair.Value))], content.Members.Count);
    }
}
