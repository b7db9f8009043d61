using System.Security.Cryptography;
using System.Text;
using QuilActors.Client;

namespace QuilActors.Samples.PasswordCheck;

/// <summary>A generated list of 100,000 weak passwords: ten words, each followed by 0000 to 9999.</summary>
static class PasswordList
{
    const int BatchSize = 2_000;

    static readonly string[] Words =
        ["spring", "summer", "autumn", "winter", "dragon", "monkey", "secret", "welcome", "admin", "password"];

    public static string IriOf(string password)
        => "urn:password:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)));

    /// <summary>Stores one statement per password. Repeating it after an interruption completes the list.</summary>
    public static async Task PublishAsync(Graph graph)
    {
        var statements = Words.SelectMany(word => Enumerable.Range(0, 10_000).Select(number => $"{word}{number:D4}"))
            .Select((password, index) => $"<{IriOf(password)}> <urn:password:rank> {index + 1} .\n");
        foreach (var batch in statements.Chunk(BatchSize))
            await graph.UpdateAsync($"INSERT DATA {{ {string.Concat(batch)} }}");
    }
}
