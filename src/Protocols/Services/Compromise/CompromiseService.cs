using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Keys;

namespace QuilActors.Protocols.Services.Compromise;

/// <summary>Replaces the secrets that a stolen service table holds, one page for each call. Its position is a row, so
/// any member can continue, and each rotation replaces a secret exactly once.</summary>
sealed class CompromiseService(TableTransaction tx, Input input)
{
    const string PositionKey = "secrets-replaced", TimeKey = "secrets-replaced-at";
    const int PageRows = 64;

    /// <summary>Longer than a gateway caches an access key and a call then waits for a leader.</summary>
    const long CachedKeysMs = 15_000;

    static readonly SecretKind[] Kinds = Enum.GetValues<SecretKind>();

    /// <summary>Keeps users out of IAM and STS while a stolen key could still activate itself, or get a successor.
    /// </summary>
    public static void RequireSettled(TableTransaction tx)
    {
        if (tx.User == Call.Root || tx.Account.Keys.Current.History.CompromisedEpoch is not (> 0 and var theft))
            return;
        if (tx.Get<ReplacedSecrets>(PositionKey) is not { Kind: null } done || done.KeyEpoch < theft
            || Math.Abs(tx.Now - tx.Get<long>(TimeKey)) < CachedKeysMs)
            throw new Refusal(Refusal.Unavailable, "credentials are being replaced after a theft; try again shortly");
    }

    public JsonObject Run(string action) => action switch
    {
        nameof(CompromiseCalls.Replace)
            => CompromiseJson.Default.ToOutput(Replace((uint)input.RequiredNumber("KeyEpoch", 1, uint.MaxValue))),
        nameof(CompromiseCalls.List)
            => CompromiseJson.Default.ToOutput(List((SecretKind)input.RequiredNumber("Kind", 0, Kinds.Length - 1))),
        _ => throw Refusal.UnknownAction(action),
    };

    ReplacedSecrets Replace(uint keyEpoch)
    {
        // Until then, the leader would replicate the new secrets to the nodes that the rotation excludes.
        if (tx.Account.Keys.Current.Epoch < keyEpoch)
            throw new Refusal(Refusal.Unavailable, "the leader does not have the new key yet; try again");
        var at = tx.Get<ReplacedSecrets>(PositionKey) is { } stored && stored.KeyEpoch >= keyEpoch ? stored
            : new ReplacedSecrets(keyEpoch, Kinds[0], null, new long[Kinds.Length]);
        if (at.Kind is not { } kind)
            return at;
        // At each step, since a stolen token can invite a host until its page has been reached.
        at = at with { RemovedHosts = at.RemovedHosts + PoolService.RemoveAll(tx) };
        var (count, next) = ReplacePage(kind, at.Next);
        at.Counts[(int)kind] += count;
        at = at with { Kind = next is not null ? kind : kind < Kinds[^1] ? kind + 1 : null, Next = next };
        tx.Put(PositionKey, at);
        tx.Put(TimeKey, tx.Now);
        return at;
    }

    (int Count, string? Next) ReplacePage(SecretKind kind, string? from)
    {
        if (kind == SecretKind.Certificates && from is null)
            new CertificateService(tx, input).ReplaceStolenAccount();
        return kind switch
        {
            SecretKind.AdminTokens
                => Each<AdminToken>(AdminTokenService.Prefix, one => tx.Remove(AdminTokenService.Prefix + one.Hash)),
            SecretKind.AccessKeys
                => Each<AccessKeyRow>(Users.KeyPrefix, key => Users.SaveKey(tx, key with { Status = Users.Inactive })),
            SecretKind.Roles => Each<RoleRow>(Roles.Table.Prefix,
                role => Roles.Table.Save(tx, role with { Secret = tx.RandomBytes(role.Secret.Length) })),
            SecretKind.Apps => Each<AppRow>(AppRows.Prefix, Renew),
            SecretKind.KmsKeys
                => Each<KeyRow>(KeyService.Prefix, key => new KeyService(tx, input).Rotate(key), IsRenewable),
            _ => Each<CertificateRow>(CertificateService.Prefix, new CertificateService(tx, input).ReplaceStolen),
        };

        (int, string?) Each<T>(string prefix, Action<T> replace, Func<T, bool>? wanted = null)
        {
            var (rows, next) = tx.Page(prefix, from, PageRows, wanted);
            rows.ForEach(replace);
            return (rows.Count, next);
        }
    }

    void Renew(AppRow app)
    {
        AppCopies.ReplaceSecrets(tx, app.Name);
        // A new revision retires the instances of functions, whose sessions have just ended. The row of a preview may
        // have changed since its page was read.
        AppFeed.Save(tx, AppRows.Require(tx, app.Name));
    }

    /// <summary>The pages of the builds' settings follow those of the apps, with a mark in their token.</summary>
    ExposedSecrets ListApps()
    {
        const char OfSources = 's';
        if (input.Text("Next") is [OfSources, ..])
        {
            var sources = NamesOf<AppSource>(
                AppSource.Prefix, source => source.SecretNames().Select(secret => $"{source.App}/{secret}")
                    .Concat(AppRows.Find(tx, source.App) is null ? ListedOf(source.App) : []));
            return sources with { Next = sources.Next is [_, .. var from] ? OfSources + from : null };
        }
        var apps = NamesOf<AppRow>(AppRows.Prefix, app => AppSecrets.Of(tx, app).Keys
            .Order(StringComparer.Ordinal).Concat(AppSecrets.OfServices(tx, app))
            .Select(secret => $"{app.Name}/{secret}").Union(ListedOf(app.Name)));
        return apps with { Next = apps.Next ?? (tx.Rows.CountUnder(AppSource.Prefix) > 0 ? $"{OfSources}" : null) };

        IEnumerable<string> ListedOf(string app)
            => VariableList.Of(tx, app).Present().Keys.Select(name => $"{app}/{name}");
    }

    ExposedSecrets List(SecretKind kind) => kind switch
    {
        SecretKind.Apps => ListApps(),
        SecretKind.KmsKeys => NamesOf<KeyRow>(KeyService.Prefix, static key => IsRenewable(key) ? [] : [key.Id]),
        SecretKind.Certificates => NamesOf<CertificateRow>(
            CertificateService.Prefix, static row => row.Certificate is null ? [] : [row.Host]),
        _ => new([], null),
    };

    ExposedSecrets NamesOf<T>(string prefix, Func<T, IEnumerable<string>> namesOf)
    {
        var (rows, next) = tx.Page<T>(prefix, input.Text("Next"), PageRows, row => namesOf(row).Any());
        return new([.. rows.SelectMany(namesOf)], next);
    }

    /// <summary>A signature, a MAC or a ciphertext for a public key does not name a version of its key.</summary>
    static bool IsRenewable(KeyRow key) => key.Spec == KeySpec.Symmetric;
}
