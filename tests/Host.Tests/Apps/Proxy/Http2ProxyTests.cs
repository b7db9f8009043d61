using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class SecureHttp2ProxyTests() : Http2ProxyTests(isSecure: true);

public sealed class PlainHttp2ProxyTests() : Http2ProxyTests(isSecure: false);

public abstract class Http2ProxyTests(bool isSecure) : IAsyncLifetime
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-h2-").FullName;

    ProxyRig Rig { get; } = new(isRemote: isSecure);

    public Task InitializeAsync() => Rig.StartAsync(certificates: isSecure ? Certify() : null);

    public async Task DisposeAsync()
    {
        await Rig.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_body_without_a_length_arrives_in_chunks()
    {
        using var client = Connect();
        var posting = client.PostAsJsonAsync("/a", 7);
        using var app = await AcceptAsync(posting);
        Assert.Matches(@"^POST /a HTTP/1.1\|.*chunked\|\|1\|7\|0", await app.ReadAsync("|0||"));
        await app.SendAsync("HTTP/1.1 200 OK|Connection: close|Transfer-Encoding: chunked||2|ok|0||");
        using var response = await posting;
        Assert.Equal((HttpVersion.Version20, "ok"), (response.Version, await response.Content.ReadAsStringAsync()));
    }

    [Fact]
    public async Task A_WebSocket_becomes_an_upgrade()
    {
        using var client = Connect();
        using var socket = new ClientWebSocket();
        var opening = OpenAsync(socket, client);
        using var app = await AcceptAsync(opening);
        var head = await app.ReadAsync();
        Assert.Matches("^GET /chat .*Upgrade: websocket", head);
        var key = head.Split("Sec-WebSocket-Key: ")[1].Split('|')[0];
        var accept = Convert.ToBase64String(CryptographicOperations.HashData(
            HashAlgorithmName.SHA1, Encoding.ASCII.GetBytes($"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));
        await app.SendAsync($"HTTP/1.1 101 OK|Connection: Upgrade|Upgrade: websocket|Sec-WebSocket-Accept: {accept}||");
        await opening.WaitAsync(Hang.Limit);

        using var server = WebSocket.CreateFromStream(app.Stream, new() { IsServer = true });
        foreach (var (from, to) in new (WebSocket, WebSocket)[] { (socket, server), (server, socket) })
        {
            await from.SendAsync(new byte[3], WebSocketMessageType.Binary, endOfMessage: true, default);
            Assert.Equal(3, (await to.ReceiveAsync(new byte[8], default).WaitAsync(Hang.Limit)).Count);
        }
    }

    [Fact]
    public async Task An_ordinary_page_does_not_accept_a_WebSocket()
    {
        using var client = Connect();
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        var opening = OpenAsync(socket, client);
        using var app = await AcceptAsync(opening);
        await app.ReadAsync();
        await app.SendAsync("HTTP/1.1 200 OK|Content-Length: 2||ok");
        await Assert.ThrowsAsync<WebSocketException>(() => opening);
        Assert.Equal(HttpStatusCode.BadRequest, socket.HttpStatusCode);
    }

    [Fact]
    public async Task A_request_overtakes_a_slow_one_and_keeps_the_bytes_of_its_headers()
    {
        using var client = Connect();
        client.DefaultRequestHeaders.Add("x-name", "é");
        var slow = client.GetStringAsync("/slow");
        using var first = await AcceptAsync(slow);
        await first.ReadAsync();
        var fast = client.GetAsync("/fast");
        using var second = await AcceptAsync(fast);
        Assert.Matches(@"^GET /fast .*x-name: é\|", await second.ReadAsync());
        await second.SendAsync("HTTP/1.1 204 No Content|x-name: ü||");
        using var response = await fast;
        Assert.Equal("ü", response.Headers.GetValues("x-name").Single());
        await first.SendAsync("HTTP/1.1 200 OK|Content-Length: 2||ok");
        Assert.Equal("ok", await slow);
    }

    Task OpenAsync(ClientWebSocket socket, HttpClient client)
    {
        socket.Options.HttpVersion = client.DefaultRequestVersion;
        socket.Options.HttpVersionPolicy = client.DefaultVersionPolicy;
        return socket.ConnectAsync(new($"{(isSecure ? "wss" : "ws")}://shop.localhost/chat"), client, default);
    }

    /// <summary>Reports the client's error if the request never arrives.</summary>
    async Task<HttpWire> AcceptAsync(Task request)
    {
        var accepting = Rig.Instance.AcceptAsync();
        await await Task.WhenAny(request, accepting);
        return await accepting;
    }

    ServerCertificates Certify()
    {
        string[] sets = ["quil.gateway.tls.listen=\"127.0.0.1:8603\"", $"quil.node.cluster-key-file=\"{_folder}/key\""];
        var certificates = ServerCertificates.Of(SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null)))!;
        certificates.IsAppHost = _ => true;
        return certificates;
    }

    HttpClient Connect()
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        if (isSecure)
            trust.CustomTrustStore.ImportFromPemFile(LocalAuthority.BundleFile(_folder));
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
            ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
            ConnectCallback = async (_, _) => await HttpWire.ConnectAsync(Rig.Port),
            SslOptions = { CertificateChainPolicy = trust },
        };
        return new(handler)
        {
            BaseAddress = new($"{(isSecure ? "https" : "http")}://shop.localhost"),
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
    }
}
