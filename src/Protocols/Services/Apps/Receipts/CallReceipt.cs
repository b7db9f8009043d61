using System.Text.Json;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A node's statement that a version of an app produced an output from the inputs on a tape. Manifest, engine,
/// image, tape and output are given as hashes.</summary>
/// <param name="Node">The public key of the node that ran the call.</param>
sealed record CallReceipt(
    string CallId, Bytes32 Node, string App, long Serial, int Version, Bytes32 Manifest, Bytes32 Engine, Bytes32 Image,
    Bytes32 Tape, Bytes32 Output, string Outcome, long Fuel)
{
    const int TextBytesMax = 256;

    public static Bytes32 HashOf(AppManifest manifest)
        => CallTape.HashOf(JsonSerializer.SerializeToUtf8Bytes(manifest, AppJson.Default.AppManifest));

    public static CallReceipt Of(
        string callId, Bytes32 node, DeployedApp app, LoadedProgram program, byte[] tape, GuestResult result)
        => new(callId, node, app.Name, app.Serial, app.Version, HashOf(app.Manifest), program.Engine, program.Image,
            CallTape.HashOf(tape), CallTape.HashOf(result.Output.Bytes), $"{result.Outcome}", result.FuelUsed);

    public static CallReceipt Read(ref CanonicalReader reader) => new(
        reader.Text(TextBytesMax), reader.B32(), reader.Text(TextBytesMax), reader.I64(), unchecked((int)reader.U32()),
        reader.B32(), reader.B32(), reader.B32(), reader.B32(), reader.B32(), reader.Text(TextBytesMax), reader.I64());

    public void Write(CanonicalWriter writer)
    {
        writer.Text(CallId);
        writer.B32(Node);
        writer.Text(App);
        writer.I64(Serial);
        writer.U32(unchecked((uint)Version));
        foreach (var hash in (ReadOnlySpan<Bytes32>)[Manifest, Engine, Image, Tape, Output])
            writer.B32(hash);
        writer.Text(Outcome);
        writer.I64(Fuel);
    }
}

/// <summary>The stored form of a receipt, with its signature and its encoded tape.</summary>
sealed record SignedReceipt(CallReceipt Receipt, byte[] Signature, byte[] Tape)
{
    /// <summary>In <see cref="AppNames.Bucket"/>; the call id follows.</summary>
    public const string KeyPrefix = "receipts/";

    public const int BytesMax = 2 * CallTape.BytesMax;

    const byte FormatVersion = 1;
    const int SignatureBytes = 64;

    static readonly TaggedHash Tag = new("qa/app/receipt");

    /// <param name="network">The filter of the network's chain.</param>
    public static SignedReceipt Sign(CallReceipt receipt, byte[] tape, Bytes32 network, ReadOnlySpan<byte> seed)
        => new(receipt, SignatureScheme.Ed25519.Sign(seed, Digest(receipt, network)), tape);

    /// <returns>Null if it is malformed.</returns>
    public static SignedReceipt? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        reader.Version(FormatVersion);
        var signed = new SignedReceipt(
            CallReceipt.Read(ref reader), reader.Raw(SignatureBytes).ToArray(), reader.Bytes(BytesMax).ToArray());
        return reader.Complete ? signed : null;
    }

    public bool HasValidSignature(Bytes32 network)
        => SignatureScheme.Ed25519.Verify(Receipt.Node.ToArray(), Digest(Receipt, network), Signature);

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8(FormatVersion);
        Receipt.Write(writer);
        writer.Raw(Signature);
        writer.Bytes(Tape);
    });

    static byte[] Digest(CallReceipt receipt, Bytes32 network)
        => Tag.Of([.. network.ToArray(), .. Fields.Join(receipt.Write)]).ToArray();
}
