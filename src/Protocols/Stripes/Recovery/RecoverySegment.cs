using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os.Table;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Where an encrypted segment is stored.</summary>
/// <param name="Blocks">The hashes of its blocks, in order.</param>
sealed record SegmentLink(IReadOnlyList<Bytes32> Blocks, IReadOnlyList<Stripe> Stripes)
{
    public static SegmentLink Read(ref CanonicalReader reader)
        => new(Canonical.ReadHashes(ref reader, int.MaxValue), reader.List(int.MaxValue, Bytes32.Length, Stripe.Read));

    /// <summary>The same link with the holders that have its pieces now.</summary>
    public SegmentLink Locate(StripeCatalog catalog) => this with
    {
        Stripes = [.. Stripes.Select(stripe => catalog.Find(stripe.Id) is { Holders: not null } now ? now : stripe)],
    };

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteHashes(writer, Blocks);
        writer.Count(Stripes.Count);
        foreach (var stripe in Stripes)
            stripe.Write(writer);
    }
}

/// <summary>A part of a recovery point. Each segment links to the one written before, and the header to the last, so
/// neither the writer nor the reader holds more than one. The contents can be restored in any order.</summary>
sealed class RecoverySegment
{
    public SegmentLink? Previous { get; set; }

    /// <summary>The ops of each atom, beginning with the one that adds it.</summary>
    public List<OpBody[]> Atoms { get; private init; } = [];

    public List<Stripe> Stripes { get; private init; } = [];

    public List<Row> Rows { get; private init; } = [];

    /// <summary>The bucket and key of each object version that was left out.</summary>
    public List<string> Omitted { get; private init; } = [];

    public static RecoverySegment Read(ref CanonicalReader reader) => new()
    {
        Previous = reader.Flag() ? SegmentLink.Read(ref reader) : null,
        Atoms = [.. reader.List(int.MaxValue, Op.CoveredBytesMin, ReadAtom)],
        Stripes = [.. reader.List(int.MaxValue, Bytes32.Length, Stripe.Read)],
        Rows = [.. Row.ReadAll(ref reader)],
        Omitted = [.. reader.List(int.MaxValue, sizeof(uint), static (ref r) => r.Text(int.MaxValue))],
    };

    public void Write(CanonicalWriter writer)
    {
        writer.Flag(Previous is not null);
        Previous?.Write(writer);
        writer.Count(Atoms.Count);
        foreach (var atom in Atoms)
        {
            writer.Count(atom.Length);
            foreach (var op in atom)
                Op.Cover(op, 0, Bytes32.Zero).WriteCovered(ref writer);
        }
        writer.Count(Stripes.Count);
        foreach (var stripe in Stripes)
            stripe.Write(writer);
        Row.WriteAll(writer, Rows);
        writer.Count(Omitted.Count);
        foreach (var name in Omitted)
            writer.Text(name);
    }

    static OpBody[] ReadAtom(ref CanonicalReader reader)
        => reader.List(int.MaxValue, Op.CoveredBytesMin, static (ref r) => Op.ReadCovered(ref r, Bytes32.Zero).Body);
}
