using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A worker's statement that a task has this result (experimental). Anyone who has the task can test it.
/// </summary>
sealed record SignedResult(WasiResult Result, byte[] Signature)
{
    static readonly TaggedHash Tag = new("qa/work/result");

    long Bytes => Result.OutputBytes + Result.Log.Length;

    public static SignedResult Issue(Bytes32 task, WasiResult result, HolderOptions worker)
        => new(result, worker.Signatures.Sign(worker.Seed.Span, DigestOf(task, result)));

    public static SignedResult Read(ref CanonicalReader reader)
        => new(WasiResult.Read(ref reader), reader.Raw(Ed25519.SignatureBytes).ToArray());

    public bool IsSignedBy(Bytes32 worker, Bytes32 task, SignatureScheme signatures)
        => signatures.Verify(worker.ToArray(), DigestOf(task, Result), Signature);

    public ReadOnlyMemory<byte> Encode() => TaskFile.Encode(Bytes, Result.Files.Count, writer =>
    {
        // The detail may tell of the worker's machine.
        (Result with { Detail = "" }).Write(writer);
        writer.Raw(Signature);
    });

    static byte[] DigestOf(Bytes32 task, WasiResult result)
        => Tag.Of([.. task.ToArray(), .. result.ComputeHash().ToArray()]).ToArray();
}
