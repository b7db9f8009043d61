namespace QuilActors.Crypto.Web;

/// <summary>The fuel, time and randomness of the guest for which an operation runs.</summary>
interface ICryptoBudget
{
    /// <summary>Throws if the guest lacks that much fuel, or its time is over.</summary>
    void Spend(long fuel);

    /// <summary>A replay of the call gets the same bytes.</summary>
    void FillRandom(Span<byte> bytes);
}
