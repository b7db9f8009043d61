using QuilActors.Actors;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Host.Setup;

/// <summary><c>market.checkpoint</c> beside a holder's key, where it outlasts the data folder.</summary>
sealed class CheckpointFile(string keyFile, string marketFile) : ICheckpointStore
{
    readonly string _path = StateMarkerFile.Beside(keyFile, "market.checkpoint");

    public IEnumerable<TrustedCheckpoint> Load()
        => new[] { TryRead(ReadStored), TryRead(ReadPublished) }.OfType<TrustedCheckpoint>();

    public string? Save(TrustedCheckpoint checkpoint)
    {
        try
        {
            SecretFile.Write(_path, Canonical.ToArray(checkpoint));
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    TrustedCheckpoint? ReadStored()
        => File.Exists(_path) && Canonical.TryRead<TrustedCheckpoint>(File.ReadAllBytes(_path), out var stored)
            ? stored : null;

    TrustedCheckpoint? ReadPublished() => MarketSetup.Read(marketFile) is { Checkpoint: { } checkpoint } file
        ? checkpoint with { Nodes = file.Nodes } : null;

    /// <summary>Either file is enough. If neither is, the client asks for a new market file.</summary>
    static TrustedCheckpoint? TryRead(Func<TrustedCheckpoint?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SetupException)
        {
            return null;
        }
    }
}
