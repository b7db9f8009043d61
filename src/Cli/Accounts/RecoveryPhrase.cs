using System.Numerics;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using QuilActors.Hocon;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Accounts;

/// <summary>Converts between a cluster key and its 24 words, as BIP-39 encodes entropy: the key and the first byte of
/// its SHA-256, in groups of 11 bits.</summary>
static partial class RecoveryPhrase
{
    public const int WordCount = 24;

    const int WordBits = 11, KeyBytes = 32, WordsPerLine = 4;

    /// <summary>No two words begin with the same four letters.</summary>
    const int PrefixLetters = 4;

    const int LettersMax = 20, SuggestionsMax = 3, NamedMax = 4;

    /// <summary>The only use of this package, which a node therefore never loads.</summary>
    static readonly string[] Words = [.. NBitcoin.Wordlist.English.GetWords()];

    /// <summary>A word, and the number before it on the same line.</summary>
    [GeneratedRegex(@"(?:(?<![0-9])(?<number>[0-9]{1,2})[^\p{L}0-9\n]{0,16})?(?<word>\p{L}+)")]
    private static partial Regex Token();

    /// <summary>A caption such as "My phrase:", a comment line, or the line of a wallet's address.</summary>
    [GeneratedRegex(@"^(?:address\W+)?quil1\w{58,}|^[^\n:]*\p{L}[^\p{L}0-9\n:]*:|^#+ *\p{L}.*",
        RegexOptions.Multiline)]
    private static partial Regex Caption();

    /// <summary>The numbered words, on several lines.</summary>
    public static string Table(ReadOnlySpan<byte> key)
        => string.Join('\n', Encode(key).Select(static (word, at) => $"{at + 1,2}. {word,-10}")
            .Chunk(WordsPerLine).Select(static line => string.Concat(line).TrimEnd()));

    public static string[] Encode(ReadOnlySpan<byte> key)
    {
        Invariant.Require(key.Length == KeyBytes, "a cluster key has 32 bytes");
        var bits = new BigInteger([.. key, SHA256.HashData(key)[0]], isUnsigned: true, isBigEndian: true);
        return [.. Enumerable.Range(1, WordCount)
            .Select(place => Words[(int)((bits >> (WordBits * (WordCount - place))) % Words.Length)])];
    }

    /// <exception cref="FormatException">The message says which words to check.</exception>
    public static byte[] Decode(string text)
    {
        var words = Split(text);
        int[] numbers = [.. words.Select(NumberOf)];
        if (numbers.Contains(-1))
        {
            throw new FormatException(string.Join(' ', Enumerable.Range(0, words.Length)
                .Where(at => numbers[at] < 0).Take(NamedMax).Select(at => DescribeUnknown(words[at], at, numbers))));
        }
        return words.Length != WordCount
            ? throw new FormatException($"a recovery phrase has {WordCount} words, but this has {words.Length}")
            : KeyOf(numbers) ?? throw new FormatException(DescribeChecksum(numbers));
    }

    /// <summary>The words of a text in lower case. Words numbered 1 to 24 are sorted by their numbers, because they may
    /// have been written in columns.</summary>
    public static string[] Split(string text)
    {
        // Documents add invisible characters and ligatures, and East Asian keyboards type wide letters.
        var visible = string.Concat(text
            .Where(static letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format)
            .Select(static letter => letter is >= '\uFB00' and <= '\uFB04'
                ? "ff fi fl ffi ffl".Split(' ')[letter - '\uFB00']
                : $"{char.ToLowerInvariant(letter is > '\uFF00' and < '\uFF5F' ? (char)(letter - 0xFEE0) : letter)}"));
        var tokens = Token().Matches(Caption().Replace(visible.ReplaceLineEndings("\n"), "")).Select(static match => (
            Number: int.Parse("0" + match.Groups["number"].Value, CultureInfo.InvariantCulture),
            Word: match.Groups["word"].Value)).ToList();
        var numbered = tokens.Where(static token => token.Number > 0).OrderBy(static token => token.Number).ToList();
        var isNumbered = numbered.Select(static token => token.Number).SequenceEqual(Enumerable.Range(1, WordCount));
        return [.. (isNumbered ? numbered : tokens).Select(static token => token.Word)];
    }

    /// <summary>Null unless there are 24 known words with a valid checksum.</summary>
    static byte[]? KeyOf(int[] numbers)
    {
        if (numbers.Length != WordCount || numbers.Contains(-1))
            return null;
        // The leading one keeps zero bytes at the start of the key.
        var bytes = numbers.Aggregate(BigInteger.One, static (bits, number) => (bits << WordBits) + number)
            .ToByteArray(isUnsigned: true, isBigEndian: true);
        var key = bytes[1..^1];
        return SHA256.HashData(key)[0] == bytes[^1] ? key : null;
    }

    static bool IsValidWith(int[] numbers, int at, params int[] replacement)
        => KeyOf([.. numbers[..at], .. replacement, .. numbers[(at + replacement.Length)..]]) is not null;

    static int NumberOf(string typed) => Array.FindIndex(Words,
        word => word == typed || (typed.Length >= PrefixLetters && word.StartsWith(typed, StringComparison.Ordinal)));

    static IEnumerable<int> Similar(string typed, int distanceMax) => Words
        .Select((word, number) => (Number: number, Distance: word.AsSpan().CommonPrefixLength(typed) >= PrefixLetters
            ? 1 : Spelling.Distance(typed, word)))
        .Where(one => one.Distance <= distanceMax).OrderBy(static one => one.Distance).Select(static one => one.Number);

    static string DescribeUnknown(string word, int at, int[] numbers)
    {
        var typed = word[..Math.Min(word.Length, LettersMax)];
        var similar = Similar(typed, distanceMax: 2).ToList();
        var valid = similar.FindAll(number => IsValidWith(numbers, at, number));
        var suggestions = (valid.Count > 0 ? valid : similar).Take(SuggestionsMax).Select(one => $"'{Words[one]}'");
        return $"word {at + 1}, '{typed}', is not in the word list"
            + (similar.Count == 0 ? "." : $"; did you mean {string.Join(" or ", suggestions)}?");
    }

    // The checksum has 8 bits, so one in 256 of these guesses passes by chance.
    static string DescribeChecksum(int[] numbers)
    {
        var misread = Enumerable.Range(0, WordCount).SelectMany(at => Similar(Words[numbers[at]], distanceMax: 1)
            .Where(one => IsValidWith(numbers, at, one)).Select(one => $"word {at + 1} is '{Words[one]}'"));
        var swapped = Enumerable.Range(0, WordCount - 1)
            .Where(at => IsValidWith(numbers, at, numbers[at + 1], numbers[at]))
            .Select(static at => $"words {at + 1} and {at + 2} are swapped");
        var guesses = string.Join(", or ", misread.Concat(swapped).Take(NamedMax));
        return "the phrase fails its checksum, so a word is wrong or out of order"
            + (guesses.Length == 0 ? "" : $"; perhaps {guesses}");
    }
}
