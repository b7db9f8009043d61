using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Listeners;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class ProcessImageTests(RunningNetwork network)
{
    [ProcessFact("nginx", "umoci")]
    public async Task An_image_of_nginx_serves_on_its_own_port_and_reaches_only_its_outbound_list()
    {
        await using var server = await AppsPort.OpenAsync(IPEndPoint.Parse(new Uri(network.OutboundUrl).Authority),
            http => http.Response.WriteAsync("relayed"), NullLoggerFactory.Instance);
        // With a database, the outbound connection passes through the output gate.
        await using var app = new TestApp(network, "nginx-image")
            .Configure($"database = on\noutbound = [\"{network.OutboundUrl}\"]")
            .Write("root/etc/nginx/nginx.conf", $$"""
                daemon off;
                events { }
                http { access_log /dev/stdout; server {
                    listen 80;
                    location /listed { proxy_pass {{network.OutboundUrl}}; }
                    location /node { proxy_pass http://127.0.0.1:{{network.Layout.BasePort}}; }
                } }
                """);
        await Tool.RunAsync("sh", "-ec", $"""
            cd {app.Folder}; nginx=$(command -v nginx)
            mkdir -p root/run root/var/lib/nginx root/var/log/nginx
            cp --parents $nginx $(ldd $nginx | grep -o '/[^ ]*') root
            tar cf layer.tar -C root .
            umoci init --layout oci; umoci new --image oci:v; umoci raw add-layer --image oci:v layer.tar
            umoci config --image oci:v --config.cmd $nginx --config.exposedports 80/tcp
            """);

        await network.MustAsync("app", "deploy", app.Folder, "--image", $"{app.Folder}/oci");

        foreach (var node in Enumerable.Range(0, 3))
            Assert.Equal("relayed", await app.GetAsync("/listed", node));
        using var refused = await app.SendAsync(HttpMethod.Get, "/node");
        Assert.Equal(HttpStatusCode.BadGateway, refused.StatusCode);
        await app.WaitForLogAsync("GET /node HTTP/1.1\" 502");
    }
}
