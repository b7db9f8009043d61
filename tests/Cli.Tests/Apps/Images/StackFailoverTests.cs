using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class StackFailoverTests(RunningNetwork network)
{
    const string BackHost = "back.stack.test", Hosts = $"http.services {{ \"{BackHost}\" = \"back:80\" }}";

    [ProcessFact(FilesApp.Needs, "busybox", "ip", "test $(id -u) = 0")]
    public async Task A_stack_keeps_the_files_and_owners_of_each_service_when_its_node_dies_and_needs_no_registry()
    {
        // Each service appends the query to its own file, and answers with that file.
        await using var app = new TestApp(network, "stack-failover").Configure(Hosts).Write("root/cgi-bin/add", """
            #!/bin/sh
            printf %s "$QUERY_STRING" >> /data/list
            printf 'Content-Type: text/plain\r\n\r\n%s ' "$(stat -c %u /data/list):$(cat /data/list)"
            [ -z "$NEXT" ] || wget -qO- "http://$NEXT/cgi-bin/add?$QUERY_STRING"
            """);
        await using (var registry = new FakeRegistry())
        {
            registry.Push(await PackAsync(app));
            await registry.StartAsync();
            await app.Write("compose.yaml", ComposeFile($"{registry.Host}/box")).DeployAsync();
        }
        var primary = Assert.Single(await app.WebNodesAsync());
        var other = (primary + 1) % 3;

        Assert.Equal("0:a 70:a ", await app.GetAsync("/cgi-bin/add?a", other));
        await OperateAsync(app);

        await network.WithoutAsync(primary, async () =>
        {
            await Eventually.ReadAsync(() => app.WebNodesAsync(other), nodes => nodes is [var next] && next != primary);
            Assert.Equal("0:ab 70:ab ", await app.GetAsync("/cgi-bin/add?b", other));
        });
    }

    [ProcessFact(FilesApp.Needs, "busybox", "ip", "test $(id -u) = 0")]
    public async Task A_service_behind_a_proxy_that_caches_its_address_changes_without_a_failed_request()
    {
        await using var app = new TestApp(network, "stack-proxy").Configure("").Write("root/cgi-bin/add", """
            #!/bin/sh
            printf 'Content-Type: text/plain\r\n\r\n'
            if [ -n "$API" ]; then wget -qO- "http://$API/cgi-bin/add"; else printf %s "$EDITION"; fi
            """);
        await using var registry = new FakeRegistry();
        registry.Push(await PackAsync(app));
        await registry.StartAsync();
        await DeployAsync("old");
        await Eventually.ReadAsync(() => app.GetAsync("/cgi-bin/add"), static answer => answer == "old");

        var answers = new List<string>();
        var deploy = DeployAsync("new");
        while (!deploy.IsCompleted)
            answers.Add(await app.GetAsync("/cgi-bin/add"));
        await deploy;
        answers.Add(await app.GetAsync("/cgi-bin/add"));

        Assert.Equal(["old", "new"], answers.Distinct());

        Task<int> DeployAsync(string edition) => app.Write("compose.yaml", $$"""
            x-box: &box { image: "{{registry.Host}}/box", init: true }
            services:
              proxy:
                <<: *box
                ports: ["8080:80"]
                command: [sh, -c, "API=$$(nslookup -type=a api | grep -o '172[0-9.]*') exec httpd -f -h /"]
              api:
                <<: *box
                expose: [80]
                environment: { EDITION: {{edition}} }
                command: [sh, -c, "sleep 4; exec httpd -f -h /"]
            """).DeployAsync();
    }

    /// <summary>The layer of an image with BusyBox and the app's folder <c>root</c>.</summary>
    static async Task<byte[]> PackAsync(TestApp app)
    {
        await Tool.RunAsync("sh", "-ec", $"""
            cd {app.Folder}/root; mkdir bin data; chown 70 data; chmod +x cgi-bin/add; box=$(command -v busybox)
            cp --parents $box $(ldd $box | grep -o '/[^ ]*') .
            for name in sh cat stat wget httpd grep nslookup sleep; do ln -s $box bin/$name; done
            tar cf ../layer.tar .
            """);
        return await File.ReadAllBytesAsync($"{app.Folder}/layer.tar");
    }

    async Task OperateAsync(TestApp app)
    {
        await network.MustAsync("app", "run", app.Name, "--", "sh", "-c", "echo installed > /config");
        Assert.Contains("that front has written in /, such as /config", $"{await app.CommandAsync("show")}");
        await app.CommandAsync("disable", "--service", "front");
        using var client = new HttpClient { DefaultRequestHeaders = { Host = BackHost } };
        foreach (var node in network.Layout.Nodes)
            Assert.Equal("70:a ", await client.GetStringAsync($"http://127.0.0.1:{node.AppsPort}/cgi-bin/add"));
        await network.MustAsync("app", "scale", app.Name, "front=1");
        Assert.Equal("installed\n", await app.GetAsync("/config"));
    }

    static string ComposeFile(string image) => $$"""
        x-box: &box { image: "{{image}}", command: httpd -f -h /, init: true }
        services:
          front:
            <<: *box
            ports: ["8080:80"]
            environment: { NEXT: back }
            volumes: ["./front:/data"]
            depends_on: { back: { condition: service_healthy } }
          back:
            <<: *box
            user: "70"
            volumes: ["back:/data"]
            healthcheck: { test: "wget -qO- http://127.0.0.1/cgi-bin/add", interval: 1s }
        volumes: { back: }
        """;
}
