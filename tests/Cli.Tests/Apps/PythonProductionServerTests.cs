using System.Diagnostics;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>What visitors get from Django and Flask. The apps run without a node, on the system's packages.</summary>
[Trait("speed", "slow")]
public sealed class PythonProductionServerTests : ProjectFolderTest
{
    const string Needs = "type curl && /usr/bin/python3 -c 'import django, ensurepip, flask, gunicorn'";
    const string Secret = "only-for-the-owner";

    const string Routes = """

        from django.conf import settings
        from django.conf.urls.static import static
        from django.http import HttpResponse
        urlpatterns += [path("broken", lambda _: 1 / 0), path("url", lambda it: HttpResponse(it.build_absolute_uri()))]
        urlpatterns += static(settings.MEDIA_URL, document_root=settings.MEDIA_ROOT)
        """;

    readonly int _port = RealNodes.FreeLayout(Path.GetTempPath(), 1).BasePort;

    /// <summary>The steps also write beside it.</summary>
    string App => Directory.CreateDirectory($"{Folder}/app").FullName;

    [ClientFact(Needs)]
    public async Task A_new_Django_project_serves_its_files_and_hides_its_errors_under_any_server()
    {
        await Tool.RunAsync("/usr/bin/python3", "-m", "django", "startproject", "shop", App);
        await File.AppendAllTextAsync($"{App}/shop/urls.py", Routes);
        await File.AppendAllTextAsync($"{App}/shop/settings.py", "MEDIA_URL, MEDIA_ROOT = '/media/', 'uploads'");
        Write("app/uploads/a.txt|upload");

        foreach (var web in (string[])[await BuildAsync(), "python3 manage.py runserver --noreload $PORT"])
        {
            var log = await ServeAsync(web, async () =>
            {
                Assert.Equal("https://shop.example/url 200", await GetAsync("/url"));
                Assert.Contains("font-family", await GetAsync("/static/admin/css/base.css"));
                Assert.Equal("upload 200", await GetAsync("/media/a.txt"));
                Assert.EndsWith(" 404", await GetAsync("/media/%2e%2e/manage.py"));
                Assert.Matches(@"(?s)^.{1,300} 500$", await GetAsync("/broken"));
            });
            Assert.Contains("ZeroDivisionError", log);
        }
        await ServeAsync($"{DjangoProduction.Off}=1 {PythonServer.Django}",
            async () => Assert.Contains("DisallowedHost", await GetAsync("/url")));
    }

    [ClientFact(Needs)]
    public async Task A_Flask_script_is_prepared_as_usual_and_gets_no_debugger()
    {
        Write("app/requirements.txt|flask", "app/templates/a.html|{{ word }}", """
            app/app.py|import os
            from flask import Flask, render_template
            shop = Flask(__name__)
            shop.add_url_rule("/", "page", lambda: render_template("a.html", word=WORD))
            shop.add_url_rule("/broken", "broken", lambda: 1 / 0)
            if __name__ == "__main__":
                WORD = "prepared"
                shop.run(port=int(os.environ["PORT"]), debug=True)
            """);

        await ServeAsync(await BuildAsync(), async () =>
        {
            Assert.Equal("prepared 200", await GetAsync("/"));
            Assert.Matches(@"(?s)^.{1,300} 500$", await GetAsync("/broken"));
        });
    }

    async Task<string> BuildAsync()
    {
        var python = new PythonToolchain(new(App));
        var web = python.Web = python.FindCommand()!.Web;
        python.AddServer(_ => { });
        var shell = new BuildShell(App, _ => { })
        { Variables = { ["PATH"] = "/usr/bin:/bin", ["PIP_NO_INDEX"] = "1" } };
        await python.BuildAsync(shell, default);
        python.Relocate("/nowhere", hasDatabase: false, _ => { }, FlagAdvice.Command);
        return web;
    }

    /// <returns>The server's log.</returns>
    async Task<string> ServeAsync(string web, Func<Task> visit)
    {
        using var server = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", $"{web} >log 2>&1"])
        {
            WorkingDirectory = App,
            Environment = { ["PATH"] = $"{App}/.venv/bin", ["PORT"] = $"{_port}", ["SMTP_URL"] = Secret },
        })!;
        try
        {
            await visit();
        }
        finally
        {
            server.Kill(entireProcessTree: true);
            await server.WaitForExitAsync();
        }
        return await File.ReadAllTextAsync($"{App}/log");
    }

    /// <returns>The body and the status.</returns>
    async Task<string> GetAsync(string path)
    {
        string[] options = ["-s", "--noproxy", "*", "--path-as-is", $"http://127.0.0.1:{_port}{path}"];
        await Eventually.ReadAsync(
            () => Tool.CaptureAsync(new ProcessStartInfo("curl", options)), static result => result.Exit == 0);
        var answer = await Tool.RunAsync(
            "curl", [.. options, "-H", "Host: shop.example", "-H", "X-Forwarded-Proto: https", "-w", " %{http_code}"]);
        Assert.DoesNotContain(Secret, answer);
        return answer;
    }
}
