using System.Collections.Concurrent;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Audit;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;

namespace QuilActors.Gateways;

/// <summary>The gateways' client for the services. Thread-safe.</summary>
/// <param name="ask">Sends a call to the service table.</param>
sealed class ServicesClient(Func<Call, CancellationToken, Task<Answer>> ask, Account account, TimeProvider time)
{
    /// <summary>How long an access key is cached, from the start of its lookup. A revoked key fails everywhere after
    /// this time, even on a partitioned node.</summary>
    public static readonly TimeSpan SignerKept = TimeSpan.FromSeconds(3);

    const int SignersMax = 4_096;

    readonly ConcurrentDictionary<string, (long Asked, AccessKeyOwner? Signer)> _signers = new(StringComparer.Ordinal);
    readonly KeyPairCache _keyPairCache = new();
    bool _saltsKeys;

    internal Account Account => account;

    /// <summary>Null where nothing is audited.</summary>
    internal AuditTrail? Audit { get; set; }

    /// <param name="os">/user/os.</param>
    public static ServicesClient Of(IActorRef os, Account account)
    {
        var table = new TableClient(os);
        return new((call, cancel) => cancel.IsCancellationRequested ? Task.FromCanceled<Answer>(cancel)
            : table.AskAsync(call, cancel), account, TimeProvider.System);
    }

    /// <summary>Sends a call that the node has built itself. Clients' requests go through <see cref="RunAsync"/>.
    /// </summary>
    internal Task<Answer> AskAsync(Call call, CancellationToken cancel) => ask(call, cancel);

    internal static Call CallOf(AccessKeyOwner signer, string service, string action, byte[] input)
        => new(service, action, signer.User, "", input)
        {
            UserSerial = signer.Serial,
            Context = signer.Requester.Context,
        };

    /// <summary>Runs a call and returns the response JSON.</summary>
    /// <exception cref="Refusal">The call failed.</exception>
    internal async Task<byte[]> RunAsync(
        AccessKeyOwner signer, string service, string action, string origin, byte[] input, CancellationToken cancel)
    {
        if (!Input.IsName(action, 64, ""))
            throw Refusal.UnknownAction(action);
        if (input.Length > Call.InputBytesMax || origin.Length > Call.OriginCharsMax)
            throw Input.Wrong("the request",
                $"at most {Call.InputBytesMax} bytes, with an origin of at most {Call.OriginCharsMax} characters");
        var call = CallOf(signer, service, action, input) with { Origin = origin };
        var answer = service switch
        {
            "sts" when action == "GetCallerIdentity" => Answer.Of(signer.Identity(account)),
            // A session would outlast the removal of the host.
            "sts" when signer.IsOfHost => throw new Refusal(Refusal.Denied,
                "an app on a host cannot assume a role; give it bindings, or a user's key as a secret"),
            "sts" => await ask(call with { Context = signer.ContextWithRootKey() }, cancel),
            "kms" => await UseKeysAsync(call, signer, cancel),
            "sqs" or "iam" or "scheduler" or "lease" or "task" or "ipc" => await ask(call, cancel),
            _ => throw Refusal.UnknownAction($"{service}:{action}"),
        };
        return answer.IsRefusal ? throw new Refusal(answer.Code, answer.Message) : answer.Output;
    }

    /// <summary>Runs a KMS operation that is a step of another request, and gives it an audit record of its own.
    /// </summary>
    /// <param name="caller">Replaces the signer's name in the record.</param>
    /// <exception cref="Refusal">The call failed.</exception>
    internal async Task<byte[]> RunKeyStepAsync(
        AccessKeyOwner signer, string action, byte[] input, CancellationToken cancel, string? caller = null)
    {
        try
        {
            var output = await RunAsync(signer, "kms", action, "", input, cancel);
            Record(AuditRecord.Ok, output);
            return output;
        }
        catch (Refusal refusal)
        {
            Record(refusal.Code, []);
            throw;
        }

        void Record(string result, byte[] output) => Audit?.Add(new AuditRecord(
            AuditKinds.After(AuditKinds.Of("kms:" + action), result), caller ?? AuditNames.PrincipalOf(signer.User),
            "kms:" + action, AuditNames.In(input, output), result)
        { Source = signer.Requester.Context?.SourceIp ?? "" });
    }

    /// <summary>The owner of an access key; null if the key is unknown, inactive or expired.</summary>
    /// <exception cref="Refusal">The service table is unavailable.</exception>
    internal async ValueTask<AccessKeyOwner?> FindAsync(
        string accessKeyId, CancellationToken cancel, bool isInSandbox = false)
    {
        if (!isInSandbox && AppKeyId.IsSuperseded(account, accessKeyId))
            return null;
        if (_signers.TryGetValue(accessKeyId, out var known) && time.GetElapsedTime(known.Asked) < SignerKept)
            return time.GetElapsedTime(known.Asked) >= known.Signer?.Lifetime ? null : known.Signer;
        if (AccessKeyOwner.Question(account, accessKeyId) is not { } question)
            return null;
        var asked = time.GetTimestamp();
        var signer = AccessKeyOwner.Of(await ask(question, cancel));
        if (_signers.Count >= SignersMax)
            _signers.Clear();
        _signers[accessKeyId] = (asked, signer);
        return signer;
    }

    /// <summary>The current <see cref="Users.Version"/>.</summary>
    internal async Task<long> AccessVersionAsync(CancellationToken cancel)
        => (long)(await ask(Call.Of(Call.Inner, Users.GetVersion, []), cancel)).Open()["Version"]!;

    /// <summary>Refuses a request for which the network's level is too low.</summary>
    /// <param name="what">The subject of the message, in the singular.</param>
    internal async Task RequireLevelAsync(int level, string what, CancellationToken cancel)
    {
        if (await LevelAsync(cancel) < level)
            throw TableTransaction.LevelTooLow(level, what);
    }

    internal async Task<int> LevelAsync(CancellationToken cancel)
    {
        var answer = await ask(Call.Of(Call.Inner, TableTransaction.GetLevel, []).Idempotent(), cancel);
        // A leader of the previous level answers with the level of its chain.
        return Math.Max(ChainLevel.Floor, (int)answer.Open()["Level"]!);
    }

    async Task<Answer> UseKeysAsync(Call call, AccessKeyOwner signer, CancellationToken cancel)
    {
        if (call.Input.Length > KeyWork.InputBytesMax)
            throw Input.Wrong("the request", $"at most {KeyWork.InputBytesMax} bytes");
        // A level never falls.
        _saltsKeys = _saltsKeys || await LevelAsync(cancel) >= ChainLevel.Defaults;
        var (questions, finish) = new KeyWork(call, signer, account, _keyPairCache, RandomNumberGenerator.GetBytes)
        { SaltsKeys = _saltsKeys }.Plan();
        return finish(await Task.WhenAll(questions.Select(question => ask(question, cancel))));
    }
}
