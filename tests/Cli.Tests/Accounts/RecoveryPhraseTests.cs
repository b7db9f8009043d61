using System.Text;
using QuilActors.Cli.Accounts;
using QuilActors.Cli.Shell;
using QuilActors.Host.Accounts;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;

namespace QuilActors.Cli.Tests.Accounts;

public sealed class RecoveryPhraseTests : IDisposable
{
    /// <summary>A test vector of BIP-39.</summary>
    const string Phrase = "letter advice cage absurd amount doctor acoustic avoid letter advice cage absurd amount "
        + "doctor acoustic avoid letter advice cage absurd amount doctor acoustic bless";

    static readonly byte[] Key = [.. Enumerable.Repeat((byte)0x80, 32)];
    static readonly string[] Words = Phrase.Split(' ');

    readonly string _home = Directory.CreateTempSubdirectory("quil-phrase").FullName;

    public static TheoryData<string> Spellings =>
    [
        Phrase.ToUpperInvariant(),
        $"My 24 words:\r\n\u201c{string.Join(",\u00a0", Words)}.\u201d\r\n",
        $"# recovery phrase\n- {string.Join("\r- ", Words)}",
        string.Join('\t', Words.Select(word => word[..4])),
        Phrase.Replace("doc", "doc\u00ad", StringComparison.Ordinal),
        string.Join(' ', Words.Select((word, at) => $"{at + 1:00}){word}")),
        string.Join(' ', Words.Select((word, at) => $"{at + 1}: {word}")),
        string.Join('\n', Words.Select((word, at) => $"Word {at + 1}: {word}")),
        "number;word\n" + string.Join('\n', Words.Select((word, at) => $"{at + 1};\"{word}\"")),
        string.Join('\n', Words[..12].Select((word, at) => $"{at + 1}. {word}   {at + 13}. {Words[at + 12]}")),
    ];

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public void Keys_are_encoded_as_another_implementation_does_it()
    {
        var (random, key) = (new Random(1), new byte[32]);
        for (var i = 0; i < 20; i++, random.NextBytes(key))
        {
            var words = new NBitcoin.Mnemonic(NBitcoin.Wordlist.English, key).Words;
            Assert.Equal(words, RecoveryPhrase.Encode(key));
            Assert.Equal(key, RecoveryPhrase.Decode(string.Join(' ', words)));
        }
    }

    [Theory]
    [MemberData(nameof(Spellings))]
    public void A_phrase_works_however_it_was_typed(string text) => Assert.Equal(Key, RecoveryPhrase.Decode(text));

    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    [InlineData("latin1", false)]
    public async Task A_phrase_works_however_it_was_saved(string name, bool hasMark)
    {
        var (encoding, file) = (Encoding.GetEncoding(name), Path.Combine(_home, "words.txt"));
        await File.WriteAllBytesAsync(
            file, encoding.GetBytes((hasMark ? "\ufeff" : "") + string.Join('\u00a0', Words)));
        var context = new CliContext(TextWriter.Null, TextWriter.Null, _ => null);
        Assert.Equal(Key, await PhraseInput.ReadKeyAsync(context, file, default));
    }

    [Theory]
    [InlineData(6, 1, "acustic", "word 7, 'acustic', is not in the word list; did you mean 'acoustic'?")]
    [InlineData(2, 1, "cake", "word 3 is 'cage'")]
    [InlineData(0, 2, "advice letter", "words 1 and 2 are swapped")]
    [InlineData(5, 1, "", "but this has 23")]
    public void A_mistake_is_named(int at, int replaced, string typed, string message)
    {
        var text = string.Join(' ', Words[..at].Append(typed).Concat(Words[(at + replaced)..]));
        Assert.Contains(message,
            Assert.Throws<FormatException>(() => RecoveryPhrase.Decode(text)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    [InlineData("yaml")]
    public async Task The_printed_phrase_can_be_read_back(string format)
    {
        SecretFile.WriteKey(Path.Combine(_home, "keys/cluster.key"), Key);
        Assert.Equal(Key, RecoveryPhrase.Decode((await RunAsync("phrase", "--quiet", "-o", format)).Text));
    }

    [Fact]
    public async Task Words_on_the_command_line_are_refused_without_being_repeated()
    {
        var (exit, text) = await RunAsync(["restore", .. Words]);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.DoesNotContain(Words, text.Contains);
    }

    [Fact]
    public async Task Only_the_files_of_an_unfinished_restore_are_overwritten()
    {
        var key = Path.Combine(_home, "keys/cluster.key");
        await using (var interrupted = new RestoredHome(_home))
        {
            await interrupted.NewJournalAsync(new("n1", Key, default));
            SecretFile.WriteKey(key, Key);
            Assert.Throws<IOException>(() => new RestoredHome(_home));
        }
        Assert.Throws<SetupException>(() => DevnetSetup.Prepare(new DevnetLayout(_home, 1, 8600)));
        RestoredHome.RequireUnused(_home);

        Directory.Delete(Path.Combine(_home, "n1"), recursive: true);
        var (exit, _) = await RunAsync("restore", "--holder", $"/ip4/127.0.0.1/tcp/0/p2p/{PeerId.FromEd25519(Key)}");
        Assert.Equal(ExitCode.Conflict, exit);
    }

    async Task<(int Exit, string Text)> RunAsync(params string[] arguments)
    {
        using var text = new StringWriter();
        var exit = await CommandTree.RunAsync(new CliContext(text, text, _ => null) { Input = TextReader.Null },
            ["account", .. arguments, "--home", _home]);
        return (exit, text.ToString());
    }
}
