using System.Runtime.CompilerServices;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The policy of a bucket, key, queue, function or role. Its statements name principals.</summary>
/// <param name="Version">The <see cref="Users.Version"/> at which it was written.</param>
sealed record ResourcePolicy(PolicyScope Scope, IReadOnlyList<Statement> Statements, long Version = 0)
{
    const string DenyAll = """{"Statement":{"Effect":"Deny","Principal":"*","Action":"*","Resource":"*"}}""";

    /// <summary>By the value of a row, which never changes, so that each policy is parsed once.</summary>
    static readonly ConditionalWeakTable<byte[], ResourcePolicy> Parsed = [];

    /// <summary>Why the stored document cannot be parsed; null if it can.</summary>
    public string? Fault { get; private init; }

    /// <exception cref="Refusal">It is invalid.</exception>
    public static ResourcePolicy Parse(string document, PolicyScope scope)
        => new(scope, PolicyParser.Parse(document, scope));

    /// <summary>Reads a <see cref="StoredPolicy"/>. One that cannot be parsed denies everything, because it may have
    /// contained a Deny.</summary>
    public static ResourcePolicy Load(string stored, PolicyScope scope)
    {
        var (document, version) = StoredPolicy.Decode(stored);
        try
        {
            return Parse(document, scope) with { Version = version };
        }
        catch (Refusal wrong)
        {
            return Parse(DenyAll, scope) with
            {
                Fault = $"{scope.Name} cannot be read ({wrong.Message}); replace it with the root key",
            };
        }
    }

    /// <summary>Loads the policy that a row holds; null if there is no such row.</summary>
    public static ResourcePolicy? InRow(TableTransaction tx, string key, Func<PolicyScope> scope)
        => tx.Rows[key] is { } value ? Parsed.GetValue(value, _ => Load(tx.Get<string>(key)!, scope())) : null;

    /// <summary>Validates a client's document and returns the encoded <see cref="StoredPolicy"/>.</summary>
    /// <param name="kept">How many statements at its start are stored already.</param>
    /// <exception cref="Refusal">It is invalid.</exception>
    public static string Prepare(TableTransaction tx, string document, PolicyScope scope, int kept = 0)
    {
        var policy = Parse(document, scope);
        policy.RequireAccount(tx.Account.Number);
        var named = policy.Statements.SelectMany(statement => statement.Principals!.Named);
        if (named.FirstOrDefault(name => Principals.Find(tx, name) is null) is { } unknown)
        {
            // Terraform retries on these first words, since it may be creating the principal at the same time.
            throw new Refusal(scope.ErrorCode,
                $"Invalid principal in policy: there is no {Principal.Describe(unknown)}; create it or remove it here");
        }
        DenyCheck.Require(policy.Statements.Skip(kept), tx.Account.Number, scope.ErrorCode);
        return new StoredPolicy(document.TrimStart('\uFEFF'), Users.Version(tx)).Encode();
    }

    /// <summary>A network is one account, and principals are matched by name alone.</summary>
    public void RequireAccount(string? number)
    {
        if (Statements.Any(statement => statement.Principals!.Accounts.Any(account => account != number)))
            throw new Refusal(Scope.ErrorCode, $"every principal must belong to this network's account, {number}");
    }

    public IEnumerable<Statement> StatementsFor(Requester requester)
        => Statements.Where(statement => statement.Principals!.Covers(requester, Version));

    public Decision Judge(PolicyRequest request) => Fault is not null ? new Decision(PolicyDecision.Deny, Fault)
        : PolicyEngine.Judge(StatementsFor(request.Requester), Scope.Name, request);

    /// <summary>Whether it leaves this request to the policies of the principal.</summary>
    public bool AllowsAccount(PolicyRequest request)
        => Statements.Any(one => one is { Allows: true, Principals.HasAccount: true } && one.Applies(request));
}
