using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>A file of the catalogue: its address, shard and fixed fields.</summary>
sealed record FileRow(Bytes32 Address, uint Shard, FileBody Body)
{
    /// <summary>Its registers, by the property.</summary>
    public IReadOnlyDictionary<Bytes32, string> Settings { get; init; } = AtomFact.NoSettings;

    /// <summary>The tags set after the upload (<see cref="Vocabulary.Tags"/>); null if none were.</summary>
    public string? Tags => Settings.GetValueOrDefault(Vocabulary.Tags);

    public VersionMark? Mark => VersionMark.Of(Settings);

    public string VersionId => VersionIds.Of(Address, Mark);

    public bool IsMarker => Mark is { IsMarker: true };

    public Retention? Retention => Retention.Read(SetOrNoted(Vocabulary.Retention, ObjectLock.RetentionNote));

    /// <summary>ON or OFF; null if never set.</summary>
    public string? LegalHold => SetOrNoted(Vocabulary.LegalHold, ObjectLock.HoldNote);

    /// <summary>Whether object lock prevents its permanent deletion.</summary>
    public bool IsLocked(Instant now, bool bypasses)
        => LegalHold == ObjectLock.On || Retention?.Binds(now, bypasses) == true;

    string? SetOrNoted(Bytes32 property, string note)
        => Settings.GetValueOrDefault(property) ?? Body.Metadata.FirstOrDefault(item => item.Key == note).Value;
}
