using System.Text;

namespace QuilActors.Cli.Apps;

/// <summary>Runs Apache with mod_php as an ordinary user. Debian and the official image have the same layout.</summary>
static class ApacheFiles
{
    public const string Rules = ".htaccess";

    const string ScriptName = "php";

    /// <summary>Its argument is the document root.</summary>
    public const string Command = $"sh {ServerFiles.Folder}/{ScriptName}";

    const string Script = """
        set -eu
        fail() { echo "$1; install it on each node, or build the app in the official image" >&2; exit 1; }
        QUIL_SERVER=$(cd "${0%/*}" && pwd -P)
        QUIL_ROOT=$(cd "${1:-.}" && pwd -P)
        QUIL_APP=${QUIL_SERVER%/*}
        QUIL_RUN=$(mktemp -d)
        QUIL_WORKERS=$((${WEB_CONCURRENCY:-1} * 12))

        version=$(php -n -r 'echo PHP_MAJOR_VERSION, ".", PHP_MINOR_VERSION;') || fail "this node lacks PHP"
        QUIL_MODULE=
        for name in "" "${version%.*}" "$version"; do
          [ ! -e "/usr/lib/apache2/modules/libphp$name.so" ] || QUIL_MODULE=libphp$name.so
        done
        [ -n "$QUIL_MODULE" ] && [ -x /usr/sbin/apache2 ] || fail "this node lacks Apache with mod_php $version"
        case $version in 7.*) QUIL_MODULE_NAME=php7_module ;; *) QUIL_MODULE_NAME=php_module ;; esac
        for name in $(cat "$QUIL_SERVER/extensions"); do
          php -m | grep -qixE "(zend )?$name" || fail "this node lacks the PHP extension $name"
        done

        # A sandbox has only the settings of the command line. Those in this folder are read last.
        QUIL_INI=$(php -r 'echo dirname(php_ini_loaded_file() ?: "/php.ini");')
        PHP_INI_SCAN_DIR=${PHP_INI_SCAN_DIR:-$(php -r 'echo PHP_CONFIG_FILE_SCAN_DIR;')}:$QUIL_SERVER
        export QUIL_SERVER QUIL_ROOT QUIL_APP QUIL_RUN QUIL_WORKERS QUIL_MODULE QUIL_MODULE_NAME QUIL_INI
        export PHP_INI_SCAN_DIR

        set -- /usr/sbin/apache2 -d /usr/lib/apache2/modules -f "$QUIL_SERVER/apache.conf" -D FOREGROUND
        if [ -e "$QUIL_ROOT/index.php" ] && ! grep -qsiE '^\s*ErrorDocument\s+404' "$QUIL_ROOT/.htaccess"; then
          set -- "$@" -D FRONT_CONTROLLER
        fi
        exec "$@"
        """;

    /// <summary>A rule within <c>IfModule</c> has no effect without its module, so these include all that can deny.
    /// </summary>
    const string Modules = "mpm_prefork access_compat alias allowmethods auth_basic auth_digest authn_core authn_file "
        + "authz_core authz_groupfile authz_host authz_user autoindex deflate dir env expires filter headers mime "
        + "negotiation remoteip rewrite setenvif";

    const string Settings = """
        LoadModule ${QUIL_MODULE_NAME} ${QUIL_MODULE}

        Listen 127.0.0.1:${PORT}
        ServerName localhost
        ServerTokens Prod
        TraceEnable Off
        DefaultRuntimeDir "${QUIL_RUN}"
        PidFile "${QUIL_RUN}/pid"
        Mutex "file:${QUIL_RUN}"
        # An ordinary user may be unable to open /dev/stderr.
        ErrorLog "|/bin/cat"
        ErrorLogFormat "%M"
        TypesConfig /etc/mime.types

        # An idle connection of the node would occupy a whole process.
        KeepAlive Off
        StartServers 2
        MinSpareServers 2
        MaxSpareServers 6
        ServerLimit ${QUIL_WORKERS}
        MaxRequestWorkers ${QUIL_WORKERS}
        Timeout 300
        LimitRequestFieldSize 32768
        AllowEncodedSlashes NoDecode

        # The node connects from loopback, which rules such as "Require local" would trust.
        RemoteIPHeader X-Forwarded-For
        RemoteIPInternalProxy 127.0.0.1
        SetEnvIf Request_Method . QUIL_HTTPS=off
        SetEnvIf X-Forwarded-Proto ^https$ HTTPS=on QUIL_HTTPS=on

        PHPIniDir "${QUIL_INI}"
        php_admin_flag display_errors off
        <FilesMatch "(?i)\.(php[3-8]?|phtml)$">
          SetHandler application/x-httpd-php
        </FilesMatch>

        DocumentRoot "${QUIL_ROOT}"
        DirectoryIndex index.php index.html
        <Directory />
          AllowOverride None
          Require all denied
        </Directory>
        <Directory "${QUIL_ROOT}">
          Options FollowSymLinks
          AllowOverride All
          Require all granted
          CGIPassAuth On
          <IfDefine FRONT_CONTROLLER>
            FallbackResource /index.php
          </IfDefine>
        </Directory>
        """;

    const string Ini = """
        display_errors = Off
        display_startup_errors = Off
        log_errors = On
        error_log =
        expose_php = Off
        zend.exception_ignore_args = On
        ; Otherwise, the code after a short tag would be sent as text.
        short_open_tag = On
        variables_order = EGPCS
        memory_limit = 256M
        upload_max_filesize = 64M
        post_max_size = 64M
        session.gc_probability = 1
        """;

    /// <summary>Patterns for the paths of files that are not served.</summary>
    static readonly string[] Private =
    [
        @"^\Q${QUIL_ROOT}\E(/.*)?/\.(?!well-known(/|$))",
        @"\.(sqlite[23]?|s3db|db3?)(-wal|-shm|-journal)?$",
        @"\.(sql|sql\.gz|dump|log|ini|env|key|pem|p12|pfx|ppk|jks|inc|phar|phps|bak|orig|swp)$",
        @"/(error_log|(secrets|credentials)\.(json|ya?ml)|config\.ya?ml|backups?\.(zip|tar|tar\.gz|tgz))$",
        @"~$|\.php\.(dist|old|save|sample|example|txt)$|/id_(rsa|dsa|ecdsa|ed25519)$",
        @"^\Q${QUIL_APP}\E/(app\.conf|app\.json|fly\.toml|procfile|dockerfile[^/]*|(docker-)?compose[^/]*\.ya?ml)$",
        @"^\Q${QUIL_APP}\E/(auth\.json|composer\.(json|lock)|vendor/composer/.*|vendor/[^/]+/[^/]+/.*\.php)$",
    ];

    /// <param name="extensions">The server does not start without these.</param>
    public static void Add(SourceFolder copy, IEnumerable<string> extensions)
    {
        var modules = Modules.Split(' ').Select(static name => $"LoadModule {name}_module mod_{name}.so");
        // Unlike a Files section, this outranks the rules of .htaccess, and leaves the app's own routes alone.
        var denials = Private.Select(static pattern
            => $"<If \"%{{REQUEST_FILENAME}} =~ m#{pattern}#i && -e %{{REQUEST_FILENAME}}\">\n"
                + "  Require all denied\n</If>");
        ServerFiles.Add(copy, ScriptName, Script);
        ServerFiles.Add(copy, "apache.conf", string.Join('\n', [.. modules, Settings, .. denials]));
        ServerFiles.Add(copy, "production.ini", Ini);
        ServerFiles.Add(copy, "extensions", string.Join('\n', extensions));
        foreach (var rules in copy.Walk(static _ => false).Where(one => one is { Info.Name: Rules, Length: > 0 }))
            TellSchemeTo(rules.Info.FullName);
    }

    /// <summary>The node ends TLS, so a rule that redirects to HTTPS would do so forever.</summary>
    static void TellSchemeTo(string file)
    {
        // Latin-1 keeps every byte as it is.
        var text = Encoding.Latin1.GetString(File.ReadAllBytes(file));
        if (text.Replace("%{HTTPS}", "%{ENV:QUIL_HTTPS}", StringComparison.Ordinal) is var told && told != text)
            File.WriteAllText(file, told, Encoding.Latin1);
    }
}
