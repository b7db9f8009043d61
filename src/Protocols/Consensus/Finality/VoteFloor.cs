using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Upper bounds on the source and target numbers of every vote that this member has signed. A vote that the
/// floor allows contradicts none of them.</summary>
sealed record VoteFloor(ulong Source, ulong Target) : ICanonical<VoteFloor>
{
    public static VoteFloor Of(Vote vote) => new(vote.Source.Number, vote.Target.Number);

    public bool Allows(Checkpoint source, Checkpoint target) => source.Number >= Source && target.Number > Target;

    public VoteFloor Max(VoteFloor? other)
        => other is null ? this : new(Math.Max(Source, other.Source), Math.Max(Target, other.Target));

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Source);
        writer.U64(Target);
    }

    public static VoteFloor Read(ref CanonicalReader reader) => new(reader.U64(), reader.U64());
}
