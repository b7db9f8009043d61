using System.Text.RegularExpressions;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Knows what the build of a JavaScript framework produces: a server, or a site.</summary>
static partial class NodeFrameworks
{
    static readonly string[] Servers = ["express", "fastify", "koa", "hono", "@hapi/hapi", "@nestjs/core", "socket.io"];

    static readonly string[] Entries =
    [
        "index.js", "app.js", "main.js", "index.mjs", "app.mjs", "server.mjs", "src/server.js", "src/index.js",
        "src/app.js", "server/index.js",
    ];

    /// <summary>These write a file for each page.</summary>
    static readonly (string Package, string Title)[] Generators =
    [
        ("@docusaurus/core", "a Docusaurus"), ("vitepress", "a VitePress"), ("vuepress", "a VuePress"),
        ("gatsby", "a Gatsby"), ("@11ty/eleventy", "an Eleventy"), ("hexo", "a Hexo"),
    ];

    /// <summary>These write one page, whose script shows the others. Libraries use them too, but have no page.
    /// </summary>
    static readonly (string Package, string Title)[] Bundlers =
    [
        ("@angular/cli", "an Angular"), ("react-scripts", "a Create React App"), ("@vue/cli-service", "a Vue"),
        ("vite", "a Vite"), ("@rsbuild/core", "an Rsbuild"), ("parcel", "a Parcel"), ("webpack", "a webpack"),
    ];

    static readonly string[] Pages = ["index.html", "src/index.html", "public/index.html"];

    [GeneratedRegex(@"(^|&&|;)\s*(npx )?(vite( (dev|serve|preview))?|(astro|vitepress) (dev|preview|serve)|ng serve)"
        + @"( +(-|\.|docs\b)[^&;]*)?\s*$")]
    private static partial Regex IgnoresPort();

    [GeneratedRegex(@"\b(react-scripts start|vue-cli-service serve|docusaurus start|gatsby develop"
        + @"|webpack serve|webpack-dev-server|eleventy.* --serve|parcel|vite|astro (dev|preview)|ng serve)( |$)")]
    private static partial Regex DevelopmentServer();

    [GeneratedRegex(@"^(npm run|pnpm run|yarn run|pnpm|yarn) (?<name>[\w:-]+)$")]
    private static partial Regex OtherScript();

    [GeneratedRegex(@"\bturbo +(run|start)\b|\b(pnpm|yarn) +(-|workspace)")]
    private static partial Regex ManagerCall();

    [GeneratedRegex(" (-p|--port)[ =][0-9]")]
    private static partial Regex FixedPort();

    [GeneratedRegex(@"\bPORT\b|\b8080\b")]
    private static partial Regex PortSetting();

    [GeneratedRegex(@"^\s*//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex("""\boutput\s*:\s*["'](?<value>\w+)["']""")]
    private static partial Regex Output();

    [GeneratedRegex("""\bfallback\s*:\s*["'](?<value>[\w.-]+)["']""")]
    private static partial Regex FallbackPage();

    [GeneratedRegex("""["'](@sveltejs/adapter-|svelte-adapter-)(?<value>[\w-]+)["']""")]
    private static partial Regex SvelteAdapter();

    [GeneratedRegex("""\bout\s*:\s*["'](?<value>[\w./-]+)["']""")]
    private static partial Regex SvelteFolder();

    [GeneratedRegex("""["']@astrojs/(?<value>node|vercel|netlify|cloudflare)\b""")]
    private static partial Regex AstroAdapter();

    [GeneratedRegex(@"\bssr\s*:\s*false")]
    private static partial Regex WithoutServer();

    /// <summary>Whether <c>npm start</c> would never listen on the app's port.</summary>
    public static bool StartsInVain(PackageJson package) => StartOf(package) is { } start
        && (IgnoresPort().IsMatch(start)
            ? !PortSetting().IsMatch(start + Settings(package, "vite.config.*", "astro.config.*", "angular.json"))
            : start.StartsWith("next start", StringComparison.Ordinal)
                && (ExportsPages(package) || (FixedPort().IsMatch(start) && !PortSetting().IsMatch(start))));

    public static bool StartsDevelopmentServer(PackageJson package)
        => DevelopmentServer().IsMatch(StartOf(package) ?? "");

    /// <summary>Whether its start script needs more of pnpm or Yarn than <see cref="ManagerShims"/> offers.</summary>
    public static bool StartsThroughManager(PackageJson package) => ManagerCall().IsMatch(StartOf(package) ?? "");

    public static bool HasServerLibrary(PackageJson package) => package.Uses(Servers);

    /// <returns>Null if it uses no known framework.</returns>
    public static ProjectKind? Recognize(PackageJson package)
    {
        if (package.Uses("next") && package.Runs("next"))
            return ExportsPages(package) ? new("a Next.js site") : Server("a Next.js", "npx next start");
        if (package.Uses("@sveltejs/kit"))
            return package.Folder.Has("src/app.html") || !package.Uses("@sveltejs/package") ? SvelteKit(package) : null;
        if (package.Uses("astro") && package.Runs("astro"))
            return Astro(package);
        var isNuxt = package.Uses("nuxt", "nuxt3") && package.Runs("nuxt", "nuxi");
        if (isNuxt && (package.Script("build") ?? "generate").Split(' ').Contains("generate"))
        {
            var isOnePage = WithoutServer().IsMatch(Settings(package, "nuxt.config.*"));
            return new("a Nuxt site") { Fallback = isOnePage ? "200.html" : null };
        }
        var preset = ("NITRO_PRESET", "node-server");
        if (isNuxt || package.Uses("nitro", "nitropack", "@solidjs/start"))
            return Server(isNuxt ? "a Nuxt" : "a Nitro", "node .output/server/index.mjs", preset);
        if (HasServerLibrary(package) && EntryOf(package) is { } entry)
            return Server("a Node.js", $"node {ShellWord.Quote(entry)}");
        if (Array.Find(Generators, one => package.Uses(one.Package)).Title is { } generator)
            return new($"{generator} site");
        var hasPage = Array.Exists(Pages, package.Folder.Has)
            || package.Uses("@rsbuild/core") || WithoutServer().IsMatch(Settings(package, "react-router.config.*"));
        return hasPage && Array.Find(Bundlers, one => package.Uses(one.Package) || package.Script("dev") == one.Package)
            .Title is { } bundler ? new($"{bundler} site") { Fallback = SiteOutput.Index } : null;
    }

    static string? StartOf(PackageJson package) => package.Script("start")?.Trim() is not { } start ? null
        : package.Script(OtherScript().Match(start).Groups["name"].Value) ?? start;

    /// <summary>Beside a bundler, these files are more often the browser's code.</summary>
    static string? EntryOf(PackageJson package) => Entries.Prepend(package.Text("main")).OfType<string>()
        .FirstOrDefault(file => !file.Contains("..", StringComparison.Ordinal) && !Path.IsPathRooted(file)
            && package.Folder.Read(file).Contains("listen", StringComparison.Ordinal));

    static bool ExportsPages(PackageJson package) => ValueOf(Output(), Settings(package, "next.config.*")) == "export";

    static string Settings(PackageJson package, params string[] patterns) => Comment().Replace(
        string.Join('\n', patterns.SelectMany(one => package.Folder.Find(one)).Select(package.Folder.Read)), "");

    static string? ValueOf(Regex pattern, string text)
        => pattern.Match(text) is { Success: true } match ? match.Groups["value"].Value : null;

    static ProjectKind Server(string title, string web, params (string, string)[] variables)
        => new($"{title} server") { Web = web, Variables = variables.ToDictionary() };

    static ProjectKind ForOtherHost(string title, string adapter, string wanted) => new(title)
    {
        Problem = ($"{title} is built with the adapter '{adapter}', whose output runs only at that provider",
            $"install {wanted}, and use it in the project's settings instead"),
    };

    static ProjectKind SvelteKit(PackageJson package)
    {
        var settings = Settings(package, "svelte.config.*", "vite.config.*");
        var adapters = SvelteAdapter().Matches(settings).Select(static one => one.Groups["value"].Value).ToList();
        // Without the protocol, SvelteKit assumes HTTPS, and refuses the forms of a page that has come over HTTP.
        var protocol = ("PROTOCOL_HEADER", "x-forwarded-proto");
        if (adapters.Contains("node"))
            return Server("a SvelteKit", $"node {ValueOf(SvelteFolder(), settings) ?? "build"}/index.js", protocol);
        if (adapters.Contains("static"))
            return new("a SvelteKit site") { Fallback = ValueOf(FallbackPage(), settings) };
        // With this variable, adapter-auto installs and uses adapter-node.
        return adapters is [] || adapters.Contains("auto")
            ? Server("a SvelteKit", "node build/index.js", protocol, ("GCP_BUILDPACKS", "1"))
            : ForOtherHost("the SvelteKit app", adapters[0], "@sveltejs/adapter-node");
    }

    static ProjectKind Astro(PackageJson package)
    {
        var settings = Settings(package, "astro.config.*");
        return ValueOf(AstroAdapter(), settings) switch
        {
            "node" => Server("an Astro", "node dist/server/entry.mjs", ("HOST", "127.0.0.1")),
            { } other when ValueOf(Output(), settings) is "server" or "hybrid"
                => ForOtherHost("the Astro app", other, "@astrojs/node"),
            _ => new("an Astro site"),
        };
    }
}
