using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.AdminTokens;

/// <summary>The table service that holds admin tokens, by the hashes of their secrets.</summary>
sealed class AdminTokenService(TableTransaction tx, Input input)
{
    public const string Prefix = "admin-token/";
    public const long SecondsMax = 3_650 * TimeSpan.SecondsPerDay;

    const int TokensMax = 1_000, NameCharsMax = 64;

    public JsonObject Run(string action) => AdminTokenJson.Default.ToOutput(new AdminTokenList(action switch
    {
        nameof(AdminTokenCalls.Create) => [Find() ?? Create()],
        nameof(AdminTokenCalls.Find) => Find() is { } token ? [token] : [],
        nameof(AdminTokenCalls.List) => [.. All().OrderBy(static one => one.Name, StringComparer.Ordinal)],
        nameof(AdminTokenCalls.Revoke) => [Revoke(input.Required("Name"))],
        nameof(AdminTokenCalls.AddLink) => AddLink(),
        nameof(AdminTokenCalls.UseLink) => DashboardLinks.Use(tx, input.Required("Hash")) is { } hash
            && tx.Get<AdminToken>(Prefix + hash) is { } issuer ? [issuer] : [],
        _ => throw Refusal.UnknownAction(action),
    }, tx.Now));

    IEnumerable<AdminToken> All() => tx.All<AdminToken>(Prefix);

    AdminToken? Find() => tx.Get<AdminToken>(Prefix + input.Required("Hash"));

    AdminToken Create()
    {
        var token = new AdminToken(
            input.Name("Name", NameCharsMax, "-_.@"), input.Required("Hash"), input.Required("Scope"), tx.Now,
            tx.Now + (1_000 * input.RequiredNumber("Seconds", 1, SecondsMax)), input.Required("CreatedBy"));
        // A URL could not name a token called "..", so nobody could revoke it.
        if (!char.IsAsciiLetterOrDigit(token.Name[0]))
            throw Input.Wrong("the first character of the name", "a letter or a digit");
        if (!token.HasValidScope)
            throw Input.Wrong($"the scope '{token.Scope}'", "read-only, all, deploy:APP,APP or app:APP,APP");
        if (token.IsManager)
            tx.RequireLevel(ChainLevel.Defaults, "the scope app:APP");
        foreach (var expired in All().Where(one => one.Expires <= tx.Now).ToList())
            tx.Remove(Prefix + expired.Hash);
        if (All().Any(one => one.Name == token.Name))
            throw new Refusal(AdminTokenCalls.TokenExists, $"the token '{token.Name}' exists; choose another name");
        tx.RequireFewer(Prefix, TokensMax, "admin tokens");
        tx.RequireAdminSpace();
        tx.Put(Prefix + token.Hash, token);
        return token;
    }

    AdminToken[] AddLink()
    {
        DashboardLinks.Add(tx, input.Required("Hash"), input.Required("Token"));
        return [];
    }

    AdminToken Revoke(string name)
    {
        var token = All().FirstOrDefault(one => one.Name == name)
            ?? throw new Refusal(AdminTokenCalls.NoSuchToken, $"there is no admin token '{name}'");
        tx.Remove(Prefix + token.Hash);
        return token;
    }
}
