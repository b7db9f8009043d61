using QuilActors.Actors.Net;
using QuilActors.Crypto.Sodium;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Setup;

/// <summary>Turns exceptions that the environment causes at start-up into errors with a remedy.</summary>
static class StartErrors
{
    /// <summary>Translates an environmental startup failure for the user; null for a bug.</summary>
    public static SetupException? Explain(Exception e) => e switch
    {
        JournalFaultException fault => new SetupException(fault.Cause, fault.Mend ?? "see the node's log", fault switch
        {
            JournalCorruptException => SetupFault.Damaged,
            JournalFullException => SetupFault.DiskFull,
            _ => SetupFault.Setup,
        }),
        ListenerException or ListenFailedException => new SetupException(e.Message,
            "stop the program that holds it, or choose another port in the settings"),
        SodiumMissingException => new SetupException(e.Message, "run: apt-get install libsodium23"),
        IOException when FullDisk.Is(e) => new SetupException(
            $"the disk of the node is full: {e.Message}", FullDisk.Hint, SetupFault.DiskFull),
        IOException or UnauthorizedAccessException => new SetupException(e.Message,
            "check that the disk has free space and the data folder is writable"),
        _ => null,
    };
}
