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
            .Write("tls/.htaccess", "RewriteEngine On\nRewriteCond %{HTTPS} off\nRewriteRule ^ https://a.example [R]")
            .Write("tls/index.php", "<?php echo $_SERVER['HTTPS'];")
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
        using var plain = await app.SendAsync(HttpMethod.Get, "/tls/");
        using var secure = await app.SendAsync(HttpMethod.Get, "/tls/", headers: ("X-Forwarded-Proto", "https"));
        Assert.Equal((HttpStatusCode.Found, "on"), (plain.StatusCode, await secure.Content.ReadAsStringAsync()));
        using var broken = await app.SendAsync(HttpMethod.Get, "/broken.php");
        Assert.Equal((500, ""), ((int)broken.StatusCode, await broken.Content.ReadAsStringAsync()));
        await app.WaitForLogAsync(Secret);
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
