namespace QuilActors.Protocols.Files;

/// <summary>Counts the places at which a node's disk has returned other bytes than were written to the files of its
/// apps. The node repairs them, so only this tells the operator that the disk is failing. Thread-safe.</summary>
sealed class DiskFaults
{
    readonly Lock _gate = new();
    volatile Tuple<long, string> _found = new(0, "");

    /// <summary>How many were found since the node started, and where the last one was.</summary>
    public (long Count, string Last) Found => _found.ToValueTuple();

    /// <param name="place">Such as "the volume of wiki". It must not have a user's text.</param>
    public void Note(string place, int count = 1)
    {
        lock (_gate)
            _found = new(_found.Item1 + count, place);
    }
}
