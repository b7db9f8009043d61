using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Tests.Ui;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class PushTests(RunningNetwork network)
{
    const string Subject = "<img src=x> $(false)";

    const string Server = """
        import { createServer } from 'node:http';
        const { GREETING, KEY, PORT, QUIL_URL } = process.env;
        console.log('greeting', GREETING);
        createServer((request, out) => out.end(`${QUIL_URL} ${KEY} ${request.headers.authorization}`)).listen(PORT);
        """;

    [ProcessFact("git", "node", "curl")]
    public async Task A_push_deploys_a_broken_one_fails_and_a_branch_gets_a_closed_preview()
    {
        await using var app = new TestApp(network, "pushed").WriteServer(Server, "build = sh build.sh");
        var admin = await TokenAsync("push-all", "all");
        var deployer = await TokenAsync("push-two", "deploy:another,pushed");
        app.Write("build.sh", $"""
            set -ex
            test ! -e {network.Home} -a -z "$KEY"
            if mount -o remount,bind,rw /usr || unshare --cgroup true; then exit 1; fi
            test $(cat /proc/self/oom_score_adj) -gt $(cat /proc/1/oom_score_adj)
            curl -s --oauth2-bearer {admin} 127.0.0.1:8599/api/v1/apps | grep 'only deploy its own'
            seq 3000
            """);
        await PushAsync(app, admin, "main", isAccepted: true);
        await app.SetSecretAsync("KEY", "production");
        Assert.Contains("\n1\n2\n3\n", await network.MustAsync("app", "builds", "log", app.Name));
        Assert.Contains(Subject, await network.MustAsync("app", "builds", "ls", app.Name));

        var password = (await app.CommandAsync("previews", "on"))["previews"]!["password"];
        var said = await PushAsync(app, deployer, "fix/$(false)", isAccepted: true);
        await using var preview = new TestApp(network, Regex.Match(said, @"pushed-fix-false-\w+").Value);
        using var refused = await preview.SendAsync(HttpMethod.Get, "/", headers: Basic("me:wrong"));
        using var admitted = await preview.SendAsync(HttpMethod.Get, "/", headers: Basic($"me:{password}"));
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        Assert.Matches($"^http://{preview.Name}.* undefined undefined$", await admitted.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(deployer, HttpMethod.Get, $"{preview.Name}/builds/1/log"));
        Assert.Equal(HttpStatusCode.Forbidden,
            await StatusAsync(deployer, HttpMethod.Post, $"{preview.Name}/rollback"));

        Assert.Contains("on each member", await PushAsync(app.Write("build.sh", "no-such-tool"), deployer, "main"));
        Assert.Contains("read-only", await PushAsync(app, await TokenAsync("push-none", "read-only"), "main"));
        await GitAsync(app, "checkout", "--orphan", "unrelated");
        Assert.Contains("-o force", await PushAsync(app, deployer, "main"));
        Assert.EndsWith(" production undefined", await app.GetAsync());
        var audit = await network.MustAsync("audit", "-o", "json");
        Assert.All(["previews=on", "branch=main commit=", "BuildFailed"], text => Assert.Contains(text, audit));
    }

    [ProcessFact("git", "node")]
    public async Task Git_habits_work()
    {
        await using var app = new TestApp(network, "habits").Write("server.mjs", Server)
            .Write("Procfile", "web: node server.mjs\nrelease: echo migrated\n");
        var (token, port) = (await TokenAsync("push-habits", "all"), network.Layout.Nodes[0].AppsPort);
        await GitAsync(app, "init", "-b", "main");
        await GitAsync(app, "remote", "add", "quil", $"http://me:{token}@127.0.0.1:{port}/.quil/git/{app.Name}");
        await GitAsync(app, "add", ".");
        await GitAsync(app, "commit", "-m", "first");
        await GitAsync(app, "tag", "-am", "release", "v1");

        var first = await MustPushAsync("--follow-tags", "main");
        Assert.All(["[release] migrated", "-o public", "all that quil.apps.outbound allows", "-o outbound=none"],
            text => Assert.Contains(text, first));
        await network.MustAsync("app", "access", app.Name, "--public", "--outbound", "none");
        Assert.Contains("outbound access: none", await MustPushAsync("v1:main"));
        Assert.StartsWith("http://", await app.GetAsync());

        await app.CommandAsync("previews", "on");
        await MustPushAsync("main:feature");
        Assert.Contains("habits-feature-", await network.MustAsync("app", "ls"));
        await MustPushAsync("--delete", "feature");
        Assert.DoesNotContain("habits-feature-", await network.MustAsync("app", "ls"));
        Assert.Contains("only previews", (await GitAsync(app, "push", "quil", "--delete", "main")).Error);

        await network.MustAsync("app", "rm", app.Name);
        foreach (var worker in (string[])["builder", "app-file-sweeper"])
        {
            await Eventually.ReadAsync(
                () => network.MustAsync("actor", "state", $"/user/{worker}"), state => state.Contains("last task"));
        }

        async Task<string> MustPushAsync(params string[] words)
        {
            var (exit, _, said) = await GitAsync(app, ["push", "quil", .. words]);
            Assert.True(exit == 0, said);
            return said;
        }
    }

    [ProcessFact("git", "node", "curl")]
    public async Task Variables_precede_the_first_push_and_no_step_finds_a_secret()
    {
        await using var app = new TestApp(network, "listed").WriteServer(Server, "build = sh build.sh");
        app.Write("vars", "GREETING='a$b'\nCUT=password\n").Write("build.sh", """
            set -ex
            test "$GREETING" = 'a$b' -a "$QUIL_BRANCH" = main
            if grep -rqs 'withheld-valu[e]' /proc/[0-9]*/environ /run/quil .; then exit 1; fi
            curl -s -X POST 127.0.0.1:8599/api/v1/build/variables | grep 'only once'
            """);
        var token = await TokenAsync("push-listed", "all");
        var stored = await network.RunAsync("", "app", "source", app.Name, "--env-file", $"{app.Folder}/vars");
        Assert.Contains("both builds and the app get GREETING, CUT", stored.Output + stored.Error);
        await app.SetSecretAsync("KEY", "withheld-value");

        await PushAsync(app, token, "main", isAccepted: true);

        Assert.EndsWith(" withheld-value undefined", await app.GetAsync());
        await app.WaitForLogAsync("greeting a$b");
        await network.MustAsync("app", "source", app.Name, "--unset", "CUT", "--path", "absent");
        Assert.Matches("CUT +nothing +needs a build", await network.MustAsync("app", "variables", app.Name));
        Assert.Contains("the source has no folder ./absent", await PushAsync(app, token, "main"));
    }

    [ProcessFact("git")]
    public async Task A_site_has_a_plan_too()
    {
        await using var app = new TestApp(network, "planned");
        app.Write("app.conf", "name = planned\nsite.folder = www").Write("www/index.html", "page");
        await GitAsync(app, "init");
        await GitAsync(app, "config", "push.pushOption", "dry-run");

        var said = await PushAsync(app, await TokenAsync("push-plan", "all"), "main", isAccepted: true);

        Assert.Contains("a private site", said);
    }

    [ProcessFact("chromium", "npm")]
    public async Task The_dashboard_does_the_daily_work_by_keyboard()
    {
        await using var app = new TestApp(network, "clicked").WriteServer(Server, "database = on");
        await network.MustAsync("app", "deploy", app.Folder, "--remote");
        await app.DeployAsync();

        string[] arguments =
        [
            ChromiumFactAttribute.ScriptOf("deploy"), ChromiumFactAttribute.Playwright,
            ChromiumFactAttribute.Browser!, (await network.MustAsync("dashboard")).Split("/#")[0],
            Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? "", await TokenAsync("browser", "all"), app.Name,
        ];
        // Longer than the script waits for one step, so that it can say which one hangs.
        await Tool.RunAsync(new ProcessStartInfo("node", arguments), 3 * Hang.Limit);
    }

    [ProcessFact("chromium", "npm", "git", "python3")]
    public async Task The_dashboard_creates_an_app_finds_why_it_broke_and_rolls_back_by_commit()
    {
        await using var app = new TestApp(network, "journey").Write(".gitignore", "");

        string[] arguments =
        [
            ChromiumFactAttribute.ScriptOf("journey"), ChromiumFactAttribute.Playwright,
            ChromiumFactAttribute.Browser!, (await network.MustAsync("dashboard")).Trim(),
            Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? "", await TokenAsync("journey", "all"), app.Folder,
        ];
        await Tool.RunAsync(new ProcessStartInfo("node", arguments), 3 * Hang.Limit);
    }

    static (string, string) Basic(string pair)
        => ("Authorization", $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(pair))}");

    static Task<(int Exit, string Output, string Error)> GitAsync(TestApp app, params string[] arguments)
        => Tool.CaptureAsync(new ProcessStartInfo("git",
            ["-C", app.Folder, "-c", "user.name=a", "-c", "user.email=a@b.test", "-c", "http.proxy=", .. arguments])
        { Environment = { ["GIT_CONFIG_GLOBAL"] = "/dev/null", ["GIT_TERMINAL_PROMPT"] = "0" } });

    async Task<HttpStatusCode> StatusAsync(string token, HttpMethod method, string path)
    {
        using var client = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using var request = new HttpRequestMessage(
            method, $"http://127.0.0.1:{network.Layout.Nodes[0].AdminPort}/api/v1/apps/{path}");
        using var response = await client.SendAsync(request);
        return response.StatusCode;
    }

    async Task<string> TokenAsync(string name, string scope)
        => Regex.Match(await network.MustAsync("admin-token", "create", name, "--scope", scope), @"quil_\w+").Value;

    async Task<string> PushAsync(TestApp app, string token, string branch, bool isAccepted = false)
    {
        await GitAsync(app, "init");
        await GitAsync(app, "add", ".");
        await GitAsync(app, "commit", "-m", Subject);
        var url = $"http://me:{token}@127.0.0.1:{network.Layout.Nodes[0].AppsPort}/.quil/git/{app.Name}";
        var (exit, _, said) = await GitAsync(app, "push", url, $"HEAD:refs/heads/{branch}");
        Assert.True(isAccepted == (exit == 0), said);
        return said;
    }
}
