using System.Globalization;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The optional, mutable registers of buckets and files.</summary>
static class AtomSettings
{
    static readonly Bytes32[] BucketSettings =
    [
        Vocabulary.Tags, Vocabulary.Cors, Vocabulary.Policy, Vocabulary.AccessBlock, Vocabulary.Versioning,
        Vocabulary.Lifecycle, Vocabulary.Lock, Vocabulary.Events, Vocabulary.Encryption,
    ];

    static readonly Bytes32[] FileSettings =
        [Vocabulary.Tags, Vocabulary.Version, Vocabulary.Retention, Vocabulary.LegalHold, Vocabulary.Fenced];

    public static IReadOnlyList<Bytes32> Of(string typeIri) => typeIri switch
    {
        Vocabulary.Bucket => BucketSettings,
        Vocabulary.File => FileSettings,
        _ => [],
    };
}
