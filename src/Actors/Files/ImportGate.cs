using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager, from its importer: the multipart uploads that are not wholly in the shards yet.
/// </summary>
/// <param name="Buckets">By upload id.</param>
/// <param name="Failure">Why the last attempt to import one has failed.</param>
sealed record PendingImports(IReadOnlyDictionary<Bytes32, string> Buckets, FilesFailed? Failure = null);

/// <summary>Holds back the requests to the files manager whose answers depend on <see cref="PendingImports"/>, until
/// the importer's next report.</summary>
sealed class ImportGate(IActorRef manager, bool hasImporter)
{
    static readonly FilesFailed Refusal = new(
        FilesError.Busy, "this node is copying its multipart uploads to the shards; try again");

    readonly Queue<(object Request, IActorRef Sender)> _held = new();

    /// <summary>Null before the first report.</summary>
    IReadOnlyDictionary<Bytes32, string>? _pending = hasImporter ? null : new Dictionary<Bytes32, string>();

    /// <summary>The Files whose blocks the garbage collector must keep.</summary>
    public IEnumerable<Bytes32> Files => _pending!.Keys.Select(Vocabulary.FileAddress);

    public bool IsKnown => _pending is not null;

    public bool AdmitsUpload(Bytes32 id) => UploadAtoms.HasPrefix(id) || _pending?.ContainsKey(id) == false;

    public bool AdmitsList(string bucket) => _pending?.Values.Contains(bucket) == false;

    public void Hold(object request, IActorRef sender)
    {
        if (_held.Count >= FilesManager.WaitingMax) sender.Tell(Refusal, manager);
        else _held.Enqueue((request, sender));
    }

    public void OnReport(PendingImports report)
    {
        _pending = report.Buckets;
        while (_held.TryDequeue(out var held))
        {
            if (report.Failure is { Message: var reason })
                held.Sender.Tell(Refusal with { Message = $"{Refusal.Message} ({reason})" }, manager);
            else
                manager.Tell(held.Request, held.Sender);
        }
    }
}
