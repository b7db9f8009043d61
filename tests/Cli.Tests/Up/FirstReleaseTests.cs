using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using QuilActors.Cli.Up;
using QuilActors.Host;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Up;

/// <summary>What the first release stored opens whole.</summary>
[Trait("speed", "slow")]
public sealed class FirstReleaseTests : IDisposable
{
    const int Nodes = 3;
    const ulong Head = 44;

    /// <summary>Of file <c>small</c>.</summary>
    const string Small = "a111143fb76c40dab57ab62d8ab2eaec421c2959516b11be49962e6f73d15349";

    static readonly TimeSpan StartTime = TimeSpan.FromMinutes(3);

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Its_network_keeps_its_files_and_earnings_after_a_kill_an_upgrade_and_striping()
    {
        await using (var packed = Open("home.tar.gz"))
            await TarFile.ExtractToDirectoryAsync(packed, _folder, overwriteFiles: false);
        var home = Path.Combine(_folder, "oldhome");
        var layout = RealNodes.FreeLayout(home, Nodes);
        DevnetSetup.Prepare(layout);
        using var devnet = new Devnet(layout, allowWrite: false);
        using var sampler = new NodeSampler(devnet.Nodes);
        try
        {
            devnet.Start();
            await RealNodes.WaitForFrames(sampler, Head, StartTime);
            // What it stored is the version null, also behind a delete marker.
            await RealNodes.Quil(home, "fs", "versioning", "docs", "on");
            await RealNodes.Quil(home, "fs", "rm", "docs/large");
            await CheckFilesAsync(home, "before");
            await ReleasedHome.UpgradeAndStripeAsync(layout);
            await CheckFilesAsync(home, "striped");
            // Each frame's emission is paid whole, the old ones' too. A sample may fall between two frames.
            using var limit = new CancellationTokenSource(StartTime);
            while (UpSummary.Of(await sampler.TakeAsync(limit.Token), null) is var summary
                && summary.EarnedUnits.Values.Sum(Units) != Units(summary.EmissionUnits))
                limit.Token.ThrowIfCancellationRequested();
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Select(node => node.KillAsync(CancellationToken.None)));
        }
    }

    [Fact]
    public async Task Its_export_makes_a_journal_without_faults()
    {
        var export = Path.Combine(_folder, "export.jsonl");
        await using (var packed = Open("export.jsonl.gz"))
        await using (var file = File.Create(export))
            await packed.CopyToAsync(file);
        var journal = Path.Combine(_folder, "journal.db");
        await RealNodes.Quil(_folder, "journal", "import", export, "--file", journal, "--allow-write");
        await using var stopped = StoppedJournal.Open(journal);
        var checks = new List<JournalCheckView>();
        await foreach (var check in stopped.CheckAsync(CancellationToken.None))
            checks.Add(check);
        Assert.Contains(checks, static check => check.Id.StartsWith("hg/", StringComparison.Ordinal));
        Assert.All(checks, static check => Assert.Empty(check.Faults));
    }

    static decimal Units(string text) => decimal.Parse(text, CultureInfo.InvariantCulture);

    static GZipStream Open(string sample) => new(
        File.OpenRead(Path.Combine(AppContext.BaseDirectory, "FirstRelease", sample)), CompressionMode.Decompress);

    async Task CheckFilesAsync(string home, string folder)
    {
        var files = Path.Combine(_folder, folder);
        Directory.CreateDirectory(files);
        await RealNodes.Quil(home, "--node", "n3", "fs", "cp", "fs://docs/small", files);
        await RealNodes.Quil(home, "--node", "n3", "fs", "cp", "fs://docs/large", files, "--version-id", "null");
        Assert.Equal(Small, Convert.ToHexStringLower(
            SHA256.HashData(await File.ReadAllBytesAsync(Path.Combine(files, "small")))));
        Assert.Equal(new string('q', 66_000), await File.ReadAllTextAsync(Path.Combine(files, "large")));
    }
}
