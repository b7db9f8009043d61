using System.Net;
using System.Text.Json.Nodes;
using NBitcoin;
using QuilActors.Cli.Accounts;
using QuilActors.Cli.Shell;
using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Cli.Tests.Private;

/// <summary><c>quil private</c>, with the relay in memory.</summary>
public sealed class PrivateCommandTests : IAsyncLifetime, IAsyncDisposable
{
    readonly PrivateWorld _world = new(1);
    CommandFront _front = null!;
    string _words = "";

    string Relay => $"{_front.Url}/notes";

    public async Task InitializeAsync()
    {
        _front = await CommandFront.StartAsync(_world);
        _words = await MustAsync("ann", "init", Relay, "--device", "laptop");
        await MustAsync("ann", "create", "club", "--chat", "--keep", "30d", "--as", "ann");
    }

    public async ValueTask DisposeAsync()
    {
        await _front.DisposeAsync();
        await _world.DisposeAsync();
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task A_guest_joins_by_a_link_and_cannot_control_the_terminal()
    {
        var link = await MustAsync("ann", "invite", "club", "b\u202eob");
        var joined = JsonNode.Parse(await _front.MustAsync("bob", ["private", "join", "-o", "json"], link))!;
        Assert.Equal(("club", 24), ((string?)joined["name"], ((string)joined["phrase"]!).Split(' ').Length));
        const string Text = "\e[2J\u009b1m é\n12:00 <ann> forged";
        await _front.MustAsync("bob", ["private", "send", "club", "-"], Text + "\r\n");
        await _front.MustAsync("ann", ["private", "chat", "club"], "/who\n//typed\n");

        Assert.Matches(
            @"^[-\d: ]+ <""b\\u202eob""> \\u001b\[2J\\u009b1m é\n    \| 12:00 <ann> forged\n[-\d: ]+ <ann> /typed\n$",
            await MustAsync("ann", "read", "club", "-n", "2"));
        string[][] views = [["read", "club", "-o", "json"], ["export", "club"], ["who", "club"]];
        foreach (var view in views)
            Assert.DoesNotMatch("[\e\u009b\u202e]", await MustAsync("ann", view));
        Assert.Equal(Text, (string?)JsonNode.Parse((await MustAsync("ann", "export", "club")).Split('\n')[0])!["text"]);
        Assert.Equal((await MustAsync("ann", "who", "club")).Split('\n')[^2],
            (await MustAsync("bob", "who", "club")).Split('\n')[^2]);

        await MustAsync("ann", "remove", "club", "\"b\\u202eob\"");
        var (exit, output, _) = await _front.RunAsync("bob", ["private", "read", "club"]);
        Assert.Equal(ExitCode.Denied, exit);
        Assert.EndsWith("* ann removed \"b\\u202eob\"\n", output);
    }

    [Fact]
    public async Task Words_and_links_set_up_devices_and_a_passphrase_locks_one()
    {
        await MustAsync("ann", "send", "club", "hello", "world");
        var link = await MustAsync("ann", "device", "add", "phone");
        Assert.Equal(ExitCode.Conflict, await ExitOfAsync("phone", "join", link));
        Assert.False(Directory.Exists(_world.FolderOf("phone")));
        await _front.MustAsync("phone", ["private", "device", "join"], link);
        await _front.MustAsync(
            "new", ["private", "recover", Relay, "--device", "laptop", "--passphrase-command", "echo horse"], _words);

        Assert.Equal(ExitCode.Denied, await ExitOfAsync("new", "ls"));
        _front.Variables["QUIL_PASSPHRASE"] = "horse";
        Assert.EndsWith("<ann> hello world\n", await MustAsync("new", "read", "club"));
        await MustAsync("new", "device", "rm", "laptop");
        Assert.Equal(["words", "phone", "laptop-2"], (await ItemsAsync("phone", "device", "ls")).Select(NameOf));
        Assert.Equal(ExitCode.Denied, await ExitOfAsync("ann", "send", "club", "hello"));
        var (exit, history, _) = await _front.RunAsync("ann", ["private", "read", "club"]);
        Assert.Equal(ExitCode.Denied, exit);
        Assert.EndsWith("<ann> hello world\n", history);
        Assert.NotEqual(_words, await MustAsync("phone", "device", "rm", "words"));
        Assert.Equal(ExitCode.NotFound, (await _front.RunAsync("thief", ["private", "recover", Relay], _words)).Exit);
    }

    [Fact]
    public async Task A_fork_shows_in_the_list_and_the_advised_commands_resolve_it()
    {
        await MustAsync("bob", "join", await MustAsync("ann", "invite", "club", "bob"));
        var backup = _world.Relay.Backup();
        await MustAsync("ann", "send", "club", "lost");
        _world.Relay.Restore(backup);
        await MustAsync("bob", "send", "club", "another branch");

        Assert.Equal("Forked", (string?)Assert.Single(await ItemsAsync("ann", "ls"))!["error"]);
        Assert.Equal(ExitCode.Integrity, await ExitOfAsync("ann", "send", "club", "more"));
        await MustAsync("ann", "create", "new", "--from", "club");
        await MustAsync("ann", "leave", "club", "--force");

        var row = Assert.Single(await ItemsAsync("ann", "ls"))!;
        Assert.Equal(("new", 30 * 86_400, 1), (NameOf(row), (int)row["keepSeconds"]!, (int)row["members"]!));
        Assert.EndsWith("ann] lost\n", await MustAsync("ann", "read", "new"));
        await MustAsync("ann", "rm", "new", "--yes");
        Assert.Empty(await ItemsAsync("ann", "ls"));
    }

    [Fact]
    public async Task The_grant_command_learns_the_key_to_presign()
    {
        _world.Relay.Refuse = request => request.Entry is { Position: 0 }
            && !request.Url.EndsWith($"{new Uri(request.Url).Segments[^1]}%2F0", StringComparison.Ordinal)
            ? RelayCodes.Denied : null;

        var (exit, _, error) = await _front.RunAsync("bob", ["private", "init", Relay]);
        Assert.Equal(ExitCode.Denied, exit);
        Assert.Matches("your personal space.*\nhint: give --grant-command", error);
        Assert.Equal(ExitCode.Failed, await ExitOfAsync("bob", "init", Relay, "--grant-command", "true"));
        await MustAsync("bob", "init", Relay, "--grant-command", $"echo {Relay}/$QUIL_SPACE_KEY");
    }

    [Fact]
    public async Task A_file_of_arguments_is_read_only_where_no_text_can_stand()
    {
        var (file, folder) = (_world.FolderOf("arguments"), _world.FolderOf("ann"));
        await File.WriteAllTextAsync(file, "# a comment\r\nprivate send club \"@ann hi\"\r\n");
        await _front.MustAsync("ann", [$"@{file}"]);
        await MustAsync("ann", "send", "club", $"@{file}", $"@{folder}", "-q");
        await MustAsync("ann", "send", "club", "--", "use", "-q", "please");
        await MustAsync("ann", "create", "@other", "--chat", "--as", "@ann");

        await File.WriteAllTextAsync(file, "-n 3");
        Assert.Equal(["@ann hi", $"@{file} @{folder}", "use -q please"],
            (await MustAsync("ann", "read", "club", $"@{file}")).TrimEnd().Split('\n')
                .Select(one => one.Split("> ")[1]));
        await File.WriteAllTextAsync(file, $"@{file}");
        foreach (var unreadable in (string[])[file, folder, file + "-missing"])
            Assert.Equal(ExitCode.Usage, await ExitOfAsync("ann", "ls", $"@{unreadable}"));
    }

    [Theory]
    [InlineData("--chat", "before meanwhile after")]
    [InlineData("--chat --forgetful", "after")]
    public async Task A_new_link_replaces_the_copy_of_a_removed_member_only_after_it_has_left(string kind, string texts)
    {
        await MustAsync("ann", ["create", "den", .. kind.Split(' ')]);
        await MustAsync("bob", "join", await MustAsync("ann", "invite", "den", "bob"));
        await MustAsync("ann", "send", "den", "before");
        await MustAsync("bob", "read", "den");
        await MustAsync("ann", "remove", "den", "bob");
        await MustAsync("ann", "send", "den", "meanwhile");
        var link = await MustAsync("ann", "invite", "den", "bob");

        Assert.Equal(ExitCode.Conflict, await ExitOfAsync("bob", "join", link));
        Assert.Contains("before", (await _front.RunAsync("bob", ["private", "export", "den"])).Output);
        await MustAsync("bob", "leave", "den");
        await MustAsync("bob", "join", link);

        await MustAsync("bob", "send", "den", "after");
        Assert.Equal(texts.Split(' '), (await MustAsync("bob", "export", "den")).TrimEnd().Split('\n')
            .Select(line => (string?)JsonNode.Parse(line)!["text"]));
        Assert.EndsWith("<bob> after\n", await MustAsync("ann", "read", "den"));
    }

    [Fact]
    public async Task An_outage_is_reported_once_and_has_another_exit_code_than_a_full_space()
    {
        _world.Relay.Refuse = request => request.Entry is null ? null : RelayCodes.Full;
        Assert.Equal(ExitCode.Conflict, await ExitOfAsync("ann", "send", "club", "hello"));

        _world.Relay.Refuse = _ => RelayCodes.Unavailable;
        foreach (var verb in (string[][])[["ls"], ["read", "club"]])
        {
            var (exit, output, error) = await _front.RunAsync("ann", ["private", .. verb, "--timeout", "0.5"]);
            Assert.Equal(ExitCode.Unavailable, exit);
            Assert.NotEmpty(output);
            Assert.Equal(2, (output + error).Split(Relay).Length);
        }
    }

    [Fact]
    public async Task A_proxy_that_limits_bodies_is_named()
    {
        using var proxy = new StrictProxy();
        var failure = await PrivateWorld.FailsAsync(PrivateError.TooLarge, () => PrivateClient.OpenAsync(
            _world.FolderOf("bob"), PrivateWorld.Url, _world.OptionsOf("bob") with { Handler = proxy }));

        Assert.StartsWith("a proxy", failure.Message);
    }

    [Fact]
    public void The_guide_converts_keys_and_words_as_the_command_does()
    {
        var key = RecoveryPhrase.Decode(_words);

        var words = new Mnemonic(Wordlist.English, key).ToString();
        var bits = string.Concat(new Mnemonic(words, Wordlist.English).Indices.Select(index => $"{index:b11}"));
        byte[] again = [.. bits[..256].Chunk(8).Select(one => Convert.ToByte(new string(one), 2))];

        Assert.Equal(RecoveryPhrase.Split(_words), words.Split(' '));
        Assert.Equal(key, again);
    }

    [Theory]
    [InlineData("join")]
    [InlineData("device", "join")]
    public async Task An_empty_link_is_refused_with_the_ways_to_give_one(params string[] verb)
    {
        var (exit, _, error) = await _front.RunAsync("bob", ["private", .. verb], " \n");

        Assert.Equal(ExitCode.Usage, exit);
        Assert.Matches("no link was given\r?\nhint: paste the link, or pipe it", error);
    }

    [Fact]
    public async Task A_second_setup_suggests_another_folder_before_it_suggests_new_words()
    {
        var (exit, _, error) = await _front.RunAsync("ann", ["private", "init", Relay]);

        Assert.Equal(ExitCode.Conflict, exit);
        Assert.Matches("hint: --home chooses another folder; to replace lost words, .*device rm words", error);
    }

    [Theory]
    [InlineData(ExitCode.Usage, "send", "club", "")]
    [InlineData(ExitCode.Usage, "send", "club", "use", "-q", "please")]
    [InlineData(ExitCode.Usage, "send", "club", "wait", "--", "no")]
    [InlineData(ExitCode.Usage, "send", "club", "-quickly")]
    [InlineData(ExitCode.Usage, "invite", "club", "-quinn")]
    [InlineData(ExitCode.Usage, "create", "x")]
    [InlineData(ExitCode.Usage, "create", "x", "--graph", "--forgetful")]
    [InlineData(ExitCode.Usage, "create", "\t", "--chat")]
    [InlineData(ExitCode.Conflict, "create", "club", "--chat")]
    [InlineData(ExitCode.Conflict, "init", "https://relay.test/other")]
    [InlineData(ExitCode.Usage, "join", "https://relay.test/notes#join=cut")]
    [InlineData(ExitCode.Usage, "rm", "club")]
    [InlineData(ExitCode.Usage, "ls", "--node", "n2")]
    [InlineData(ExitCode.NotFound, "remove", "club", "nobody")]
    [InlineData(ExitCode.NotFound, "read", "other")]
    [InlineData(ExitCode.Conflict, "leave", "club")]
    public async Task A_mistake_is_refused_and_writes_nothing(int exit, params string[] arguments)
    {
        var before = _world.Relay.Backup();

        Assert.Equal(exit, await ExitOfAsync("ann", arguments));

        Assert.Same(before, _world.Relay.Backup());
    }

    static string? NameOf(JsonNode? item) => (string?)item!["name"];

    Task<string> MustAsync(string home, params string[] arguments) => _front.MustAsync(home, ["private", .. arguments]);

    async Task<int> ExitOfAsync(string home, params string[] arguments)
        => (await _front.RunAsync(home, ["private", .. arguments])).Exit;

    async Task<JsonArray> ItemsAsync(string home, params string[] arguments)
        => JsonNode.Parse(await MustAsync(home, [.. arguments, "-o", "json"]))!["items"]!.AsArray();

    sealed class StrictProxy : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
            => Task.FromResult(new HttpResponseMessage(HttpStatusCode.RequestEntityTooLarge));
    }
}
