using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>How a member builds a project. Scripts stand in for its runtimes.</summary>
public sealed class ProjectDetectionTests : ProjectFolderTest
{
    const string Server = """package.json|{"scripts":{"start":"node a.js"}}""";
    const string Workspace = """package.json|{"workspaces":["apps/*","packages/**"]}""";
    const string Flask = "from flask import Flask\n", Gunicorn = ProcessProjectTests.Gunicorn;

    readonly List<string> _log = [];

    string Shop => Path.Combine(Folder, "shop");

    [Theory]
    [InlineData("site", "index.html", "package.json|{}")]
    [InlineData("site", "docs/index.html")]
    [InlineData("site", "index.html", "vite|")]
    [InlineData("site", "index.html", "vite|vite --open")]
    [InlineData("npm start", "index.html", "vite|vite preview --port $PORT")]
    [InlineData("npm start", "index.html", "vite|vite", "vite.config.ts|port: 8080")]
    [InlineData("npm start", "public/index.html", "react-scripts|react-scripts start")]
    [InlineData("site", "astro|astro dev")]
    [InlineData("node dist/server/entry.mjs", "astro|astro dev", "astro.config.mjs|import node from '@astrojs/node'")]
    [InlineData("node .output/server/index.mjs", "nuxt|")]
    [InlineData("node build/index.js", "@sveltejs/kit|", "svelte.config.js|from '@sveltejs/adapter-auto'")]
    [InlineData("site", "@sveltejs/kit|", "svelte.config.js|// '@sveltejs/adapter-node'\n'@sveltejs/adapter-static'")]
    [InlineData("npm start", "next|next start")]
    [InlineData("site", "next|next start", "next.config.ts|output: 'export'")]
    [InlineData("node app.js", "express|", "app.js|app.listen(port)", "public/index.html")]
    [InlineData("node .output/server/index.mjs", "nuxt|", "compose.yaml|services:\n  db:\n    image: postgres:17")]
    [InlineData("python3 -m uvicorn api.main:app --port $PORT", "requirements.txt", "api/main.py|app = FastAPI()")]
    [InlineData($"{Gunicorn} 'blog:create_app()'", "requirements.txt",
        $"blog/__init__.py|{Flask}def create_app():\n    app = Flask(__name__)")]
    [InlineData($"{Gunicorn} app:app", "requirements.txt|Flask", "app.py|app = create_app()")]
    [InlineData("python3 app.py", "requirements.txt|Flask", "app.py|app = create_app()\nwaitress.serve(app)")]
    [InlineData("npx next start", "next|next start -p 3001")]
    [InlineData("site", "requirements.txt", "mkdocs.yml")]
    [InlineData("Dockerfile", "index.html", "vite|", "Dockerfile")]
    [InlineData("Dockerfile", "astro|astro dev", "Dockerfile")]
    [InlineData("Dockerfile", "docker/Dockerfile")]
    public void A_project_without_a_working_command_gets_one(string result, params string[] files)
        => Assert.Equal(result, Describe(Plan(files)));

    [Theory]
    [InlineData("found no command", "index.html", "settings.py")]
    [InlineData("found no command", "index.html|---\nlayout: home")]
    [InlineData("install @sveltejs/adapter-node", "@sveltejs/kit|", "svelte.config.js|'@sveltejs/adapter-vercel'")]
    [InlineData("projects in api, web", "api/requirements.txt", "web/package.json")]
    [InlineData("apps/a, apps/b choose one with `quil app source shop --path apps/a`", Workspace, $"apps/a/{Server}",
        $"apps/b/{Server}")]
    public void A_project_that_cannot_run_gets_the_remedy(string text, params string[] files)
    {
        var error = Assert.Throws<CliException>(() => Plan(files));
        Assert.Contains(text, $"{error.Message} {error.Hint}");
    }

    [Fact]
    public void A_project_that_ran_before_is_built_as_before_and_learns_its_choices()
    {
        var plan = Plan(["app.py", "requirements.txt", ".python-version|3.13", "Dockerfile"]);
        Assert.True(plan is { Image: null, Project.Recipe: { Node: null, UsesImage: false }, Retry.IsUnmet: true });
        Assert.Matches("Dockerfile is not built.*-o build=dockerfile", plan.Remarks[1]);
        Assert.Matches("3.13, but 20.1.0 .*-o build=official uses python:3.13", plan.Remarks[2]);
        Assert.Equal("Dockerfile", Describe(plan.Retry.Load()));
    }

    [Theory]
    [InlineData("18.x", "node:18")]
    [InlineData("^22.12", "node:22")]
    [InlineData(">=22", "node:26")]
    public void A_Node_js_project_gets_its_version_and_the_members_only_if_there_is_no_image(string range, string image)
    {
        var plan = Plan(
            [$$$"""package.json|{"engines":{"node":"{{{range}}}"},"scripts":{"start":"a"}}""", "Dockerfile"]);
        Assert.Equal($"npm start in {image}", Describe(plan));

        var installed = plan.WithoutImage!();

        Assert.True(installed is { Project.Recipe.UsesImage: false, WithoutImage: null, Retry: null });
        Assert.Contains($"{range}, but 20.1.0 is installed; -o build=official uses {image}", installed.Remarks[1]);
    }

    [Fact]
    public void Another_minor_version_of_Node_js_needs_no_image() => Assert.Equal("npm start",
        Describe(Plan(["""package.json|{"engines":{"node":"20.0.0"},"scripts":{"start":"a"}}"""])));

    [Fact]
    public void An_image_that_the_user_has_chosen_is_never_left_out()
        => Assert.Null(Plan([Server, ".nvmrc|18"], new() { Method = BuildMethod.Official }).WithoutImage);

    [Theory]
    [InlineData("npm start in node:26", Server)]
    [InlineData("npm start in node:22", Server, ".nvmrc|v22.3.0")]
    [InlineData("npm start in node:22", Server, ".nvmrc|# 18 has ended\r\n22\r\n")]
    [InlineData("npm start in node:20", Server, ".nvmrc|lts/iron # until 22 is tested")]
    [InlineData("Dockerfile", Server, "Dockerfile")]
    [InlineData("npm start in node:26", Server, "Dockerfile", "Procfile|mail: node mail.js")]
    [InlineData("site in node:26", "index.html", "vite|")]
    [InlineData("site in node:26", "vite|", "app.conf|name = shop, build = \"npm run build\", site.folder = dist")]
    [InlineData("site", "index.html")]
    [InlineData("./a", "Procfile|web: ./a", "Gemfile")]
    [InlineData("python3 app.py in python:3.11", "app.py", "pyproject.toml|[project]\nrequires-python = \"~=3.11.2\"")]
    [InlineData("./a in golang:1", "go.mod|module a\ngo 1.23.4", "main.go|package main\nfunc main() {}")]
    [InlineData("bundle exec rackup -p $PORT in ruby:3.2.2", "config.ru", "Gemfile|ruby '3.2.2'")]
    [InlineData("sh .quil-server/php . in php:8.4-apache", "index.php",
        """composer.json|{"require":{"php":"^8.1"}}""")]
    [InlineData("dotnet a.dll in mcr.microsoft.com/dotnet/sdk:11.0", "a.csproj")]
    [InlineData("dotnet a.dll in mcr.microsoft.com/dotnet/sdk:8.0", "a.csproj|<TargetFramework>net8.0<")]
    public void A_member_without_the_runtime_uses_an_image(string result, params string[] files)
        => Assert.Equal(result, Describe(Plan(files, hasRuntimes: false)));

    [Theory]
    [InlineData(nameof(BuildMethod.Dockerfile), "Dockerfile")]
    [InlineData(nameof(BuildMethod.Installed), "npm start")]
    [InlineData(nameof(BuildMethod.Official), "npm start in node:26")]
    [InlineData(nameof(BuildMethod.Site), "site")]
    public void A_flag_overrides_the_detection(string method, string result) => Assert.Equal(result, Describe(
        Plan([Server, "Dockerfile", "index.html"], new() { Method = Enum.Parse<BuildMethod>(method) }, false)));

    [Fact]
    public void A_new_kind_of_project_gets_the_version_that_it_asks_for()
        => Assert.Equal("site in node:22", Describe(Plan(["astro|", ".nvmrc|22"])));

    [Fact]
    public void A_start_script_that_needs_the_missing_package_manager_gets_it_in_an_image()
    {
        var plan = Plan(["""package.json|{"scripts":{"start":"pnpm --filter web start"}}""", "pnpm-lock.yaml"]);
        var text = OfficialImage.Dockerfile(plan.Project, ProcessBuilder.Required(plan.Project), []);
        Assert.Equal("npm start in node:26", Describe(plan));
        Assert.Contains($"COPY --from=build {OfficialImage.Tools}", text);
    }

    [Fact]
    public void A_failed_build_is_repeated_only_if_the_runtime_may_be_at_fault()
    {
        var retry = Plan(["astro|"]).Retry!;
        Assert.False(retry.IsPromising(new SourceFolder(Shop)));
        Write("""shop/node_modules/astro/package.json|{"engines":{"node":">=22.12.0"}}""");
        Assert.True(retry.IsPromising(new SourceFolder(Shop)));
        Assert.Equal("site in node:26", Describe(retry.Load()));
    }

    [Theory]
    [InlineData("^20.19.0 || >=22.12.0", "20.20.2", "22.11.0")]
    [InlineData("18.x", "18.3.0", "20.0.0")]
    [InlineData(">= 18 <21", "20.9.9", "21.0.0")]
    [InlineData("18 - 20", "20.5.0", "22.0.0")]
    [InlineData("~20.1", "20.1.7", "20.2.0")]
    [InlineData("~=3.10", "3.13.0", "3.9.9")]
    [InlineData(">=3.9,!=3.12.*", "3.11.2", "3.12.1")]
    public void A_range_of_versions_is_read_as_its_tool_does(string range, string allowed, string refused)
    {
        var demand = VersionDemand.Of("", range)!;
        Assert.True(demand.Allows(VersionDemand.NumberIn(allowed)!));
        Assert.False(demand.Allows(VersionDemand.NumberIn(refused)!));
    }

    [Fact]
    public void A_workspace_is_installed_at_its_root_and_its_siblings_are_built_in_order()
    {
        var plan = Plan(
        [
            "package.json|{}", "pnpm-workspace.yaml|packages: ['apps/*', 'packages/**']",
            "pnpm-lock.yaml|lockfileVersion: '6.0'", "apps/web/Procfile|web: ./a\nmail: ./b",
            "apps/web/app.conf|{ process.release = ./c }", Member("apps/web", "ui"), Member("packages/a/ui", "util"),
            Member("packages/util", "other"), Member("packages/unused", "ui"),
        ]);
        var build = plan.Project.Recipe.Node!;
        Assert.Equal((Shop, "pnpm@8"), (plan.Project.Root.Root, build.ManagerPackage));
        Assert.Equal(["pnpm install --prod=false", "cd packages/util && pnpm run build",
            "cd packages/a/ui && pnpm run build", "cd apps/web && pnpm run build"], build.Commands());
        var process = plan.Project.Draft.Resolve(live: null, AppConf.Parse).Process!;
        Assert.All([process.Web, process.Release, process.Workers["mail"]],
            one => Assert.StartsWith("cd apps/web ", one));

        static string Member(string path, string needed) => $$$"""
            {{{path}}}/package.json|{"name":"{{{Path.GetFileName(path)}}}","scripts":{"build":"x"},
            "dependencies":{"{{{needed}}}":"workspace:*"}}
            """;
    }

    [Fact]
    public void A_package_that_needs_no_sibling_is_installed_alone_as_before()
    {
        var plan = Plan([Workspace, $"apps/web/{Server}"], path: "apps/web");
        Assert.Null(plan.Project.Recipe.Node);
        Assert.Contains("-o context=../..", plan.Remarks[1]);
        Assert.Equal(Shop, Plan([], new() { Context = "../.." }, path: "apps/web").Project.Root.Root);
    }

    [Theory]
    [InlineData("COPY --chown=1 a.js \\\n  /app/", null, ".")]
    [InlineData("COPY start.sh /\nCOPY --from=build a.js /", null, "docker")]
    [InlineData("COPY . .", null, "docker")]
    [InlineData("COPY . .", ".", ".")]
    public void A_Dockerfile_in_a_subfolder_sees_the_project_if_it_needs_it(string text, string? flag, string context)
    {
        var flags = new DeployFlags(Image: $"{Shop}/docker/Dockerfile") { Context = flag };
        var build = (ImageSource.Build)Plan([$"docker/Dockerfile|{text}", "docker/start.sh", "a.js"], flags).Image!;
        Assert.Equal(context, new SourceFolder(Shop).Relative(build.Context));
        Assert.Equal(flags.Image, Path.Combine(build.Context, build.Dockerfile!));
    }

    [Theory]
    [InlineData("web:8080", "SERVICE_FQDN_WEB_8080", "")]
    [InlineData("web:3000", "SERVICE_URL_APP_3000=/", "")]
    [InlineData("web:81", "SERVICE_FQDN_WEB", "expose: [81]")]
    [InlineData("web:80", "SERVICE_FQDN_WEB_8080", "ports: [80]")]
    public void A_template_names_its_web_port_unless_one_is_published(string web, string variable, string ports)
    {
        var file =
            $"compose.yaml|services:\n  job: {{ image: a }}\n  web: {{ image: a, environment: [{variable}], {ports} }}";
        Assert.Equal(web, $"{Plan([file]).Compose!.Web}");
    }

    [Fact]
    public void Of_several_published_ports_the_url_leads_to_that_of_their_proxy()
    {
        const string File = "compose.yaml|services:\n  a: { image: a, ports: [5000] }\n"
            + "  proxy: { image: nginx, ports: [80], depends_on: [a] }\n";

        Assert.Equal("proxy:80", $"{Plan([File]).Compose!.Web}");
        Assert.Contains("several ports",
            Assert.Throws<CliException>(() => Plan([File + "  b: { image: b, ports: [81] }"])).Message);
    }

    [Fact]
    public async Task A_folder_of_pages_is_served_without_its_private_files()
    {
        var site = await BuildSiteAsync(Plan(["index.html", ".env", "img/a.png", "img/.env", "tls.key", "prod.env"]));
        Assert.Equal(["app.conf", "img/a.png", "index.html"], site.Files);
        Assert.True(File.Exists($"{Shop}/tls.key"));
    }

    [Theory]
    [InlineData("dist", "dist", "index.html")]
    [InlineData("dist/shop/browser", "dist/shop/browser", "index.html")]
    [InlineData("web web/about", "web", "index.html")]
    public async Task The_output_of_a_build_becomes_the_site(string written, string folder, string fallback)
    {
        var script = $"for one in {written}; do mkdir -p $one; echo >$one/index.html; done";
        var plan = Plan(
            ["index.html", "public/index.html", "vite|", $"app.conf|build = \"{script}\""], new(IsPublic: true));
        var (project, _) = await BuildSiteAsync(plan);
        Assert.Equal((folder, fallback), (project.Manifest.Site!.Folder, project.Manifest.Site.Fallback));
        Assert.Equal(SiteAccess.Public, project.Access);
    }

    [Fact]
    public async Task A_build_without_pages_does_not_publish_its_source()
    {
        var plan = Plan(["index.html", "vite|", "app.conf|build = \"true\""]);
        Assert.Contains("no folder with", (await Assert.ThrowsAsync<CliException>(() => BuildSiteAsync(plan))).Message);
    }

    [Fact]
    public void A_site_keeps_the_choice_of_its_access()
    {
        var site = new AppManifest { Name = "shop", Site = new() { Folder = "." } };
        AppManifest? live = null;
        Assert.Equal([false, true, true, false, false], [Next(null), Next(true), Next(null), Next(false), Next(null)]);
        live = site with { Http = site.Http with { IsPublic = true } };
        Assert.False(Next(null));

        bool Next(bool? flag) => (live = SiteAccess.Apply(SiteAccess.Of(flag), live, site)).Http.IsPublic;
    }

    [Theory]
    [InlineData(Server, "web mail")]
    [InlineData("package.json|{}", "mail")]
    public async Task An_official_image_keeps_the_commands_and_gets_the_variables(string package, string types)
    {
        var project = Plan([package, "Procfile|release: node up.js\nmail: node mail.js", "app.conf|vars.A = 1"],
            new() { With = ["postgres"] }, hasRuntimes: false).Project;
        var config = new ImageConfig([], ["sh"], new Dictionary<string, string>(), "/app", null, "linux-x64");
        ImageSource.Build? asked = null;
        using var folder = new BuildFolder("shop");
        var build = await new ProcessBuilder(project, folder, _log.Add)
        {
            StoredNames = ["API_URL"],
            Import = source =>
            {
                asked = (ImageSource.Build)source;
                return Task.FromResult(new ImportedImage(config with { HasOwners = true }, [new("a", "a", 1)], []));
            },
        }.BuildAsync(hasDatabase: false, default);

        Assert.Contains("ARG A\nARG API_URL\nRUN", asked!.Inline);
        var process = build.Resolve(live: null, AppConf.Parse).Process!;
        Assert.True(process is { Release: "node up.js", Image: not null, WantsContainer: false });
        Assert.Equal((types, "postgres"), (string.Join(' ', process.Types()), process.Stack!.Services[0].Name));
    }

    [Theory]
    [InlineData("java -Dserver.port=$PORT -jar app.jar in maven:3-eclipse-temurin-17", "build.gradle",
        "pom.xml|org.springframework.boot <!-- <java.version>11< --> <java.version>17</java.version>",
        """compose.yaml|{"services": {"db": {"image": "mysql"}, "ui": {"image": "adminer", "ports": [80]}}}""")]
    [InlineData("java -jar app.jar in maven:3-eclipse-temurin-8", "pom.xml|<source>1.8</source>")]
    [InlineData("java -jar app.jar in maven:3-eclipse-temurin-25", "pom.xml|<maven.compiler.release>22<")]
    [InlineData("java -jar app.jar in maven:3-eclipse-temurin-21", "pom.xml|<release>17<",
        ".java-version|temurin-21.0.2")]
    [InlineData("java -Dquarkus.http.port=$PORT -jar app.jar in gradle:jdk23",
        "build.gradle.kts|id(\"io.quarkus\") JavaLanguageVersion.of(23)")]
    [InlineData("./start-app in gradle:jdk21", "settings.gradle.kts",
        "app/build.gradle.kts|plugins {\n  application\n}",
        "gradle/wrapper/gradle-wrapper.properties|distributionUrl=gradle-8.14.3-bin.zip")]
    [InlineData("sh run.sh in gradle:jdk11", "build.gradle", "Procfile|web: sh run.sh",
        "system.properties|java.runtime.version=11")]
    [InlineData("npm start", Server, "build.gradle")]
    [InlineData("Dockerfile", "pom.xml", "Dockerfile")]
    [InlineData("Dockerfile", "pom.xml", "docker/Dockerfile")]
    [InlineData("Dockerfile", "pom.xml", "Dockerfile", "Procfile|web: java -jar target/shop.jar")]
    public void Java_is_built_in_the_image_of_its_tool_and_release(string result, params string[] files)
        => Assert.Equal(result, Describe(Plan(files)));

    [Fact]
    public void Java_runs_in_an_image_without_its_build_tools()
    {
        var project = Plan(["pom.xml|<release>21<", "settings.xml"]).Project;
        Assert.Matches("(?s)mvn .* -s settings.xml package.*rm -rf .gradle settings.xml.*FROM .*eclipse-temurin:21-jre",
            OfficialImage.Dockerfile(project, ProcessBuilder.Required(project), []));
    }

    static string? Describe(DeployPlan plan) => plan.Image is ImageSource.Build ? "Dockerfile"
        : (plan.Project.Recipe.IsSite ? "site" : plan.Project.Manifest.Process!.Web)
            + (plan.Project.Recipe.UsesImage ? $" in {ProcessBuilder.Required(plan.Project)[0].Image}" : "");

    /// <summary>Turns <c>PACKAGE|START</c> into the package.json of a framework's starter.</summary>
    static string Expand(string file) => file.Split('|', 2) is [var name, var start]
        && name is "vite" or "astro" or "nuxt" or "next" or "@sveltejs/kit" or "react-scripts" or "express"
        ? $$"""package.json|{"dependencies":{"{{name}}":"1"},"scripts":{"build":"{{name}}","""
            + $$""" "{{(start == "" ? "other" : "start")}}":"{{start}}"} }"""
        : file;

    async Task<(AppProject Project, List<string> Files)> BuildSiteAsync(DeployPlan plan)
    {
        using var folder = new BuildFolder("shop");
        var built = await new ProcessBuilder(plan.Project, folder, _log.Add).BuildSiteAsync(default);
        var project = new SiteProject(plan.Project, _log.Add).Find(built);
        await using var packed = await AppPacker.PackAsync(project, _log.Add, default);
        await using var zip = new ZipArchive(packed);
        return (project, [.. zip.Entries.Select(one => one.FullName)]);
    }

    DeployPlan Plan(string[] files, DeployFlags? flags = null, bool hasRuntimes = true, string path = ".")
    {
        Write([.. files.Select(file => $"shop/{Expand(file)}")]);
        foreach (var tool in hasRuntimes ? (string[])["node", "npm", "python3"] : [])
        {
            Write($"tools/{tool}|#!/bin/sh\necho v20.1.0");
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode($"{Folder}/tools/{tool}", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
        var variables = new Dictionary<string, string>
        { ["PATH"] = $"{Folder}/tools", [GeneratedVariables.Seed] = "a" };
        flags = (flags ?? new()) with { Name = "shop", Advice = new(DeployCaller.Push, "shop") };
        return DeployPlan.Load(Path.Combine(Shop, path), flags, new(), variables.GetValueOrDefault)!;
    }
}
