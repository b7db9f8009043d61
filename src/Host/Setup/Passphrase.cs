using System.Text;
using ADRaffy.ENSNormalize;

namespace QuilActors.Host.Setup;

/// <summary>A passphrase and its equivalent spellings. Keyboards, clipboards and editors encode an accented letter as
/// one code point (NFC) or as several (NFD), and a stored key does not say which it was derived from.</summary>
/// <param name="former">Another decoding of the same input, from which a stored key may be derived.</param>
sealed class Passphrase(string text, string? former = null)
{
    /// <summary>The spelling to encrypt with. A normal form stays as it is.</summary>
    public string Preferred => Ascii.IsValid(text) || NormalForms().Contains(text) ? text : NormalForms()[0];

    /// <summary>The spellings to decrypt with, the likeliest first.</summary>
    public IEnumerable<string> Spellings
        => ((string?[])[text, former, .. Ascii.IsValid(text) ? [] : NormalForms()]).OfType<string>().Distinct();

    public static implicit operator Passphrase?(string? text) => text is null ? null : new(text);

    /// <returns>The first result of a spelling that is not null.</returns>
    public T? Open<T>(Func<string, T?> open) where T : class
        => Spellings.Select(open).FirstOrDefault(static opened => opened is not null);

    string[] NormalForms() => [ENSNormalize.NF.NFC(text), ENSNormalize.NF.NFD(text)];
}
