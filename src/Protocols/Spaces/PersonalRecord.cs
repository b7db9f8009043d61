using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>The content of a data entry in a personal space.</summary>
abstract record PersonalRecord(ContentType Type)
{
    /// <summary>Null for content that this version does not understand.</summary>
    public static PersonalRecord? Decode(ContentType type, byte[] content)
        => SpaceFields.Decode<PersonalRecord>(content, (ref reader) => type switch
        {
            ContentType.SpaceAdded
                => (reader.Name(), SpaceState.Decode(reader.Bytes(content.Length))) is (var label, { } start)
                    ? new SpaceAdded(label, start, reader.Number())
                    : null,
            ContentType.SeedAdded => new SeedAdded(reader.Id(), reader.Secret(), reader.Number()),
            ContentType.SpaceDropped => new SpaceDropped(reader.Id()),
            ContentType.WordsWelcome => new WordsWelcome(reader.B32(), reader.Bytes(content.Length).ToArray()),
            _ => null,
        });

    public byte[] Encode() => Fields.Join(Write);

    protected abstract void Write(CanonicalWriter writer);

    /// <param name="Label">The user's own name for the space.</param>
    /// <param name="Start">The state from the welcome or the creation.</param>
    /// <param name="Since">As for <see cref="SeedAdded"/>.</param>
    public sealed record SpaceAdded(string Label, SpaceState Start, long Since) : PersonalRecord(ContentType.SpaceAdded)
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.Text(Label);
            writer.Bytes(Start.Encode());
            writer.I64(Since);
        }
    }

    /// <param name="Since">The personal space's next position before the first attempt to record this. An attempt that
    /// loses its position to a removal is still readable by the removed device.</param>
    public sealed record SeedAdded(SpaceId Id, byte[] Seed, long Since) : PersonalRecord(ContentType.SeedAdded)
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.Id(Id);
            writer.Raw(Seed);
            writer.I64(Since);
        }
    }

    public sealed record SpaceDropped(SpaceId Id) : PersonalRecord(ContentType.SpaceDropped)
    {
        protected override void Write(CanonicalWriter writer) => writer.Id(Id);
    }

    public sealed record WordsWelcome(Bytes32 Name, byte[] Box) : PersonalRecord(ContentType.WordsWelcome)
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.B32(Name);
            writer.Bytes(Box);
        }
    }
}
