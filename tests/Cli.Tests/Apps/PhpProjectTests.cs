using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class PhpProjectTests : ProjectFolderTest
{
    [Fact]
    public void A_machine_without_Apache_cannot_build_a_detected_app()
    {
        Write("index.php", "usr/bin/php|#!/bin/sh\necho PHP 8.2.1", "usr/lib/apache2/modules/libphp7.4.so");
        File.SetUnixFileMode($"{Folder}/usr/bin/php", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var (php, tools) = (Assert.Single(ProcessBuilder.Required(Load())), new LocalTools($"{Folder}/usr/bin"));

        var error = Assert.Throws<CliException>(() => php.Require(tools, FlagAdvice.Command));

        Assert.Contains(".htaccess", error.Message);
        Assert.Matches("apache2-bin and libapache2-mod-php8.2 .*--build official", error.Hint);
        Assert.False(php.IsInstalled(tools, builds: true));
        Write("usr/sbin/apache2", "usr/lib/apache2/modules/libphp8.2.so");
        Assert.True(php.IsInstalled(tools, builds: true));
    }

    [Theory]
    [InlineData("1.0", false)]
    [InlineData("0.9", true)]
    public void Committed_packages_count_by_the_list_that_php_reads(string installed, bool needsComposer)
    {
        Write("""composer.json|{"name":"my/app"}""", """composer.lock|{"packages":[{"name":"a/b","version":"1.0"}]}""",
            "vendor/autoload.php", $"vendor/composer/installed.php|'a/b' => array('pretty_version' => '{installed}'),"
                + "'my/app' => array('pretty_version' => 'dev-main')");

        Assert.Equal(needsComposer, new ComposerProject(new(Folder)).NeedsComposer);
    }

    [Theory]
    [InlineData("heroku-php-apache2", "sh .quil-server/php")]
    [InlineData("a && $(composer config bin-dir)/heroku-php-apache2 web/", "a && sh .quil-server/php web/")]
    [InlineData("vendor/bin/heroku-php-apache2 -C a.conf web", null)]
    [InlineData("heroku-php-nginx web", null)]
    public void A_script_of_Heroku_is_replaced_or_refused(string web, string? expected)
    {
        if (expected is null)
            Assert.Contains("heroku-php-", Assert.Throws<CliException>(() => PhpServer.InPlaceOfHeroku(web)).Message);
        else
            Assert.Equal(expected, PhpServer.InPlaceOfHeroku(web));
    }

    [Theory]
    [InlineData("php -S 0.0.0.0:$PORT", true)]
    [InlineData("php -S 0.0.0.0:$PORT -t public", false)]
    [InlineData("php server.php", false)]
    public void The_development_server_is_refused_if_it_would_serve_a_denied_folder(string web, bool isRefused)
    {
        Write("data/.htaccess|deny from all", "public/.htaccess|Require all granted\nRewriteRule ^ index.php [L]");
        var error = Record.Exception(() => PhpServer.RefuseDevelopmentServer(new(Folder), web));
        Assert.Equal(isRefused, error?.Message.Contains("data/.htaccess") == true);
    }

    /// <summary>Functions stand in for the image's programs.</summary>
    [ClientFact("type grep yes")]
    public async Task The_official_image_gets_the_usual_extensions_and_those_of_the_locked_packages()
    {
        Write("index.php", """composer.json|{"require":{"ext-redis":"*","ext-json":"*","ext-zend-opcache":"*"}}""",
            """composer.lock|{"packages":[{"require":{"ext-gmp":"*","ext-a":"*"}},{"provide":{"ext-a":"*"}}]}""",
            "ext/gmp/a", "ext/pdo_pgsql/a", "php.ini-production");
        var project = Load();
        var toolchains = ProcessBuilder.Required(project);
        const string StandIns = """
            cd "$0"; PHP_INI_DIR=.; shopt -s expand_aliases
            php() { printf 'json\nZend OPcache\n'; }
            for it in apt-get rm pecl docker-php-{source,ext-{configure,install,enable}}; do alias $it="echo $it"; done

            """;
        var setup = toolchains[0].StepsInImage().Setup!.Replace("/usr/src/php/", "");

        var calls = await Tool.RunAsync("bash", "-c", StandIns + setup, Folder);

        Assert.Matches("(?s)libpq-dev.*libgmp-dev.*install -j2 pdo_pgsql.*install -j2 gmp.*pecl install redis", calls);
        Assert.DoesNotMatch(@"json|opcache| a\n", calls);
        Assert.True(File.Exists($"{Folder}/php.ini"));
        Assert.Matches("(?s)^FROM docker.io/library/php:8.4-apache AS runtime\nRUN .*\nFROM runtime\n",
            OfficialImage.Dockerfile(project, toolchains, []));
    }
}
