using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Quotas;

/// <summary>The most bytes that a bucket, a user or a role may store. It is the register of a vertex of its own, so
/// deleting a bucket and creating it again does not lift it.</summary>
/// <param name="Subject">A bucket's name, or the id of a user or role. Only ids have capital letters.</param>
/// <param name="Kind">"bucket", "user" or "role".</param>
/// <param name="Name">The subject's name when the quota was set.</param>
sealed record StorageQuota(string Subject, string Kind, string Name, long Bytes)
{
    public const string Type = Vocabulary.OsxPrefix + "Quota";

    /// <summary>The system metadata name of the id of the user or role that uploaded an object. An object
    /// without it counts for no user's quota.</summary>
    public const string OwnerNote = ObjectRules.NotePrefix + "owner";

    const int TextBytesMax = 256;

    static readonly Bytes32 Register = Names.PropertyId(Vocabulary.OsxPrefix + "quota");

    public static string? OwnerOf(FileBody file)
        => file.Metadata.FirstOrDefault(static item => item.Key == OwnerNote).Value;

    /// <param name="quota">Null removes it.</param>
    public static OpBody[] Setting(string subject, StorageQuota? quota)
    {
        var body = Encoding.UTF8.GetBytes(subject);
        var vertex = AtomContent.ChosenVertex(Vocabulary.App, Kdf.Hash("qa/os/quota/v1\0"u8, body), 0, Type, body);
        var value = quota is null ? null : Value.OfBytes(Fields.Join(quota.Write));
        return [new AddAtom(vertex), new SetValue(vertex.Key, 0, Register, value)];
    }

    /// <summary>Updates the quotas by subject from a vertex of this type.</summary>
    public static void Apply(Dictionary<string, StorageQuota> quotas, AtomFact fact)
    {
        quotas.Remove(Encoding.UTF8.GetString(fact.Content.Body.Span));
        if (!fact.Alive || fact.History?.Get(Register) is not { Tag: ValueTag.Bytes } value)
            return;
        var reader = new CanonicalReader(value.Body.Span[sizeof(uint)..]);
        var quota = Read(ref reader);
        if (reader.Complete)
            quotas[quota.Subject] = quota;
    }

    public static StorageQuota Read(ref CanonicalReader reader)
        => new(reader.Text(TextBytesMax), reader.Text(TextBytesMax), reader.Text(TextBytesMax), reader.I64());

    public void Write(CanonicalWriter writer)
    {
        writer.Text(Subject);
        writer.Text(Kind);
        writer.Text(Name);
        writer.I64(Bytes);
    }
}
