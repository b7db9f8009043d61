using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The two copies of a store's identity. Any call may throw <see cref="HolderDiskException"/>.</summary>
interface IStoreMarks
{
    /// <summary>The store's place, for messages.</summary>
    string Folder { get; }

    /// <summary>The command that accepts another disk.</summary>
    string AcceptCommand { get; }

    /// <summary>The copy beside the holder's key.</summary>
    Bytes32? Recorded { get; }

    /// <summary>The copy in the store.</summary>
    Bytes32? Found { get; }

    /// <summary>For a holder without a record: it has run before, but not on this disk.</summary>
    bool HasRunElsewhere { get; }

    void Record(Bytes32 identity);

    /// <summary>Gives the store a new, random identity.</summary>
    Bytes32 Create();
}

/// <summary>Tells a holder's own store from an empty mount point or another disk.</summary>
static class HolderStore
{
    /// <summary>A holder without a record adopts the store that it finds.</summary>
    /// <param name="opened">The store that this process has used, which takes the place of a missing record.</param>
    /// <returns>The identity of the store.</returns>
    /// <exception cref="HolderDiskException">The store is missing, or is not the recorded one.</exception>
    public static Bytes32 Open(IStoreMarks marks, Bytes32? opened) => (marks.Recorded ?? opened, marks.Found) switch
    {
        ({ } recorded, var found) when found == recorded => recorded,
        (null, var found) when found is not null || !marks.HasRunElsewhere => Accept(marks),
        (_, var found) => throw new HolderDiskException(found is null
            ? $"this holder's store is missing from {marks.Folder}"
            : $"{marks.Folder} has another store than this holder's")
        {
            Remedy = $"mount its disk; if that is lost or was replaced, run `{marks.AcceptCommand}`"
                + (opened is not null && marks.Recorded is null ? " and restart the node" : ""),
        },
    };

    /// <summary>Makes the present disk the holder's store. It deletes nothing.</summary>
    public static Bytes32 Accept(IStoreMarks marks)
    {
        var identity = marks.Found ?? marks.Create();
        marks.Record(identity);
        return identity;
    }
}
