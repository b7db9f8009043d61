using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Os.Access;

/// <summary>The principal: the owner of an active access key, with the secret and policies that a gateway
/// needs.</summary>
public sealed class Signer
{
    internal const string Find = "FindSigner";

    const string IdFront = "AKQA", IdPurpose = "access key";
    const int IdRandomBytes = 6, IdMarkBytes = 4;

    readonly Policy[] _policies;

    Signer(string user, string userId, string secret, Policy[] policies)
        => (User, UserId, Secret, _policies) = (user, userId, secret, policies);

    public string User { get; }

    public string UserId { get; }

    public string Secret { get; }

    /// <summary>See <see cref="UserRow"/>.</summary>
    internal long Serial { get; private init; }

    internal long PredecessorDeleted { get; private init; }

    internal IReadOnlyList<Policy> Policies => _policies;

    public static Signer Root(string secret) => new(Call.Root, "", secret, []);

    /// <summary>The call that looks a key up. Null for an id that this network never issued, so that guessed ids put no
    /// load on the service table.</summary>
    public static Call? Question(Account account, string id)
        => id.Length == 20 && id.StartsWith(IdFront, StringComparison.Ordinal) && !id.Any(char.IsLower)
            && Base32.TryDecode(id[IdFront.Length..].ToLowerInvariant(), out var marked)
            && account.HasValidMac(IdPurpose, marked, IdMarkBytes)
            ? Call.Of(Call.Inner, Find, new() { ["AccessKeyId"] = id }) : null;

    /// <summary>Null for a key that is revoked.</summary>
    /// <exception cref="Refusal">The lookup failed.</exception>
    public static Signer? Of(Answer answer) => answer.Open() is { Count: > 0 } found ? Read(found) : null;

    internal static JsonObject Write(UserRow user, string secret, IEnumerable<string> policies) => new()
    {
        [nameof(User)] = user.Name,
        [nameof(UserId)] = user.Id,
        [nameof(Serial)] = user.Serial,
        [nameof(PredecessorDeleted)] = user.PredecessorDeleted,
        [nameof(Secret)] = secret,
        [nameof(Policies)] = policies.ToJson(text => text),
    };

    internal static Signer Read(JsonObject found)
        => new((string)found[nameof(User)]!, (string)found[nameof(UserId)]!, (string)found[nameof(Secret)]!,
            [.. found[nameof(Policies)]!.AsArray().Select(text => Policy.Parse((string)text!))])
        {
            Serial = (long?)found[nameof(Serial)] ?? 0,
            PredecessorDeleted = (long?)found[nameof(PredecessorDeleted)] ?? 0,
        };

    /// <summary>Null when it is allowed, else why not.</summary>
    public string? Denial(string action, string resource)
        => User == Call.Root || Policy.Allow(_policies, action, resource)
            ? null : Policy.Denial(User, action, resource);

    /// <summary>The decision of the user's own policies, to be combined with a resource policy.</summary>
    public Ruling Judge(string action, string resource) => Policy.Judge(_policies, action, resource);

    /// <summary>Whether one of the user's policies allows an action on anything.</summary>
    public bool MayEver(string action) => Array.Exists(_policies, policy => policy.MayEver(action));

    /// <summary>The answer to GetCallerIdentity.</summary>
    public JsonObject Identity(Account account) => new()
    {
        [nameof(UserId)] = User == Call.Root ? account.Number : UserId,
        ["Account"] = account.Number,
        ["Arn"] = account.Arn("iam", User == Call.Root ? "root" : "user/" + User),
    };

    internal static string NewId(TableTransaction tx) => IdFront + Base32.Encode(
        tx.Account.WithMac(IdPurpose, tx.RandomBytes(IdRandomBytes), IdMarkBytes)).ToUpperInvariant();
}
