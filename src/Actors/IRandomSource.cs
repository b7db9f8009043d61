namespace QuilActors.Actors;

/// <summary>A thread-safe source of randomness for choices and jitter, never for keys.</summary>
public interface IRandomSource
{
    /// <summary>64 uniform bits.</summary>
    ulong Next();

    /// <summary>An independent stream.</summary>
    IRandomSource Fork(string label);
}
