using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Keys;

namespace QuilActors.Gateways.Apps;

/// <summary>Performs a guest's operations with a KMS key. Each names the binding's key, so a ciphertext cannot select
/// another one.</summary>
sealed class KeyBinding(ServicesClient services)
{
    /// <summary>Kept as long as the version is, since its rights are for one key and a key's type is fixed.</summary>
    readonly ConditionalWeakTable<AppBinding, string> _defaultAlgorithms = [];

    public async Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel)
    {
        var (action, given, result) = call.Op switch
        {
            "key.encrypt" => ("Encrypt", "Plaintext", "CiphertextBlob"),
            "key.decrypt" => ("Decrypt", "CiphertextBlob", "Plaintext"),
            "key.sign" => ("Sign", "Message", "Signature"),
            "key.verify" => ("Verify", "Message", null),
            _ => throw Refusal.UnknownAction(call.Op),
        };
        var binding = call.Binding(BindingKind.Key);
        var input = new JsonObject
        {
            [given] = Convert.ToBase64String(call.Body.Span),
            [given == "Message" ? "SigningAlgorithm" : "EncryptionAlgorithm"]
                = call.Head.Text("algorithm") ?? await DefaultAlgorithmAsync(binding, cancel),
            ["EncryptionContext"] = call.Head.Map("context", int.MaxValue).ToJson(),
            ["Signature"] = call.Head.Text("signature", int.MaxValue),
        };
        try
        {
            var output = await RunAsync(call.App.User, action, binding, input, cancel);
            return result is null ? Verdict(true) : GuestMessage.Of([], output.Bytes(result, int.MaxValue));
        }
        catch (Refusal refusal) when (refusal.Code == "KMSInvalidSignatureException")
        {
            return Verdict(false);
        }

        static GuestMessage Verdict(bool isValid) => GuestMessage.Of(new() { ["valid"] = isValid });
    }

    async Task<string> DefaultAlgorithmAsync(AppBinding binding, CancellationToken cancel)
    {
        if (_defaultAlgorithms.TryGetValue(binding, out var known))
            return known;
        var key = (await RunAsync(IAppObjects.Root, "DescribeKey", binding, [], cancel)).Object("KeyMetadata");
        return _defaultAlgorithms.GetOrAdd(
            binding, KeySpec.Of(key.Required("KeySpec")).AlgorithmsFor(key.Required("KeyUsage"))[0]);
    }

    async Task<Input> RunAsync(
        AccessKeyOwner user, string action, AppBinding binding, JsonObject input, CancellationToken cancel)
    {
        input["KeyId"] = BindingTargets.KeyId(binding.Target);
        return Input.Parse(await services.RunKeyStepAsync(user, action, Answer.Utf8(input.Tidy()), cancel));
    }
}
