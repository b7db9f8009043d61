using System.Formats.Tar;
using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>What a deploy takes from a project's own files. Empty scripts stand in for the tools.</summary>
public sealed class StatementTests : ProjectFolderTest
{
    const string Node = """package.json|{"scripts":{"start":"node a.js","migrate":"knex migrate:latest"}}""";
    const string Prisma = """package.json|{"scripts":{"start":"node a.js"},"devDependencies":{"prisma":"1"}}""";
    const string Django = "manage.py|import django", Default = "shop/settings.py|NAME = BASE_DIR / 'db.sqlite3'";
    const string Heroku = """app.json|{"addons":["heroku-postgresql:essential-0",{"plan":"heroku-redis"}]}""";
    const string Compose = "compose.yaml|services:\n  shop:\n    build: .\n    volumes: ";
    const string Rails = "config/database.yml|default: &default\n  adapter: sqlite3\nproduction:\n  <<: *default\n";
    const string Schema = "prisma/schema.prisma|datasource db {\n  provider = \"sqlite\"\n  url = ";
    const string Migrating = "Dockerfile|FROM node\nWORKDIR /app\nCMD npm run migrate && npm start";

    string Shop => Path.Combine(Folder, "shop");

    [Theory]
    [InlineData("/app/up /data", Node, "Dockerfile|FROM a AS base\nENV HOME=/srv/shop\nWORKDIR $HOME\nFROM a\n"
        + "VOLUME /other\nFROM base\nVOLUME [\"${HOME}/up\", \"/data/\"]\nVOLUME /srv/shop/node_modules /tmp")]
    [InlineData("/app/.keys /app/data", Node, "Dockerfile|FROM a\nWORKDIR /App",
        "compose.yaml|services: { app: { image: a/b, volumes: ['data:/App/data', 'keys:/root/.keys'] } }")]
    [InlineData("/app/uploads", Node, "src/a.js", "conf/a.ini", Compose + "['.:/code', './src:/code/src', "
        + "'/code/node_modules', './conf:/conf', './uploads:/code/uploads', './seed:/seed:ro', './.env:/code/.env', "
        + "'/etc/localtime:/etc/localtime', '/var/run/docker.sock:/var/run/docker.sock']")]
    [InlineData("/data", Node, Compose + "[{ type: bind, source: '${DATA:-./data}', target: /data }]")]
    [InlineData("", Node, "compose.yaml|services: { minio: { image: minio/minio, volumes: ['files:/data'] } }")]
    [InlineData("/data", Node, "fly.toml|[mounts]\nsource = 'data'\ndestination = '/data'")]
    [InlineData("/a /b", Node, "fly.toml|[[mounts]]\ndestination = '/a'\n[[mounts]]\ndestination = '/b'")]
    [InlineData("database", Django, Default)]
    [InlineData("/app/var", Django, "shop/settings.py|NAME = BASE_DIR / 'var' / 'db.sqlite3'")]
    [InlineData("/app/media", Django, "shop/settings.py|MEDIA_ROOT = os.path.join(BASE_DIR, 'media')")]
    [InlineData("postgres redis", Django, Default + "\ndj_database_url.config()", Heroku)]
    [InlineData("/app/storage", "Gemfile", "bin/rails", Rails + "  database: storage/production.sqlite3")]
    [InlineData("database", "Gemfile", "bin/rails", Rails + "  database: db/production.sqlite3")]
    [InlineData("", "Gemfile", "bin/rails", Rails + "  adapter: postgresql")]
    [InlineData("/app/storage", "Gemfile", "bin/rails", "app/models/user.rb|has_one_attached :photo",
        "config/environments/production.rb|config.active_storage.service = :local")]
    [InlineData("database /app/storage/app", "artisan", "public/index.php",
        "config/database.php|'default' => env('DB_CONNECTION', 'sqlite'),")]
    [InlineData("database", Prisma, Schema + "env(\"DATABASE_URL\")\n}")]
    [InlineData("/app/.sqlite prisma/dev.db", Prisma, Schema + "\"file:./dev.db\"\n}")]
    [InlineData("/app/data", Node, "a.js|new Database('./data/shop.db').exec('insert into a values (1)')")]
    [InlineData("", Node, "a.js|new Database('cities.db').exec('select 1')")]
    [InlineData("/app/instance", "requirements.txt",
        "app.py|import flask_sqlalchemy\nURI = 'sqlite:///site.db'\ndb.session.commit()")]
    [InlineData("/app/.sqlite shop.db", "a.csproj", """appsettings.json|{"Shop": "Data Source=shop.db"}""")]
    [InlineData("/app", "index.php|<?php file_put_contents($path, $_POST['text']);")]
    [InlineData("/app", ".htaccess|DirectoryIndex wiki.php", "wiki.php|<?php fopen($path, 'wb');")]
    [InlineData("", "index.php|<?php fopen($path, 'r');", "vendor/a/b.php|file_put_contents($a, 1)")]
    [InlineData("/app", Node, "lib/a.js|fs.writeFileSync(a, b); new Database('a.db').exec('insert into a')")]
    [InlineData("/app", Node, "a.js|new (require('better-sqlite3'))(path)")]
    [InlineData("", Node, "scripts/a.js|fs.writeFileSync(a, b)", "a.test.js|fs.writeFileSync(a, b)")]
    [InlineData("", Node, "a.js|fs.writeFileSync(a, b)", "app.conf|process.instances = 2")]
    [InlineData("/data", Node, "a.js|fs.writeFileSync(a, b)", "fly.toml|[mounts]\ndestination = '/data'")]
    [InlineData("/app", "requirements.txt", "app.py|import flask\nopen(os.path.join(a, b), 'wb')")]
    [InlineData("", Node, """app.json|{"expo":{"name":"a"},"env":[],"addons":{}}""")]
    public void What_a_project_stores_is_kept(string kept, params string[] files)
        => Assert.Equal(kept, KeptBy(Plan(files)));

    [Theory]
    [InlineData("volume = off", "database postgres redis")]
    [InlineData("volume = /other, database = off", "/other postgres redis")]
    [InlineData("with = off", "database /app/up")]
    public void App_conf_overrules_it(string settings, string kept)
    {
        var plan = Plan([Django, Default, Heroku, "Dockerfile|FROM a\nVOLUME /app/up", $"app.conf|{settings}"]);
        Assert.Equal(kept, KeptBy(plan));
        Assert.Contains("app.conf leaves out", LogOf(plan));
        Assert.Equal(kept.Contains("database", StringComparison.Ordinal), plan.Project.NamesRelease);
    }

    [Fact]
    public void Several_instances_are_refused_until_app_conf_declines_the_data()
    {
        var refused = Assert.Throws<CliException>(() => Plan([Django, Default, "app.conf|process.instances = 2"]));
        Assert.Contains("`database = off`", refused.Hint);
        Assert.Equal("", KeptBy(Plan(["app.conf|process.instances = 2, database = off"])));
    }

    [Fact]
    public void A_deploy_token_cannot_add_the_storage_to_an_app_that_has_none()
    {
        var live = Plan([Node]).Project.Manifest;
        var next = Plan(["Dockerfile|FROM a\nVOLUME /data"]).Project.Draft.Resolve(live, AppConf.Parse);
        Assert.Equal(["volume"], DeployTokenRules.Gains(live, next));
    }

    [Fact]
    public void An_add_on_does_not_replace_the_database_that_the_app_has()
    {
        var stated = Plan([Node, Heroku]).Stated!;
        AppFacts[] apps = [new(["DATABASE_URL"], [], false), new([], ["mysql"], false), new([], [], true)];
        Assert.All(apps.Select(stated.Knowing), one =>
        {
            Assert.Equal("redis", Assert.Single(AddOns.In(one.Project.Manifest.Process)).Name);
            Assert.Contains("-o with=postgres", string.Concat(one.Remarks()));
        });
    }

    [Fact]
    public void The_variables_that_name_a_volume_come_with_it_and_the_images_migration_is_released()
    {
        var plan = Plan([Node, Migrating.Replace("/app", "/shop", StringComparison.Ordinal),
            Compose + "['db:/shop/db']\n    environment: [FILE=file:/shop/db/a.sqlite, DEBUG=1]"], "buildah");
        Assert.Equal(KeyValuePair.Create("FILE", "file:/app/db/a.sqlite"), Assert.Single(plan.Project.Manifest.Vars));
        Assert.True(plan is { Image: null, Project.Manifest.Process.Release: "npm run migrate" });
    }

    [Fact]
    public void Fly_toml_gives_the_variables_and_commands_that_the_app_lacks()
    {
        var plan = Plan([Node, "app.conf|vars.A = own", """
            fly.toml|env = { A = "fly", B = 2, PORT = "3000", URL = "https://shop.fly.dev" }
            deploy.release_command = "node /app/up.js"
            processes = { app = "node a.js", mail = "node mail.js", cron = "supercronic crontab" }
            """]);
        var (manifest, process) = (plan.Project.Manifest, plan.Project.Manifest.Process!);
        Assert.Equal(["A=own", "B=2"], manifest.Vars.Select(one => $"{one.Key}={one.Value}").Order());
        Assert.Equal(("node /app/up.js", "web mail"), (process.Release, string.Join(' ', process.Types())));
        Assert.Matches("URL fits only another platform.*process cron does not run", LogOf(plan));
    }

    [Fact]
    public void App_json_gives_values_and_asks_for_secrets()
    {
        var plan = Plan([Node, """
            app.json|{"env": {"A": "1", "B": {"value": "2"}, "KEY": {"generator": "secret"}, "C": {"required": false},
            "TOKEN": {"description": "a"}}, "scripts": {"postdeploy": "npm run migrate"}}
            """]);
        Assert.Equal(["A", "B"], plan.Project.Manifest.Vars.Keys.Order());
        Assert.Equal(["KEY"], plan.Stated!.Secrets);
        Assert.Equal("npm run migrate", plan.Project.Manifest.Process!.Release);
        Assert.Contains("set TOKEN, as with `quil app secret set shop TOKEN`", LogOf(plan));
        Assert.Empty(plan.Stated.Knowing(new(["KEY"], [], false)).Secrets);
    }

    [Theory]
    [InlineData("`quil app run shop -- 'npm run seed'`", """app.json|{"scripts":{"postdeploy":"npm run seed"}}""")]
    [InlineData("`quil app scale shop web=2`", """app.json|{"formation":{"web":{"quantity":2}}}""")]
    [InlineData("-o with=mysql", """app.json|{"addons":["jawsdb:kitefin"]}""")]
    [InlineData("line 1 is not JSON", "app.json|{")]
    [InlineData("fly.toml: it is not used", "fly.toml|[mounts")]
    [InlineData("its volumes are unknown", "compose.yaml|services: [")]
    [InlineData("-o build=dockerfile", "fly.toml|deploy.release_command = '/usr/bin/up'")]
    [InlineData("/etc/shop can be kept only in an image", "Dockerfile|FROM a\nVOLUME /etc/shop")]
    [InlineData("keep it with -o volume=/app", "themes/a.css", "Dockerfile|FROM a\nVOLUME /app/themes")]
    [InlineData("-o with=postgres", "compose.yaml|services: { db: { image: 'postgres:17' } }")]
    [InlineData("-o volume=/data", "compose.yaml|services: { notes: { image: a/b, volumes: ['a:/data'] } }")]
    [InlineData("`mail: node b.js`", Compose + "[]\n  mail: { build: ., command: node b.js }")]
    public void What_is_passed_over_is_named_with_its_remedy(string text, params string[] files)
    {
        var plan = Plan([Node, .. files]);
        Assert.Contains(text, string.Concat(plan.Stated!.Remarks()));
        Assert.Equal("", KeptBy(plan));
    }

    [Theory]
    [InlineData(true, Migrating)]
    [InlineData(true, "Dockerfile|FROM a\nWORKDIR /app\nENTRYPOINT [\"/start.sh\"]", "docker/start.sh|knex migrate")]
    [InlineData(true, "Dockerfile|FROM a\nWORKDIR /app\nCOPY --from=build /app/.next/standalone ./")]
    [InlineData(false, "Dockerfile|FROM a\nWORKDIR /app\nCMD [\"npm\", \"start\"]")]
    [InlineData(false, "Dockerfile|FROM a\nWORKDIR /app\nCMD npm run migrate && npm run dev")]
    [InlineData(false, Migrating, "Procfile|web: node a.js")]
    [InlineData(false, Migrating, "app.conf|process.release = off")]
    public void A_Dockerfile_that_does_more_than_the_derived_command_is_built(bool isBuilt, params string[] files)
        => Assert.Equal(isBuilt, Plan([Node, .. files], "buildah").Image is not null);

    [Fact]
    public void Without_the_image_the_app_keeps_the_same_folders_and_still_migrates()
    {
        Assert.Null(Plan([Node, Migrating, Compose + "['up:/app/up']"]).Image);
        var image = Plan([], "buildah");
        var source = image.WithoutImage!();
        Assert.Equal(("/app/up", "/app/up"), (KeptBy(image), KeptBy(source)));
        Assert.True(source is { Image: null, Project.Manifest.Process.Release: "npm run migrate" });
    }

    [Theory]
    [InlineData("Scala (build.sbt)", "build.sbt", "compose.yaml|services:\n  db:\n    image: postgres:17")]
    [InlineData("Scala (build.sbt)", "build.sbt",
        """compose.yaml|{"services": {"db": {"image": "mysql"}, "ui": {"image": "adminer", "ports": [80]}}}""")]
    [InlineData("Clojure (project.clj)", "project.clj", "Procfile|web: java -jar target/shop.jar")]
    [InlineData("Rust (Cargo.toml)", "Cargo.toml", "web/package.json")]
    [InlineData("Elixir (mix.exs)", "mix.exs")]
    public void A_language_without_build_steps_is_named(string language, params string[] files)
    {
        var refused = Assert.Throws<CliException>(() => Plan(files));
        Assert.Contains(language, refused.Message);
        Assert.StartsWith("add a Dockerfile", refused.Hint);
        Assert.NotNull(Plan(["Dockerfile"]).Image);
    }

    [Fact]
    public void A_linked_file_starts_with_the_content_that_the_build_has()
    {
        using var folder = new BuildFolder("links");
        File.WriteAllText(folder.Copy.PathOf("a.db"), "rows");

        var archive = Assert.Single(LinkedFiles.AddTo(new(), ["a.db", "prisma/b.db"], folder).Archives);

        using var tar = new TarReader(
            new GZipStream(File.OpenRead(folder.PathOf(archive.Path)), CompressionMode.Decompress));
        var files = new List<string>();
        while (tar.GetNextEntry() is { } entry)
            files.Add($"{entry.Name}:{entry.LinkName}{entry.Length}");
        Assert.Equal([".sqlite:0", "prisma:0", ".sqlite/prisma:0", "a.db:/app/.sqlite/a.db0", ".sqlite/a.db:4",
            "prisma/b.db:/app/.sqlite/prisma/b.db0"], files);
    }

    static string KeptBy(DeployPlan plan) => string.Join(' ', (string[])
    [
        .. Enumerable.Repeat("database", plan.Project.Manifest.Process!.HasDatabase ? 1 : 0),
        .. ImageStack.VolumesOf(plan.Project.Manifest.Process), .. plan.Stated!.Links,
        .. AddOns.In(plan.Project.Manifest.Process).Select(one => one.Name),
    ]);

    static string LogOf(DeployPlan plan) => string.Join(' ', plan.AllRemarks());

    DeployPlan Plan(string[] files, params string[] tools)
    {
        Write([.. files.Select(file => $"shop/{file}")]);
        foreach (var tool in tools)
        {
            Write($"tools/{tool}|#!/bin/sh");
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode($"{Folder}/tools/{tool}", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
        var flags = new DeployFlags("shop") { Advice = new(DeployCaller.Push, "shop") };
        return DeployPlan.Load(Shop, flags, new(), name => name == "PATH" ? $"{Folder}/tools" : null)!;
    }
}
