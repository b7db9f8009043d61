namespace QuilActors.Storage.Ports;

/// <summary>Stores one small secret per name, separately from the journal. I/O faults throw.</summary>
interface IKeySlots
{
    /// <summary>Null when none was written.</summary>
    Task<byte[]?> Read(string id);

    /// <summary>Durably replaces a slot, erasing the old value as thoroughly as the store can.</summary>
    Task Write(string id, byte[] slot);
}
