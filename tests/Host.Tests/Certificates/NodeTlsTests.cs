using System.Buffers.Text;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Certificates;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Hocon;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Services.Compromise;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Certificates;

/// <summary>The apps' ports of nodes that share a service table.</summary>
public sealed class NodeTlsTests : IAsyncLifetime
{
    const string Shop = "xn--bcher-kva.test";

    readonly string _folder = Directory.CreateTempSubdirectory("quil-tls-").FullName;
    readonly MemoryTable _table = new();
    readonly AppDirectory _apps = new();
    readonly Stack<IAsyncDisposable> _started = [];
    readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync()
    {
        LocalAuthority.Prepare(_folder);
        var manifest = new AppManifest { Name = "shop", Http = new(true, [Shop], []) };
        _apps.Set(new() { Serial = 1, Version = 1, Manifest = manifest, User = AccessKeyOwner.Root("") });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var part in _started)
            await part.DisposeAsync();
        await Task.WhenAll(_systems.Select(static system => system.Terminate()));
        Directory.Delete(_folder, recursive: true);
    }

    [PebbleFact]
    [Trait("speed", "slow")]
    public async Task One_node_orders_another_answers_the_challenge_and_both_serve_and_renew_the_certificate()
    {
        using var pebble = new Pebble(_folder);
        var root = await pebble.StartAsync();
        var first = await StartAsync(Acme(pebble.Directory));
        var renewer = first.Tls.Acme!;
        renewer.Start(NewSystem());
        Assert.Matches("connection refused.*from DNS", (await renewer.RenewAsync(Shop, default))!.Error);
        Assert.Contains(Shop, Assert.Single(renewer.IssuesAt(_table.GetUtcNow())).Message);

        var second = await StartAsync(
            [.. Acme(pebble.Directory), $"apps.listen=\"{pebble.ChallengeAddress}\"", "apps.redirect-to-https=on"]);
        var view = await renewer.RenewAsync(Shop, default);
        Assert.Equal((null, "valid"), (view!.Error, view.State));
        await second.Tls.Acme!.Shared.WaitAsync(
            () => second.Tls.Acme.List() is [{ State: "valid" }], Hang.Limit, default);
        var serial = await SerialAsync(first.Ports, Shop, root);
        Assert.Equal(serial, await SerialAsync(second.Ports, Shop, root));
        Assert.Empty(renewer.IssuesAt(_table.GetUtcNow()));
        Assert.Contains("expires on", Assert.Single(renewer.IssuesAt(_table.GetUtcNow().AddDays(80))).Message);
        Assert.Null(await renewer.RenewAsync("other.test", default));

        _table.Skip(TimeSpan.FromDays(61));
        await Eventually.ReadAsync(() => SerialAsync(second.Ports, Shop, root), renewed => renewed != serial);
    }

    [PebbleFact]
    [Trait("speed", "slow")]
    public async Task An_order_outlasts_lost_responses_and_another_node_resumes_it()
    {
        using var pebble = new Pebble(_folder, rejectedNonces: 0);
        using var ca = new FaultyAuthority(pebble, _folder);
        var (sets, _) = await StartAsync(pebble, ca);
        var other = (await StartAsync([.. sets, $"apps.listen=\"{pebble.ChallengeAddress}\""])).Tls.Acme!;
        await using (var first = new NodeTls(Load(sets), _table.Client, _apps, _table))
        {
            ca.FailOnce("dir", 503, retryAfter: 1);
            ca.FailOnce("chalZ", 502);
            ca.FailOnce("finalize-order", 502);
            ca.FailOnce("certZ", 503, retryAfter: 600);
            first.Acme!.Start(NewSystem());
            Assert.True(await other.Shared.WaitAsync(() => other.List()[0].Error is not null, Hang.Limit, default));
            Assert.Equal((1, 1), (ca.Issued, ca.Succeeded("certZ")));
        }

        var renewing = other.RenewAsync(Shop, default);
        other.Start(NewSystem());
        Assert.Equal(("valid", 1), ((await renewing)!.State, ca.Issued));

        foreach (var step in (string[])["dir", "nonce-plz"])
        {
            var before = _table.GetUtcNow().ToUnixTimeMilliseconds();
            ca.FailOnce(step, 503, retryAfter: 7_200);
            Assert.True((await other.RenewAsync(Shop, default))!.NextOrder?.UnixMilliseconds >= before + 7_200_000);
        }
    }

    [PebbleFact]
    [Trait("speed", "slow")]
    public async Task After_a_theft_the_stolen_account_orders_nothing_and_the_stolen_certificate_is_revoked()
    {
        using var pebble = new Pebble(_folder, rejectedNonces: 0);
        using var ca = new FaultyAuthority(pebble, _folder);
        var (sets, root) = await StartAsync(pebble, ca);
        var (tls, ports) = await StartAsync([.. sets, $"apps.listen=\"{pebble.ChallengeAddress}\""]);
        using var account = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await _table.AskAsync(CertificateCalls.Begin(new("other.test", "a"), new(account.ExportPkcs8PrivateKey())));
        tls.Acme!.Start(NewSystem());
        await tls.Acme.RenewAsync(Shop, default);
        var stolen = await SerialAsync(ports, Shop, root);
        using var session = new AcmeSession(Load(sets).Acme!, account, _table);
        await session.OpenAsync(default);

        ca.FailOnce("revoke-cert", 503, retryAfter: 600);
        ca.FailOnce("my-account", 502);
        await ReportTheftAsync();
        await Eventually.ReadAsync(() => SerialAsync(ports, Shop, root), renewed => renewed != stolen);
        var shared = tls.Acme.Shared;
        Assert.True(await shared.WaitAsync(() => shared.Revocations?.Problem is not null, Hang.Limit, default));
        Assert.Contains($"{Shop} is not revoked", Assert.Single(tls.Acme.IssuesAt(_table.GetUtcNow())).Message);
        _table.Skip(TimeSpan.FromMinutes(10));
        Assert.True(await shared.WaitAsync(() => shared.Revocations is null, Hang.Limit, default));
        var refused = await Assert.ThrowsAsync<AcmeException>(() => session.PostAsync(
            AcmeSession.UrlOf(session.Directory!["newOrder"], "newOrder"),
            new() { ["identifiers"] = JsonNode.Parse($$"""[{"type":"dns","value":"{{Shop}}"}]""") }, default));
        Assert.Contains("deactivated", refused.Message);
        Assert.Contains("Revoked", await ca.StatusOfAsync(stolen));
        Assert.Contains("Valid", await ca.StatusOfAsync(await SerialAsync(ports, Shop, root)));
    }

    [PebbleFact]
    [Trait("speed", "slow")]
    public async Task A_certificate_is_replaced_once_on_the_advice_of_its_authority_and_once_for_another_authority()
    {
        using var pebble = new Pebble(_folder, rejectedNonces: 0);
        using var ca = new FaultyAuthority(pebble, _folder) { HasAdvice = true };
        var (sets, root) = await StartAsync(pebble, ca);
        var (tls, ports) = await StartAsync([.. sets, $"apps.listen=\"{pebble.ChallengeAddress}\""]);
        tls.Acme!.Start(NewSystem());
        Assert.True(await tls.Acme.Shared.WaitAsync(() => ca.Advised.Count == 2, Hang.Limit, default));
        var serial = await SerialAsync(ports, Shop, root);
        Assert.Equal(ca.Advised.First(), ca.Replaced);
        Assert.Equal(serial, Convert.ToHexString(Base64Url.DecodeFromChars(ca.Advised.Last().Split('.')[1])));

        (await StartAsync(Acme(pebble.Directory))).Tls.Acme!.Start(NewSystem());
        await Eventually.ReadAsync(() => SerialAsync(ports, Shop, root), renewed => renewed != serial);
        Assert.Contains(pebble.Directory, Assert.Single(tls.Acme.IssuesAt(_table.GetUtcNow())).Message);
        Assert.Equal(2, ca.Issued);
    }

    [Fact]
    public void A_holder_accepts_the_settings_of_its_members() => Assert.Null(Load(
    [
        .. Acme("https://127.0.0.1/dir"), "holder.standalone=on", "apps.listen=off", "apps.tls-listen=off",
        "apps.redirect-to-https=on",
    ]).Acme);

    [Fact]
    public async Task Without_a_directory_nothing_is_ordered_and_the_local_authority_certifies_only_apps()
    {
        var (tls, ports) = await StartAsync("apps.listen=off");
        Assert.Null(tls.Acme);
        Assert.Equal((ports.Secure!.Number, true), tls.Advertised(ports));
        var root = await File.ReadAllTextAsync(LocalAuthority.BundleFile(_folder));
        await SerialAsync(ports, Shop, root);
        await SerialAsync(ports, "shop.localhost", root);
        await Assert.ThrowsAsync<AuthenticationException>(() => SerialAsync(ports, "other.test", root));
    }

    [Fact]
    public async Task A_redirect_keeps_the_path_and_the_app_learns_the_scheme()
    {
        var (_, ports) = await StartAsync("apps.redirect-to-https=on");
        var trust = TrustedRoots.PolicyOf(await File.ReadAllTextAsync(LocalAuthority.BundleFile(_folder)));
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } });
        using var response = await http.PostAsync($"http://127.0.0.1:{ports.Plain!.Number}/a%20b?c=%26", null);
        Assert.Equal("POST https /a%20b?c=%26", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("acme.directory=\"http://127.0.0.1/dir\"", "directory")]
    [InlineData("acme.accept-terms=off", "accept-terms")]
    [InlineData("acme.email=nobody", "email")]
    [InlineData("acme.names=[\"*.shop.test\"]", "names")]
    [InlineData("acme.ca-file=missing.pem", "ca-file")]
    [InlineData("apps.listen=off", "directory")]
    [InlineData("apps.tls-listen=off", "directory")]
    public void Settings_with_which_no_order_could_succeed_are_refused(string set, string key) => Assert.Equal(
        $"quil.acme.{key}",
        Assert.Throws<SettingsException>(() => Load([.. Acme("https://127.0.0.1/dir"), set])).Problems.Single().Path);

    static async Task<string> SerialAsync(AppsPorts ports, string host, string root)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, ports.Secure!.Number);
        await using var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = TrustedRoots.PolicyOf(root),
            AllowTlsResume = false,
        });
        return stream.RemoteCertificate!.GetSerialNumberString();
    }

    [Fact]
    public async Task A_wildcard_that_no_certificate_covers_is_reported_unless_only_the_local_CA_is_used()
    {
        var manifest = new AppManifest { Name = "blog", Http = new(true, ["*.blog.test"], []) };
        _apps.Set(new() { Serial = 2, Version = 1, Manifest = manifest, User = AccessKeyOwner.Root("") });
        var (local, automatic) = (await StartAsync(), await StartAsync(Acme("https://127.0.0.1:1/dir")));

        Assert.Equal([false, true], new[] { local, automatic }.Select(
            node => node.Tls.IssuesAt(_table.GetUtcNow(), []).Any(issue => issue.Message.Contains("*.blog.test"))));
    }

    static Task EchoAsync(HttpContext http) => http.Response.WriteAsync($"{http.Request.Method} "
        + $"{http.Request.Headers["X-Forwarded-Proto"]} {http.Request.Path}{http.Request.QueryString}");

    /// <returns>The settings that lead to the CA, and its root.</returns>
    async Task<(string[] Sets, string Root)> StartAsync(Pebble pebble, FaultyAuthority ca)
    {
        var settings = Load([]);
        var ports = await AppsPorts.OpenAsync(
            settings.Apps, ServerCertificates.Of(settings), ca.HandleAsync, NullLoggerFactory.Instance, Assert.Fail);
        _started.Push(ports);
        return (Acme($"https://127.0.0.1:{ports.Secure!.Number}/dir"), await pebble.StartAsync());
    }

    async Task ReportTheftAsync()
    {
        var (keys, bytes) = (_table.Account.Keys, new SeededBytes(1));
        var node = NodeKeys.ReadOrCreate("n1", Path.Combine(_folder, "node.key"));
        var (first, owner) = (new AccountKey(keys.Current.Newest.Span), new OwnerKey(bytes.Next(32)));
        var key = bytes.Next(32);
        var certificate = KeyCertificate.Issue(
            owner, first.PublicKey, [first.Appoint(owner.PublicKey)], 1, new AccountKey(key).PublicKey);
        var order = SignedRotation.Create(
            certificate, owner.SealingKey, true, key, [node.PublicKey], owner.Sign, bytes.Next);
        var rotation = keys.Current.RotationOf(order, node.PublicKey, node.Seed.Span, bytes.Next)!;
        keys.Publish(keys.Current.Follow(KeyHistory.Empty.With(rotation), node.PublicKey, node.Seed.Span)!, keys.View);
        foreach (var _ in Enum.GetValues<SecretKind>())
            (await _table.AskAsync(CompromiseCalls.Replace(1))).Open();
    }

    ActorSystem NewSystem()
    {
        _systems.Add(NodeSystem.Create("node", new EventStoresSetup(null, null)));
        return _systems[^1];
    }

    string[] Acme(string directory) =>
    [
        $"acme.directory=\"{directory}\"", "acme.accept-terms=on", "acme.email=\"ops@shop.test\"",
        $"acme.ca-file=\"{LocalAuthority.BundleFile(_folder)}\"",
    ];

    NodeSettings Load(string[] sets) => SettingsLoader.Read(SettingsLoader.LoadTree([],
    [
        $"quil.node.cluster-key-file=\"{_folder}/cluster.key\"", $"quil.apps.listen=\"{TestPorts.Address()}\"",
        $"quil.apps.tls-listen=\"{TestPorts.Address()}\"", .. sets.Select(static set => $"quil.{set}"),
    ], static _ => null));

    async Task<(NodeTls Tls, AppsPorts Ports)> StartAsync(params string[] sets)
    {
        var (settings, logs) = (Load(sets), NullLoggerFactory.Instance);
        var tls = new NodeTls(settings, _table.Client, _apps, _table);
        _started.Push(tls);
        var ports = await AppsPorts.OpenAsync(
            settings.Apps, tls.Certificates, tls.BeforeApps(EchoAsync), logs, Assert.Fail);
        _started.Push(ports);
        return (tls, ports);
    }
}
