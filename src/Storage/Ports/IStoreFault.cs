namespace QuilActors.Storage.Ports;

/// <summary>An exception of the store below a journal.</summary>
interface IStoreFault
{
    /// <summary>False if the stored data may be intact.</summary>
    bool IsDamage { get; }
}
