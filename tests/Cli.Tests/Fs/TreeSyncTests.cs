using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Fs;

[Collection(nameof(RunningNetwork))]
public sealed class TreeSyncTests(RunningNetwork network) : IAsyncLifetime
{
    readonly string _bucket = $"tree-{Guid.NewGuid():N}";
    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;

    string Up => $"{_root}/up";

    string Down => $"{_root}/down";

    string Remote => $"fs://{_bucket}/p";

    public Task InitializeAsync() => network.MustAsync("fs", "mb", _bucket);

    public async Task DisposeAsync()
    {
        await network.MustAsync("fs", "rm", "-r", "--all-versions", _bucket);
        await network.MustAsync("fs", "rb", _bucket);
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_folder_comes_back_as_it_was_and_a_second_run_copies_only_what_differs()
    {
        // These sort differently as names, in UTF-16 and as keys.
        Write(Up, "a/b", "a-b", "a.txt", "a0", ".hidden", "\uFF5E", "\U0001F600", "q ?#%+&\\\n", "empty/", "a/deep/c");
        File.WriteAllText($"{Up}/nothing", "");
        Assert.Equal("11 0 0", await CountAsync("cp", "-r", Up, Remote));
        Assert.Equal("11 0 0", await CountAsync("cp", "-r", Remote, Down));
        Assert.Equal(Contents(Up), Contents(Down));
        Assert.Equal("0 0 10", await CountAsync("sync", $"{Up}/", $"{Remote}/", "--delete"));
        Assert.Equal("0 0 10", await CountAsync("sync", Remote, Down, "--delete"));

        var time = File.GetLastWriteTimeUtc($"{Up}/a0");
        File.WriteAllText($"{Up}/a0", "A0");
        File.SetLastWriteTimeUtc($"{Up}/a0", time);
        Assert.Equal("1 0 9", await CountAsync("sync", Up, Remote));
        Assert.Equal("1 0 9", await CountAsync("sync", Remote, Down));
        Assert.Equal(Contents(Up), Contents(Down));
    }

    [Fact]
    public async Task Only_the_option_deletes_and_a_dry_run_changes_nothing()
    {
        Write(Up, "kept", "gone/a", "swap");
        await CountAsync("sync", Up, Remote);
        await CountAsync("sync", Up, $"{Remote}-old");
        await CountAsync("sync", Remote, Down);
        Directory.Delete($"{Up}/gone", recursive: true);
        File.Delete($"{Up}/swap");
        Write(Up, "swap/b");

        Assert.Equal($"delete {Remote}/gone/a\ndelete {Remote}/swap\ncopy {Remote}/swap/b\n",
            await network.MustAsync("fs", "sync", Up, Remote, "--delete", "--dry-run"));
        Assert.Equal("1 0 1", await CountAsync("sync", Up, Remote));
        Assert.Equal("0 2 2", await CountAsync("sync", Up, Remote, "--delete"));
        var before = Contents(Down);
        Assert.Equal("1 3 1", await CountAsync("sync", Remote, Down, "--delete", "--dry-run"));
        Assert.Equal(before, Contents(Down));
        Assert.Equal("1 3 1", await CountAsync("sync", Remote, Down, "--delete"));
        Assert.Equal(Contents(Up), Contents(Down));

        Assert.Equal("0 2 0", await CountAsync("rm", "-r", Remote, "--dry-run"));
        Assert.Equal("0 2 0", await CountAsync("rm", "-r", Remote));
        Assert.Equal("0 1 0", await CountAsync("rm", "-r", $"{Remote}-old/kept"));
        Assert.Equal(["p-old/gone/a", "p-old/swap"], await KeysAsync("ls"));
    }

    [Fact]
    public async Task A_mistyped_or_empty_source_deletes_nothing()
    {
        Write(Up, "a");
        Write(Down, "mount/point/");
        await CountAsync("sync", Up, Remote);
        (int Exit, string From, string To)[] cases =
        [
            (ExitCode.NotFound, $"{Up}x", Remote), (ExitCode.Conflict, Down, Remote), (ExitCode.Usage, "", Remote),
            (ExitCode.NotFound, $"{Remote}x", Up), (ExitCode.NotFound, $"fs://{_bucket}x", Up),
        ];
        foreach (var (exit, from, to) in cases)
            Assert.Equal(exit, (await network.RunAsync("", "fs", "sync", from, to, "--delete")).Exit);
        Assert.Equal(ExitCode.Usage, (await network.RunAsync("", "fs", "rm", $"{Remote}/a", "--dry-run")).Exit);
        Assert.Equal("0 1 0", await CountAsync("rm", "-r", Remote));
        var fromEmpty = await network.RunAsync("", "fs", "sync", $"fs://{_bucket}", Up, "--delete");
        Assert.Equal(ExitCode.Conflict, fromEmpty.Exit);
        Assert.Equal(["a=a"], Contents(Up));
    }

    [Fact]
    public async Task No_key_and_no_link_leads_a_download_out_of_its_folder()
    {
        Write(Up, "file");
        Write(Down, "private", ".quil-0123456789abcdef.part");
        File.CreateSymbolicLink($"{Down}/folder", Up);
        File.CreateSymbolicLink($"{Down}/link", $"{Up}/file");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode($"{Down}/private", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        string[] refused = ["../out", "/rooted", "a//b", "./c", "folder/new", "link", new('n', 300), "good/below"];
        foreach (var key in refused.Concat(["good", "private"]))
            await network.MustAsync("fs", "cp", $"{Up}/file", $"{Remote}/{key}");

        var (exit, _, error) = await network.RunAsync("", "fs", "sync", Remote, Down, "--delete");

        Assert.Equal(ExitCode.Failed, exit);
        Assert.Contains($"{refused.Length} files failed", error);
        Assert.Equal(["file=file"], Contents(Up));
        Assert.Equal(["down", "up"], Names(_root));
        Assert.Equal(["folder", "good", "link", "private"], Names(Down));
        Assert.Equal("file", File.ReadAllText($"{Down}/private"));
        Assert.True(OperatingSystem.IsWindows()
            || !File.GetUnixFileMode($"{Down}/private").HasFlag(UnixFileMode.OtherRead));
    }

    [Fact]
    public async Task An_upload_follows_no_link_and_deletes_nothing_after_a_failure()
    {
        Write(Up, "a", "linked/b", "old");
        await CountAsync("sync", Up, Remote);
        Directory.Move($"{Up}/linked", Down);
        File.CreateSymbolicLink($"{Up}/linked", Down);
        File.Delete($"{Up}/old");
        var tooLong = string.Join('/', Enumerable.Repeat(new string('n', 250), 5));
        Write(Up, tooLong, "new");

        var (exit, _, error) = await network.RunAsync("", "fs", "sync", Up, Remote, "--delete");
        Assert.Equal(ExitCode.Failed, exit);
        Assert.Contains($"skipped {Up}/linked, which is a link", error);
        Assert.Equal(["p/a", "p/linked/b", "p/new", "p/old"], await KeysAsync("ls"));

        Directory.Delete($"{Up}/{tooLong[..250]}", recursive: true);
        Assert.Equal("0 1 2", await CountAsync("sync", Up, Remote, "--delete"));
        Assert.Equal(["p/a", "p/linked/b", "p/new"], await KeysAsync("ls"));
    }

    [Fact]
    public async Task A_bucket_with_versions_gets_none_for_an_equal_file_and_keeps_what_is_deleted()
    {
        await network.MustAsync("fs", "versioning", _bucket, "on");
        Write(Up, "a", "b");
        await CountAsync("cp", "-r", Up, Remote);
        await CountAsync("cp", "-r", Up, Remote);
        Assert.Contains("keeps earlier versions", (await network.RunAsync("", "fs", "rm", "-r", Remote)).Error);
        Assert.Equal(["p/a", "p/a", "p/b", "p/b"], await KeysAsync("versions"));
        Assert.Equal("0 4 0", await CountAsync("rm", "-r", Remote, "--all-versions"));
    }

    [Fact]
    public async Task A_multipart_object_is_compared_by_its_content_too()
    {
        Write(_root, "up/");
        await File.WriteAllTextAsync($"{_root}/policy", $$"""
            {"Version":"2012-10-17","Statement":[
            {"Effect":"Allow","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{_bucket}}/*"}]}
            """);
        await network.MustAsync("fs", "policy", _bucket, "--file", $"{_root}/policy");
        var content = new byte[(5 << 20) + 100];
        await UploadInPartsAsync("p/big", content[..^99], content[^99..]);

        await File.WriteAllBytesAsync($"{Up}/big", content);
        Assert.Equal("0 0 1", await CountAsync("sync", Remote, Up));
        content[^1] = 1;
        await File.WriteAllBytesAsync($"{Up}/big", content);
        Assert.Equal("1 0 0", await CountAsync("sync", Remote, Up));
    }

    /// <summary>Each file has its own path as content. A path with a final slash is a folder.</summary>
    static void Write(string folder, params string[] paths)
    {
        foreach (var path in paths)
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{folder}/{path}")!);
            if (!path.EndsWith('/'))
                File.WriteAllText($"{folder}/{path}", path);
        }
    }

    static IEnumerable<string?> Names(string folder)
        => Directory.GetFileSystemEntries(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal);

    static List<string> Contents(string folder) =>
    [
        .. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(path => $"{path[(folder.Length + 1)..]}={(File.Exists(path) ? File.ReadAllText(path) : "folder")}"),
    ];

    /// <returns>The numbers of copied, deleted and unchanged files.</returns>
    async Task<string> CountAsync(params string[] arguments)
    {
        var result = JsonNode.Parse(await network.MustAsync(["fs", .. arguments, "-o", "json"]))!;
        return $"{result["copied"]} {result["deleted"]} {result["unchanged"]}";
    }

    async Task<IEnumerable<string>> KeysAsync(string verb)
        => JsonNode.Parse(await network.MustAsync("fs", verb, _bucket, "-o", "json"))!["items"]!.AsArray()
            .Select(static item => $"{item!["key"]}");

    async Task UploadInPartsAsync(string key, params byte[][] parts)
    {
        using var http = new HttpClient();
        var url = $"http://127.0.0.1:{network.Layout.BasePort}/{_bucket}/{key}";
        using var begun = (await http.PostAsync($"{url}?uploads", null)).EnsureSuccessStatusCode();
        url += "?uploadId=" + XElement.Parse(await begun.Content.ReadAsStringAsync()).Elements()
            .Single(static one => one.Name.LocalName == "UploadId").Value;
        var list = new XElement("CompleteMultipartUpload");
        foreach (var (index, part) in parts.Index())
        {
            using var put = await http.PutAsync($"{url}&partNumber={index + 1}", new ByteArrayContent(part));
            list.Add(new XElement(
                "Part", new XElement("PartNumber", index + 1), new XElement("ETag", put.Headers.ETag)));
        }
        (await http.PostAsync(url, new StringContent($"{list}", Encoding.UTF8))).EnsureSuccessStatusCode();
    }
}
