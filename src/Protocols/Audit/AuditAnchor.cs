using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Audit;

/// <summary>Both ends of a log, in a register of the shards. A majority stores it, and the shard's next entry commits
/// it to the chain.</summary>
/// <param name="Start">Retention may delete the batches up to here.</param>
/// <param name="Episode">The last loss of its disk that the node had detected when it wrote this.</param>
/// <param name="Breaks">What the node found wrong when it moved either end, which would otherwise hide it.</param>
sealed record AuditAnchor(AuditPosition Start, AuditPosition End, ulong Episode, IReadOnlyList<AuditFinding> Breaks)
{
    public const string Type = Vocabulary.OsxPrefix + "AuditAnchor";

    const int BreaksMax = 16, MessageBytesMax = 512;

    static readonly Bytes32 Register = Names.PropertyId(Vocabulary.OsxPrefix + "auditAnchor");

    public static AuditAnchor None { get; } = new(default, default, 0, []);

    public static Bytes32 AddressOf(AuditLogId log) => Kdf.Hash("qa/audit/anchor/v1\0"u8, log.ToArray());

    public static AuditAnchor Find(AtomMap shard, AuditLogId log)
        => shard.Find(AtomKey.Vertex(Vocabulary.App, AddressOf(log)))?.Get(Register) is { Tag: ValueTag.Bytes } value
            ? Fields.Split(value.Body.Span[sizeof(uint)..], Read) : None;

    public OpBody[] Writing(AuditLogId log)
    {
        var vertex = AtomContent.ChosenVertex(Vocabulary.App, AddressOf(log), 0, Type, log.ToArray());
        return [new AddAtom(vertex), new SetValue(vertex.Key, 0, Register, Value.OfBytes(Fields.Join(Write)))];
    }

    /// <summary>Records that the log does not continue from <see cref="End"/>. A disk loss explains that only if the
    /// node has detected one since it wrote this anchor.</summary>
    public AuditAnchor Discontinued(AuditFinding finding, ulong episode, Instant now)
        => With(episode == Episode || End == default ? finding with { Time = now } : new(now,
            $"the disk was wiped or restored; the log had {End.Records} records, the last of "
                + InstantConverter.ToText(End.Time), IsDiskLoss: true));

    /// <summary>Keeps the latest breaks of each sort, so that disk losses cannot displace tampering.</summary>
    public AuditAnchor With(AuditFinding finding) => this with
    {
        Breaks = [.. Breaks.Append(finding).OrderBy(static one => one.Time).GroupBy(static one => one.IsDiskLoss)
            .SelectMany(static sort => sort.TakeLast(BreaksMax / 2))],
    };

    public static AuditAnchor Read(ref CanonicalReader reader) => new(
        AuditPosition.Read(ref reader), AuditPosition.Read(ref reader), reader.U64(),
        reader.List(BreaksMax, 1, static (ref r) => new AuditFinding(new(r.I64()), r.Text(MessageBytesMax), r.Flag())));

    public void Write(CanonicalWriter writer)
    {
        Start.Write(writer);
        End.Write(writer);
        writer.U64(Episode);
        writer.Count(Breaks.Count);
        foreach (var finding in Breaks)
        {
            writer.I64(finding.Time.Ticks);
            writer.Text(finding.Message);
            writer.Flag(finding.IsDiskLoss);
        }
    }
}
