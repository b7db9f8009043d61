using Akka.Actor;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Signs and stores receipts. A lifecycle rule of the bucket deletes them, which also works after the last app
/// has been removed. Failures are a <see cref="Refusal"/>. Thread-safe.</summary>
/// <param name="network">The filter of the network's chain.</param>
sealed class ReceiptStore(IActorRef os, IAppObjects objects, NodeIdentity identity, Bytes32 network)
{
    public const string ExpiryRule = "<LifecycleConfiguration><Rule><ID>receipts</ID><Status>Enabled</Status>"
        + $"<Filter><Prefix>{SignedReceipt.KeyPrefix}</Prefix></Filter><Expiration><Days>1</Days></Expiration>"
        + "</Rule></LifecycleConfiguration>";

    volatile bool _hasExpiry;

    public Bytes32 Network => network;

    public async Task WriteAsync(
        string callId, DeployedApp app, LoadedProgram program, CallTape tape, GuestResult result)
    {
        if (!_hasExpiry)
            await SetExpiryAsync();
        var encoded = tape.Encode();
        var receipt = CallReceipt.Of(callId, identity.PublicKey, app, program, encoded, result);
        await objects.PutAsync(IAppObjects.Root, AppNames.Bucket, SignedReceipt.KeyPrefix + callId,
            SignedReceipt.Sign(receipt, encoded, network, identity.Seed.Span).Encode(), onlyIfAbsent: false,
            CancellationToken.None);
    }

    public Task<AppObject?> ReadAsync(string callId, CancellationToken cancel) => objects.GetAsync(
        IAppObjects.Root, AppNames.Bucket, SignedReceipt.KeyPrefix + callId, SignedReceipt.BytesMax, cancel);

    async Task SetExpiryAsync()
    {
        var setting = new SetBucket(AppNames.Bucket, BucketSetting.Lifecycle, ExpiryRule);
        if (await os.AskFilesAsync(setting) is { Failure: { } failed })
            throw new Refusal(Refusal.Unavailable, failed.Message);
        _hasExpiry = true;
    }
}
