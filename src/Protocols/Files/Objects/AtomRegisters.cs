using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The registers of each type of atom: at most one main register, and optional settings.</summary>
static class AtomRegisters
{
    static readonly Bytes32[] BucketSettings =
    [
        Vocabulary.Tags, Vocabulary.Cors, Vocabulary.Policy, Vocabulary.AccessBlock, Vocabulary.Versioning,
        Vocabulary.Lifecycle, Vocabulary.Lock, Vocabulary.Events, Vocabulary.Encryption, Vocabulary.AppTriggers,
        Vocabulary.Ownership, Vocabulary.WriteLease, Vocabulary.Relay,
    ];

    static readonly Bytes32[] FileSettings =
        [Vocabulary.Tags, Vocabulary.Version, Vocabulary.Retention, Vocabulary.LegalHold, Vocabulary.Fenced];

    public static IReadOnlyList<Bytes32> SettingsOf(string typeIri) => typeIri switch
    {
        Vocabulary.Bucket => BucketSettings,
        Vocabulary.File => FileSettings,
        _ => [],
    };

    public static Bytes32? MainOf(string typeIri) => typeIri switch
    {
        Vocabulary.Bucket => Vocabulary.Created,
        Vocabulary.ObjectName => Vocabulary.Current,
        Statements.Type => Statements.Stated,
        _ when Resources.IsType(typeIri) => Resources.Attributes,
        _ => null,
    };
}
