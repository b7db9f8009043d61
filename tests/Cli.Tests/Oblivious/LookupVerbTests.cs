using System.Security.Cryptography;
using QuilActors.Cli.Oblivious;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Oblivious;

namespace QuilActors.Cli.Tests.Oblivious;

public sealed class LookupVerbTests : IRecordSource, IDisposable
{
    static readonly AddressDigits There = AddressDigits.Parse("0123456789abcdef" + new string('1', 48))!;
    static readonly AddressDigits Missing = AddressDigits.Parse("fedcba9876543210")!;

    readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("quil-lookups-");
    readonly List<(byte[] Request, byte[] Reply)> _transcript = [];

    [Theory]
    [InlineData(ExitCode.Usage, "quil: 'abc' is not a valid address", "get", "abc")]
    [InlineData(ExitCode.Usage, "quil: without --oblivious", "get", "fs://a/b", "--reveal-bits", "0")]
    [InlineData(ExitCode.Usage, "quil: 'x' is not a valid member index", "member", "0123456789abcdef", "x")]
    [InlineData(ExitCode.Usage, "quil: 'fs://a/b' is not an IRI", "get", "urn:a", "fs://a/b")]
    [InlineData(ExitCode.Usage, "quil: --reveal-bits does not", "get", "--oblivious", "urn:a", "--reveal-bits", "1")]
    [InlineData(ExitCode.Unavailable, "experimental:", "kv", "get", "--oblivious", "k")]
    [InlineData(ExitCode.Unavailable, "quil: no node", "get", " 0x0123456789ABCDEF\r")]
    [InlineData(ExitCode.Unavailable, "experimental:", "get", "--oblivious", "fs://a/b")]
    [InlineData(ExitCode.Unavailable, "experimental:", "member", "0123456789abcdef", "0")]
    public async Task The_first_line_names_the_fault_or_the_experiment(int exit, string line, params string[] verb)
    {
        using var error = new StringWriter();
        var context = new CliContext(TextWriter.Null, error, name => name == "QUIL_HOME" ? _home.FullName : null);
        Assert.Equal(exit, await CommandTree.RunAsync(context, ["hg", .. verb]));
        Assert.StartsWith(line, error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hits_misses_and_refusals_of_three_or_four_addresses_send_as_much_and_no_address()
    {
        var server = new ObliviousServer(
            this, new() { WholeSlotsMax = 0, LookupsAtOnce = 9 }, RandomNumberGenerator.GetBytes);
        await FindAsync(() => server, There);
        Assert.Equal([1, 1, 1], (await FindAsync(() => server, There, There, There)).Select(static one => one.Count));
        var hits = Lengths();
        // The hint was kept: a greeting and four lookups.
        Assert.Equal(5, hits.Length);
        Assert.DoesNotContain(_transcript, static said => Convert.ToHexStringLower(said.Request)
            .Contains(There.Text[..16], StringComparison.Ordinal));
        var otherEnd = AddressDigits.Parse(There.Text[..20] + "2")!;
        Assert.All(await FindAsync(() => server, Missing, otherEnd, Missing, Missing), Assert.Empty);
        Assert.Equal(hits, Lengths());
        var refusal = await Assert.ThrowsAsync<CliException>(() => FindAsync(() => server, There, There, Missing));
        Assert.Equal(ExitCode.Denied, refusal.ExitCode);
        Assert.Equal(hits, Lengths());

        (int, int)[] Lengths() => [.. _transcript.Select(static said => (said.Request.Length, said.Reply.Length))];
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_table_that_is_dropped_meanwhile_is_fetched_again(int requests)
    {
        var before = new ObliviousServer(this, new(), RandomNumberGenerator.GetBytes);
        var after = new ObliviousServer(this, new(), RandomNumberGenerator.GetBytes);
        Assert.Single((await FindAsync(() => _transcript.Count < requests ? before : after, There))[0]);
        Assert.Equal(ObliviousStatus.Stale, (ObliviousStatus)_transcript[requests].Reply[0]);
    }

    public void Dispose() => _home.Delete(recursive: true);

    IEnumerable<KeyedRecord> IRecordSource.Records(Func<ulong, bool> isWanted, int countMax)
        => [new(There.Key, AtomSheet.Pack([new AtomSheet(There.Text, "vertex", "urn:test", 0, [], 0)]))];

    IReadOnlyList<byte[]>? IRecordSource.ListOf(string name) => null;

    Task<IReadOnlyList<AtomSheet>[]> FindAsync(Func<ObliviousServer> node, params AddressDigits[] addresses)
    {
        _transcript.Clear();
        return new ObliviousReader(request =>
        {
            while (node().Work(default))
                continue;
            _transcript.Add((request, node().Answer(request, default)));
            return Task.FromResult(_transcript[^1].Reply);
        }, new HintFile(_home.FullName), static _ => { }, CancellationToken.None).FindAsync(addresses, 0);
    }
}
