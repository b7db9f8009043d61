using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Finds PHP's extensions on a machine, and adds them to the official image.</summary>
static class PhpExtensions
{
    /// <summary>Apps choose among these at run time, so composer.json seldom lists them.</summary>
    static readonly string[] Usual = ["gd", "intl", "mysqli", "opcache", "pdo_mysql", "pdo_pgsql", "pgsql", "zip"];

    /// <summary>The Debian packages that an extension needs to compile.</summary>
    static readonly Dictionary<string, string> Libraries = new()
    {
        ["amqp"] = "librabbitmq-dev",
        ["bz2"] = "libbz2-dev",
        ["ffi"] = "libffi-dev",
        ["gd"] = "libfreetype6-dev libjpeg-dev libpng-dev libwebp-dev",
        ["gmp"] = "libgmp-dev",
        ["imagick"] = "libmagickwand-dev",
        ["intl"] = "libicu-dev",
        ["ldap"] = "libldap2-dev",
        ["memcached"] = "libmemcached-dev libssl-dev zlib1g-dev",
        ["mongodb"] = "libssl-dev",
        ["pdo_pgsql"] = "libpq-dev",
        ["pgsql"] = "libpq-dev",
        ["soap"] = "libxml2-dev",
        ["tidy"] = "libtidy-dev",
        ["xsl"] = "libxslt1-dev",
        ["yaml"] = "libyaml-dev",
        ["zip"] = "libzip-dev",
    };

    public static List<string> Missing(LocalTools tools, IReadOnlyList<string> wanted)
    {
        if (wanted is [] || tools.PathOf("php") is not { } php)
            return [.. wanted];
        var loaded = (Programs.TryRun(new(php, ["-m"]))?.Output ?? "").ToLowerInvariant()
            .Split('\n', StringSplitOptions.TrimEntries).Select(static name => name.Split(' ')[^1]);
        return [.. wanted.Except(loaded)];
    }

    /// <summary>The script that prepares the official image. Composer needs unzip.</summary>
    public static string SetupOfImage(IEnumerable<string> wanted)
    {
        var names = Usual.Union(wanted).ToList();
        var packages = names.Select(Libraries.GetValueOrDefault).OfType<string>().Distinct();
        return $"""
            set -e
            cp "$PHP_INI_DIR/php.ini-production" "$PHP_INI_DIR/php.ini"
            apt-get update
            apt-get install -y --no-install-recommends unzip {string.Join(' ', packages)}
            docker-php-source extract
            for name in {string.Join(' ', names)}; do
              if php -m | grep -qixE "(zend )?$name"; then continue; fi
              [ "$name" != gd ] || docker-php-ext-configure gd --with-freetype --with-jpeg --with-webp
              if [ -d "/usr/src/php/ext/$name" ]; then
                docker-php-ext-install -j2 "$name"
              else
                yes '' | pecl install "$name"
                docker-php-ext-enable "$name"
              fi
            done
            docker-php-source delete
            rm -rf /var/lib/apt/lists/* /tmp/pear
            """;
    }

    /// <summary>A phrase that names the packages with these extensions.</summary>
    public static string DebianPackages(IEnumerable<string> extensions) => "Debian's " + string.Join(" and ", extensions
        .Select(static name => name switch
        {
            "dom" or "simplexml" or "xmlreader" or "xmlwriter" or "xsl" => "php-xml",
            "pdo_sqlite" => "php-sqlite3",
            "mysqli" or "pdo_mysql" => "php-mysql",
            "pdo_pgsql" => "php-pgsql",
            _ => $"php-{name}",
        }).Distinct());
}
