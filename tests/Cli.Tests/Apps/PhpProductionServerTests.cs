using System.Net;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>What visitors get from a PHP app, with the machine's Apache in a sandbox.</summary>
[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class PhpProductionServerTests(RunningNetwork network)
{
    const string Apache = "ls /usr/sbin/apache2 /usr/lib/apache2/modules/libphp*.so", Secret = "only-for-the-owner";

    [ProcessFact("php", Apache)]
    public async Task A_detected_app_follows_its_htaccess_files_and_shows_nothing_private()
    {
        await using var app = new TestApp(network, "php-pages").Configure($"vars.WORD = word # {Secret}")
            .Write("index.php", "<?php session_start(); echo getenv('WORD'), ' ', $_SERVER['REQUEST_URI'];")
            .Write("item.php", "<? echo 'item ', $_GET['id'];")
            .Write("broken.php", $"<?php ini_set('display_errors', 1); throw new Exception('{Secret}');")
            .Write(".htaccess", "RewriteEngine On\nRewriteRule ^items/(\\d+)$ item.php?id=$1\nRequire all granted")
            .Write("data/.htaccess", "Require all denied")
            .Write("old/.htaccess", "<IfModule mod_access_compat.c>\nDeny from all\n</IfModule>")
            .Write("open/.htaccess", "<If true>\nRequire all granted\n</If>").Write("open/map.db", "map")
            .Write(".well-known/a.txt", "known").Write("style.css", "style");
        string[] hidden = ["data/a.txt", "old/a.txt", "users.sqlite", "a/b.DB-wal", ".hidden/a.txt", "index.php.bak"];
        foreach (var path in hidden)
            app.Write(path, Secret);

        await app.DeployAsync();

        foreach (var path in (string[])[.. hidden, ".htaccess", "app.conf", ".quil-server/php", "users.sqlite/a"])
        {
            using var response = await app.SendAsync(HttpMethod.Get, $"/{path}");
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, response.StatusCode));
        }
        string[] paths = ["/", "/route/a.db", "/items/7", "/style.css", "/.well-known/a.txt", "/open/map.db"];
        Assert.Equal(["word /", "word /route/a.db", "item 7", "style", "known", "map"],
            await Task.WhenAll(paths.Select(path => app.GetAsync(path))));
        using var broken = await app.SendAsync(HttpMethod.Get, "/broken.php");
        Assert.Equal((500, ""), ((int)broken.StatusCode, await broken.Content.ReadAsStringAsync()));
        await app.WaitForLogAsync(Secret);
    }

    /// <summary>The network has no TLS, so a page sends its own server the headers of such a request.</summary>
    [ProcessFact("php", Apache)]
    public async Task Rules_see_the_scheme_and_the_address_of_the_visitor()
    {
        await using var app = new TestApp(network, "php-proxied").Configure("process.health = off")
            .Write("index.php", """
                <?php
                $header = "Host: shop.example\r\nX-Forwarded-Proto: https\r\nX-Forwarded-For: 192.0.2.1";
                $context = stream_context_create(['http' => ['header' => $header, 'follow_location' => 0]]);
                $answer = get_headers("http://127.0.0.1:{$_ENV['PORT']}{$_SERVER['QUERY_STRING']}", true, $context);
                echo explode(' ', $answer[0])[1];
                """)
            .Write("tls/.htaccess", "RewriteEngine On\nRewriteCond %{HTTPS} off\nRewriteRule ^ https://a.example [R]")
            .Write("tls/index.php", "<?php http_response_code($_SERVER['HTTPS'] == 'on' ? 200 : 500);")
            .Write("local/.htaccess", "Require local").Write("local/a.txt", Secret);
        await app.DeployAsync();

        using var plain = await app.SendAsync(HttpMethod.Get, "/tls/");

        Assert.Equal(HttpStatusCode.Found, plain.StatusCode);
        Assert.Equal(("200", "403"), (await app.GetAsync("/?/tls/"), await app.GetAsync("/?/local/a.txt")));
    }

    [ProcessFact("php", Apache)]
    public async Task The_script_of_Heroku_gets_Apache_and_a_missing_extension_is_refused()
    {
        await using var app = new TestApp(network, "php-heroku").Configure("")
            .Write("Procfile", "web: vendor/bin/heroku-php-apache2 htdocs/").Write("htdocs/index.php", "page");
        await app.DeployAsync();

        var (exit, _, error) = await app.Write("htdocs/index.php", "changed")
            .Write("composer.json", """{"require":{"ext-json":"*","ext-absent":"*"}}""").TryDeployAsync();

        Assert.Equal(ExitCode.Failed, exit);
        Assert.Contains("requires ext-absent,", error);
        Assert.Equal("page", await app.GetAsync());
    }
}
