using System.Text;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>How a folder and the flags of a deploy become an app's settings.</summary>
public sealed class ProcessProjectTests : ProjectFolderTest
{
    const string Package = "package.json|\uFEFF" + """{"scripts":{"start":"node a.js"}}""";
    internal const string Gunicorn = "python3 -m gunicorn --bind 127.0.0.1:$PORT --threads 8";
    const string GoMain = "package main\r\nfunc main() {}";

    [Theory]
    [InlineData("./a", "app.conf|process.web = ./a", "Procfile|web: ./b", Package)]
    [InlineData("./b", "app.conf|vars.A = 1", "Procfile|web: ./b", Package)]
    [InlineData("./b", "procfile.txt|Web : ./b")]
    [InlineData("npm start", Package, "a.csproj", "Procfile|release: ./b\nmail: node mail.js")]
    [InlineData("npm start", "package.json|{}", "server.js")]
    [InlineData("dotnet 'My Shop.dll'", "package.json|{}", "My Shop.csproj")]
    [InlineData("dotnet Web.dll", "a.slnx", "src/Core/Core.csproj", "src/Web/Web.csproj|Microsoft.NET.Sdk.Web")]
    [InlineData("./shop", "go.mod|module example.com/a/shop/v2\r\n", $"main.go|{GoMain}", "requirements.txt", "app.py")]
    [InlineData("./api", "go.mod|module shop", "lib.go|package shop", $"cmd/api/main.go|{GoMain}")]
    [InlineData("python3 main.py", "pyproject.toml|[project]", "main.py")]
    [InlineData("python3 main.py", "requirements.txt", "main.py")]
    [InlineData("python3 app.py", "requirements.txt", "app.py|a = Flask('a'); serve(a, port=os.environ['PORT'])")]
    [InlineData($"{Gunicorn} --pythonpath .quil-server --workers 1 'quil_wsgi:flask(\"app.py\")'", "requirements.txt",
        "app.py|a = Flask('a'); a.run(port=os.environ['PORT'], debug=True)")]
    [InlineData($"{Gunicorn} app:shop", "requirements.txt", "app.py|shop = Flask(__name__)\nMAIL_PORT = 25")]
    [InlineData($"{Gunicorn} 'app:create_app()'", "requirements.txt", "app.py|def create_app():\n a = Flask('a')")]
    [InlineData("python3 -m uvicorn main:api --port $PORT", "requirements.txt", "main.py|api = fastapi.FastAPI()")]
    [InlineData(PythonServer.Django, "manage.py|import django", "main.py")]
    [InlineData("python3 -m daphne --port $PORT a.asgi:application", "manage.py|import django",
        "requirements.txt|daphne", "a/settings.py|ASGI_APPLICATION = 'a.asgi.application'")]
    [InlineData("bundle exec rackup -p $PORT", "Gemfile", "config.ru")]
    [InlineData("sh .quil-server/php public", "package.json|{}", "index.php", "public/index.php")]
    [InlineData(null, "pyproject.toml|[project]", "main.py", "Procfile|worker: python bot.py")]
    [InlineData(null, "requirements.txt", "main.py", "Procfile|worker: python main.py")]
    [InlineData(null, Package, "Procfile|worker: node b.js", "app.conf|process.web = off")]
    public void The_first_match_gives_the_web_command(string? web, params string[] files)
    {
        Write(files);
        Assert.Equal(web, Load().Manifest.Process!.Web);
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\r")]
    public void A_Procfile_is_read_as_editors_save_it(string encoding, string newline)
    {
        var text = "\uFEFFweb:./a -b :$PORT \n\n  # old: ./b\nrelease:\t./c\nmail_2: echo 'ü#'";
        Write("Procfile", Encoding.GetEncoding(encoding).GetBytes(text.ReplaceLineEndings(newline)));
        var process = Load().Manifest.Process!;
        Assert.Equal(("./a -b :$PORT", "./c"), (process.Web, process.Release));
        Assert.Equal(new("mail_2", "echo 'ü#'"), process.Workers.Single());
    }

    [Theory]
    [InlineData("`web: ./server --port $PORT`")]
    [InlineData("`web: python3 shop.py`", "shop.py")]
    [InlineData("found no command", "a.csproj", "b.csproj")]
    [InlineData("none of main, site and process.web", "app.conf|name = shop")]
    [InlineData("Procfile:2: 'node a.js' is not", "Procfile|\nnode a.js")]
    [InlineData("Procfile:2: there is a web line", "Procfile|web: a\nweb: b")]
    [InlineData("package.json:2: this is not valid JSON", "package.json|{\"a\": 1,\n}")]
    [InlineData("must have the form", "package.json|{\"scripts\": []}")]
    [InlineData("did you mean \"health\"?", "app.conf|process.helth = /up", Package)]
    [InlineData("app.conf:2:", "app.conf|vars.A = 1\nprocess.health = up", Package)]
    [InlineData("app.conf:2:", "app.conf|vars.A = 1\nname = my_shop", Package)]
    public void An_error_names_the_place_or_the_remedy(string text, params string[] files)
    {
        Write(files);
        var error = Assert.Throws<CliException>(() => Load());
        Assert.Contains(text, $"{error.Message} {error.Hint}");
    }

    [Theory]
    [InlineData("main = index.js")]
    [InlineData("site.folder = public, http.public = false")]
    public void A_Wasm_app_or_a_site_keeps_its_meaning(string settings)
    {
        Write($"app.conf|name = shop\n{settings}", "Procfile|not valid", Package);
        Assert.Null(Load());
        var project = AppProject.Load(Folder).Accepting(new("shop", IsPublic: false));
        Assert.All<DeployFlags>([new("other"), new(IsPublic: true), new(HasDatabase: true), new(Image: "a.tar")],
            flags => Assert.Throws<CliException>(() => project.Accepting(flags)));
    }

    [Theory]
    [InlineData("My_Shop.Web (2)", "my-shop-web-2")]
    [InlineData("_Café", "cafe")]
    [InlineData("商店-app", null)]
    [InlineData("__", null)]
    public void A_folder_name_becomes_an_app_name(string folder, string? name)
        => Assert.Equal(name, ProcessProject.NameFrom(folder));

    [Fact]
    public void Later_deploys_keep_the_flags_and_never_publish_by_accident()
    {
        AppManifest? live = null;
        (bool IsPublic, bool HasDatabase) Deploy(string conf, DeployFlags? flags = null)
        {
            Write(Package, $"app.conf|{conf}");
            live = Load(flags).Draft.Resolve(live, AppConf.Parse);
            return (live.Http.IsPublic, live.Process!.HasDatabase);
        }

        Assert.Equal((true, false), Deploy("http.public = true"));
        Assert.Equal((false, false), Deploy(""));
        Assert.Equal((true, true), Deploy("", new(IsPublic: true, HasDatabase: true)));
        Assert.Equal((true, true), Deploy(""));
        Assert.Equal((false, true), Deploy("http.public = false"));
        Assert.Equal((false, true), Deploy("http.public = true", new(IsPublic: false)));
        Assert.Equal((false, true), Deploy("http.public = true"));
        Assert.Throws<CliException>(() => Deploy("database = off", new(HasDatabase: true)));
    }

    [Fact]
    public void Later_deploys_keep_the_volume_until_the_settings_change_it()
    {
        AppManifest? live = null;
        string Deploy(string conf, params string[] flags)
        {
            Write(Package, $"app.conf|{conf}");
            live = Load(new(Volumes: flags)).Draft.Resolve(live, AppConf.Parse);
            return string.Join(' ', live.Process!.Volumes ?? []);
        }

        Assert.Equal(["/a", "/a", "/a /b"], [Deploy("", "/a/"), Deploy(""), Deploy("", "/b")]);
        Assert.Equal("/c /d", Deploy("volume = [\"/d\", /c]\nlimits.volume = 20 GiB"));
        Assert.Equal(20L << 30, live!.Limits.VolumeBytes);
        Assert.Contains("contradicts", Assert.Throws<CliException>(() => Deploy("volume = /c", "/e")).Message);
        Assert.Matches("app.conf:2.*absolute", Assert.Throws<CliException>(() => Deploy("\nvolume = on")).Message);
        Assert.Equal("", Deploy("volume = off"));
    }

    [Fact]
    public void The_example_of_the_manual_is_read_completely()
    {
        var page = File.ReadAllText(Checkout.PathOf("docs/guides/apps/processes.md"));
        Write($"app.conf|{page.Split("```hocon")[1].Split("```")[0]}");
        var app = Load(new("preview")).Manifest;
        Assert.Equal(("preview", "/jobs/orders", 1L << 30), (app.Name, app.Triggers[0].Path, app.Limits.MemoryBytes));
        Assert.True(app.Process is
        {
            Web: "node server.js", Release: "node migrate.js", Health: "/up", Idle.TotalMinutes: 15, HasDatabase: true,
        });
    }
}
