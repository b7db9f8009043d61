using System.Collections.Concurrent;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Os.Services;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Keys;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Gateways.Services;

/// <summary>The way of an edge to the services. Thread-safe.</summary>
/// <param name="ask">Gives the table's answer.</param>
public sealed class ServicesClient(Func<Call, CancellationToken, Task<Answer>> ask, Account account, TimeProvider time)
{
    /// <summary>So long after the table was asked its word on an access key counts, and no longer: a key that is
    /// revoked fails everywhere by then, also on a node that is cut off.</summary>
    public static readonly TimeSpan SignerKept = TimeSpan.FromSeconds(3);

    const int SignersMax = 4_096;

    readonly ConcurrentDictionary<string, (long Asked, Signer? Signer)> _signers = new(StringComparer.Ordinal);
    readonly KeyShelf _shelf = new();

    internal Account Account => account;

    /// <param name="os">/user/os.</param>
    public static ServicesClient Of(IActorRef os, Account account) => new(async (call, cancel) =>
    {
        var made = new MakeCall(call);
        await using var leaving = cancel.Register(() => os.Tell(new WithdrawCall(made), ActorRefs.NoSender));
        try
        {
            cancel.ThrowIfCancellationRequested();
            var within = Desk.AnswerWaitMax + Desk.LeaderWaitMax;
            return (await os.Ask<CallAnswered>(made, within, CancellationToken.None)).Answer;
        }
        catch (AskTimeoutException)
        {
            // A table that still reads its journal must not carry it out long after.
            os.Tell(new WithdrawCall(made), ActorRefs.NoSender);
            return Answer.Unavailable("the node is busy; the request may have been carried out or not");
        }
    }, account, TimeProvider.System);

    /// <summary>The JSON of the answer.</summary>
    /// <exception cref="Refusal">There is none.</exception>
    internal async Task<byte[]> RunAsync(
        Signer signer, string service, string action, string origin, byte[] input, CancellationToken cancel)
    {
        if (!Input.IsName(action, 64, ""))
            throw Refusal.UnknownAction(action);
        if (input.Length > Call.InputBytesMax || origin.Length > Call.OriginCharsMax)
            throw Input.Wrong("the request", "shorter");
        var call = new Call(service, action, signer.User, origin, input) { UserSerial = signer.Serial };
        var answer = service switch
        {
            "sts" when action == "GetCallerIdentity" => Answer.Of(signer.Identity(account)),
            "kms" => await UseKeysAsync(call, signer, cancel),
            "sqs" or "iam" or "scheduler" or "lease" or "task" or "ipc" => await ask(call, cancel),
            _ => throw Refusal.UnknownAction($"{service}:{action}"),
        };
        return answer.IsRefusal ? throw new Refusal(answer.Code, answer.Message) : answer.Output;
    }

    /// <summary>The user whose key this is; null when it is not in force.</summary>
    /// <exception cref="Refusal">The table does not say.</exception>
    internal async ValueTask<Signer?> FindAsync(string accessKeyId, CancellationToken cancel)
    {
        if (_signers.TryGetValue(accessKeyId, out var known) && time.GetElapsedTime(known.Asked) < SignerKept)
            return known.Signer;
        if (Signer.Question(account, accessKeyId) is not { } question)
            return null;
        var asked = time.GetTimestamp();
        var signer = Signer.Of(await ask(question, cancel));
        if (_signers.Count >= SignersMax)
            _signers.Clear();
        _signers[accessKeyId] = (asked, signer);
        return signer;
    }

    /// <summary>The current <see cref="Users.Version"/>.</summary>
    internal async Task<long> AccessVersionAsync(CancellationToken cancel)
        => (long)(await ask(Call.Of(Call.Inner, Users.GetVersion, []), cancel)).Open()["Version"]!;

    async Task<Answer> UseKeysAsync(Call call, Signer signer, CancellationToken cancel)
    {
        if (call.Input.Length > KeyWork.InputBytesMax)
            throw Input.Wrong("the request", $"at most {KeyWork.InputBytesMax} bytes");
        var (questions, finish) = new KeyWork(call, signer, account, _shelf, RandomNumberGenerator.GetBytes).Plan();
        return finish(await Task.WhenAll(questions.Select(question => ask(question, cancel))));
    }
}
