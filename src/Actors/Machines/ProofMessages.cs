using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>Asks another machine for a VDF proof. Progress and the result go to the sender.</summary>
sealed record ProofWanted(ulong RunId, ReadOnlyMemory<byte> Challenge, uint Difficulty, string Profile)
    : IMachineMessage, ICanonical<ProofWanted>
{
    internal const int ChallengeMax = 4_096;
    internal const int NameMax = 64;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(RunId);
        writer.Bytes(Challenge.Span);
        writer.U32(Difficulty);
        writer.Text(Profile);
    }

    public static ProofWanted Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.Bytes(ChallengeMax).ToArray(), reader.U32(), reader.Text(NameMax));
}

/// <summary>A control command for a remote VDF run.</summary>
enum ProofOrder : byte
{
    Pause,
    Resume,
    Cancel,
}

/// <summary>Pauses, resumes or cancels a remote VDF run.</summary>
sealed record ProofSteered(ulong RunId, ProofOrder Order) : IMachineMessage, ICanonical<ProofSteered>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U64(RunId);
        writer.U8((byte)Order);
    }

    public static ProofSteered Read(ref CanonicalReader reader) => new(reader.U64(), (ProofOrder)reader.U8());
}

/// <summary>The progress of a remote VDF run.</summary>
sealed record ProofGoesOn(ulong RunId, uint Position, uint Total, uint PerSecond, VdfStage Stage, bool IsPaused)
    : IMachineMessage, ICanonical<ProofGoesOn>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U64(RunId);
        writer.U32(Position);
        writer.U32(Total);
        writer.U32(PerSecond);
        writer.U8((byte)Stage);
        writer.Flag(IsPaused);
    }

    public static ProofGoesOn Read(ref CanonicalReader reader) => new(
        reader.U64(), reader.U32(), reader.U32(), reader.U32(), (VdfStage)reader.U8(), reader.Flag());
}

/// <summary>The result of a remote VDF run. The proof is empty if it failed.</summary>
sealed record ProofEnded(ulong RunId, ReadOnlyMemory<byte> Proof) : IMachineMessage, ICanonical<ProofEnded>
{
    internal const int ProofMax = 16_384;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(RunId);
        writer.Bytes(Proof.Span);
    }

    public static ProofEnded Read(ref CanonicalReader reader) => new(reader.U64(), reader.Bytes(ProofMax).ToArray());
}

/// <summary>Asks another machine to check a proof. Answer: <see cref="CheckEnded"/>.</summary>
sealed record CheckWanted(
    ReadOnlyMemory<byte> Challenge, uint Difficulty, ReadOnlyMemory<byte> Proof, string Profile)
    : IMachineMessage, ICanonical<CheckWanted>
{
    public void Write(CanonicalWriter writer)
    {
        writer.Bytes(Challenge.Span);
        writer.U32(Difficulty);
        writer.Bytes(Proof.Span);
        writer.Text(Profile);
    }

    public static CheckWanted Read(ref CanonicalReader reader) => new(
        reader.Bytes(ProofWanted.ChallengeMax).ToArray(), reader.U32(), reader.Bytes(ProofEnded.ProofMax).ToArray(),
        reader.Text(ProofWanted.NameMax));
}

/// <param name="IsValid">Also false if the worker could not verify the proof.</param>
sealed record CheckEnded(bool IsValid) : IMachineMessage, ICanonical<CheckEnded>
{
    public void Write(CanonicalWriter writer) => writer.Flag(IsValid);

    public static CheckEnded Read(ref CanonicalReader reader) => new(reader.Flag());
}
