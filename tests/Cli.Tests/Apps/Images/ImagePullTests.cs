using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

public sealed class ImagePullTests : IAsyncLifetime, IDisposable
{
    readonly FakeRegistry _registry = new();
    readonly ImageDeveloper _user = new();
    string _layer = "";

    public async Task InitializeAsync()
    {
        await _registry.StartAsync();
        _user.Variables[RegistryAddress.MirrorVariable] = $"http://{_registry.Host}";
        _layer = _registry.Push("first");
    }

    public async Task DisposeAsync() => await _registry.DisposeAsync();

    public void Dispose() => _user.Dispose();

    [Theory]
    [InlineData(" redis ", null, "https://registry-1.docker.io/v2/library/redis/latest")]
    [InlineData("index.docker.io/a/b:1.2-RC", "m.test/hub/", "https://m.test/v2/hub/a/b/1.2-RC")]
    [InlineData("r.test:5000/a", "m.test", "https://r.test:5000/v2/a/latest")]
    [InlineData("R.test/a:1", "m.test, r.test = http://n.test/v2/", "http://n.test/v2/a/1")]
    public void A_name_gets_the_defaults_of_Docker_and_its_own_mirror(string text, string? mirrors, string url)
    {
        var name = ImageName.TryParse(text)!;
        Assert.Equal(url, $"{RegistryAddress.Of(name.Registry, mirrors).Resolve(name.Repository, name.Tag)}");
    }

    [Fact]
    public void A_mistyped_path_is_not_sent_to_a_registry() => Assert.All(
        ["shop.tar", "out/shop.tar.gz", "./shop", "../shop", "/shop", "Shop", "", "shop:", "shop@sha256:1"],
        text => Assert.Equal("NoFile", Assert.Throws<CliException>(() => ImageSource.Of(text)).Code));

    [Fact]
    public async Task An_unchanged_image_costs_one_HEAD_and_a_pinned_one_no_request()
    {
        var first = await _user.PullAsync("shop");
        _registry.Requests.Clear();

        Assert.Equal(first.Archives, (await _user.PullAsync("shop")).Archives);
        Assert.DoesNotContain("packing", _user.Log);
        _registry.Push("second");
        Assert.Equal(first.Archives, (await _user.PullAsync(first.Pinned!)).Archives);

        Assert.Equal(["HEAD /v2/library/shop/manifests/latest"], _registry.Requests);
        await AssertPullsAsync("second");
    }

    [Fact]
    public async Task A_changed_layer_changes_one_archive()
    {
        _registry.Push("base", "old", "top");
        var first = (await _user.PullAsync("shop")).Archives;
        _registry.Push("base", "new", "top");
        Assert.Equal([true, false, true], (await _user.PullAsync("shop")).Archives.Select(one => first.Contains(one)));
        _registry.Push("base", "top", "base");
        Assert.Equal([first[2], first[0]], (await _user.PullAsync("shop")).Archives);
    }

    [Fact]
    public async Task The_platform_is_that_of_the_members()
    {
        foreach (var platform in (string[])["linux-arm64", "linux-x64"])
            Assert.Equal(platform, (await _user.PullAsync($"{_registry.Host}/shop", platform)).Config.Platform);
        await _user.AssertRefusedAsync("shop", ExitCode.Usage, "exists for linux-arm64, linux-x64", "linux-s390x");
    }

    [Fact]
    public async Task Damage_is_refused_in_the_registry_and_repaired_in_the_cache()
    {
        _registry.Content[_layer][^1] ^= 1;
        await _user.AssertRefusedAsync("shop", ExitCode.Integrity, _layer);
        _registry.Content[_layer][^1] ^= 1;
        await AssertPullsAsync("first");
        foreach (var part in (string[])["blobs/sha256", "notes"])
        {
            foreach (var file in Directory.GetFiles($"{_user.Home}/.cache/quil/images/{part}"))
                await File.WriteAllTextAsync(file, "damaged");
            await AssertPullsAsync("first");
        }
    }

    [Fact]
    public async Task A_broken_download_continues_where_it_stopped()
    {
        _registry.Intercept = http => IsLayer(http) && http.Request.Headers.Range.Count == 0
            ? BreakAsync(http) : _registry.ServeAsync(http);

        await AssertPullsAsync("first");

        Assert.EndsWith("bytes=700-", _registry.Requests.Last());

        async Task BreakAsync(HttpContext http)
        {
            http.Response.ContentLength = _registry.Content[_layer].Length;
            await http.Response.Body.WriteAsync(_registry.Content[_layer].AsMemory(0, 700));
        }
    }

    [Fact]
    public async Task A_rate_limit_is_retried_and_explained_and_never_gives_an_earlier_image()
    {
        var refusals = 2;
        _registry.Intercept = http => refusals-- > 0
            ? Results.StatusCode(429).ExecuteAsync(http) : _registry.ServeAsync(http);
        await AssertPullsAsync("first");
        await _user.AssertRefusedAsync("shop:typo", ExitCode.NotFound, "does not have it");
        refusals = int.MaxValue;
        await _user.AssertRefusedAsync("shop", ExitCode.Unavailable, "limits the rate");
    }

    [Fact]
    public async Task Tokens_and_blobs_may_come_from_another_host_which_does_not_get_the_token()
    {
        await using var other = new FakeRegistry();
        await other.StartAsync();
        other.Intercept = http => http.Request.Headers.Authorization.Count > 0 ? other.ServeAsync(http)
            : IsLayer(http) ? _registry.ServeAsync(http) : http.Response.WriteAsJsonAsync(new { token = "t" });
        _registry.Intercept = http =>
        {
            http.Response.Headers.WWWAuthenticate = $"Bearer realm=\"http://{other.Host}/token\",service=\"hub\"";
            return http.Request.Headers.Authorization != "Bearer t" ? Results.Unauthorized().ExecuteAsync(http)
                : IsLayer(http) ? Results.Redirect($"http://{other.Host}/{_layer}").ExecuteAsync(http)
                : _registry.ServeAsync(http);
        };

        await AssertPullsAsync("first");

        Assert.Equal(["GET /token", $"GET /{_layer}"], other.Requests);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_login_answers_only_the_challenges_of_its_own_origin(bool isOfFirst)
    {
        await using var other = new FakeRegistry();
        await other.StartAsync();
        List<string> atFirst = [], atOther = [];
        _user.LogIn(isOfFirst ? _registry.Host : other.Host, "secret");
        other.Intercept = WithTokens("b", "moved", atOther, _registry.ServeAsync);
        _registry.Intercept = WithTokens("a", "library/shop", atFirst, http => Results.Redirect(
            $"http://{other.Host}{http.Request.Path.Value!.Replace("library/shop", "moved")}").ExecuteAsync(http));

        await AssertPullsAsync("first");

        var login = $"Basic {ImageDeveloper.Basic("secret")}";
        Assert.Equal(["", isOfFirst ? login : "", .. Enumerable.Repeat("Bearer a", 5)], atFirst);
        Assert.Equal(["", isOfFirst ? "" : login, .. Enumerable.Repeat("Bearer b", 5)], atOther);
    }

    [Theory, InlineData("password", "GET"), InlineData("identitytoken", "POST")]
    public async Task A_realm_cannot_pass_a_login_on(string kind, string method)
    {
        await using var other = new FakeRegistry();
        await other.StartAsync();
        _user.Write(".docker/config.json", $$"""{ "auths": { "{{_registry.Host}}": { "{{kind}}": "secret" } } }""");
        other.Intercept = http => http.Response.WriteAsJsonAsync(
            new { access_token = $"a{http.Request.Headers.Authorization}{http.Request.ContentLength}" });
        var guarded = WithTokens("a", "", [], _registry.ServeAsync);
        _registry.Intercept = http => http.Request.Path.Value != "/token" ? guarded(http)
            : Results.Redirect($"http://{other.Host}", preserveMethod: true).ExecuteAsync(http);

        await AssertPullsAsync("first");

        Assert.Contains($"{method} /token", _registry.Requests);
    }

    [Theory, InlineData("/again", "more than 10 times"), InlineData("ftp://127.0.0.1/", "lacks TLS")]
    public async Task A_bad_redirect_is_not_blamed_on_the_login(string target, string reason)
    {
        _registry.Intercept = Results.Redirect(target).ExecuteAsync;
        await _user.AssertRefusedAsync("shop", ExitCode.Failed, reason);
    }

    [Fact]
    public async Task The_login_of_Docker_Hub_is_for_its_API_and_not_for_a_mirror()
    {
        _user.LogIn("https://index.docker.io/v1/", "a:é");
        var logins = new RegistryLogins(_user.Variables.GetValueOrDefault, "a/b", Assert.Fail);
        Assert.Equal("a:é", (await logins.ResolveCredentialAsync(ImageName.DockerHubApi)).Password);
        Assert.Null((await logins.ResolveCredentialAsync(_registry.Host)).Password);
    }

    [Fact]
    public async Task The_login_of_the_nearest_namespace_is_used()
    {
        _user.Write(".config/containers/auth.json", """
            { "auths": { "r.test": {}, "r.test/a": {}, "r.test/ab": { "password": "ours" }, "r.test/ab/d": {} } }
            """);
        var logins = new RegistryLogins(_user.Variables.GetValueOrDefault, "ab/c", Assert.Fail);
        Assert.Equal("ours", (await logins.ResolveCredentialAsync("r.test")).Password);
    }

    [Fact]
    public void A_folder_hides_the_image_of_a_registry_only_if_it_holds_one()
    {
        var folder = Directory.CreateDirectory($"image-{Guid.NewGuid():N}");
        Assert.IsType<ImageSource.Registry>(ImageSource.Of(folder.Name));
        File.WriteAllText($"{folder.FullName}/manifest.json", "[]");
        Assert.IsType<ImageSource.Archive>(ImageSource.Of(folder.Name));
        folder.Delete(recursive: true);
    }

    [Fact]
    public void A_full_cache_loses_what_was_used_least_recently()
    {
        var files = Enumerable.Range(1, 3).Select(age => _user.Write($"cache/{age}", new('x', 40_000))).ToList();
        files.Insert(0, _user.Write("cache/abandoned.part", ""));
        foreach (var (age, file) in files.Index())
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddDays(9 - age));

        new ImageCache($"{_user.Home}/cache") { BytesMax = 100_000 }.Dispose();

        Assert.Equal([false, true, true, false], files.Select(File.Exists));
    }

    /// <summary>Its challenge names no scope, but its realm needs one.</summary>
    static RequestDelegate WithTokens(string token, string repository, List<string> seen, RequestDelegate serve)
        => http =>
        {
            seen.Add($"{http.Request.Headers.Authorization}");
            http.Response.Headers.WWWAuthenticate = $"Bearer realm=\"http://{http.Request.Host}/token\"";
            return http.Request.Query["scope"] == $"repository:{repository}:pull"
                ? http.Response.WriteAsJsonAsync(new { token })
                : seen[^1] == $"Bearer {token}" ? serve(http) : Results.Unauthorized().ExecuteAsync(http);
        };

    bool IsLayer(HttpContext http) => Path.GetFileName(http.Request.Path.Value) == _layer;

    async Task AssertPullsAsync(string file)
        => Assert.Equal(file, Assert.Single(ImageDeveloper.FilesOf(await _user.PullAsync("shop"))).Path);
}
