using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using static QuilActors.Sandbox.Tests.TestSandbox;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class OutboundRelayTests
{
    // Sends its host's name, closes that direction, and prints the answer.
    const string Client = """
        import socket, sys
        for host, port in (target.rsplit(":", 1) for target in sys.argv[1:]):
            try:
                with socket.create_connection((host, port)) as link:
                    link.sendall(host.encode()); link.shutdown(socket.SHUT_WR); print(link.makefile().read())
            except OSError:
                print("failed", host)
        """;

    [SandboxFact]
    public Task Only_what_both_lists_allow_is_relayed_and_each_connection_is_wrapped() => RelayAsync(redirects: true);

    [SandboxFact]
    public Task The_lists_also_work_without_nftables() => RelayAsync(redirects: false);

    [SandboxFact]
    public async Task A_private_name_leads_into_its_tunnel_and_never_outside()
    {
        foreach (var redirects in (bool[])[true, false])
        {
            var network = new EchoNetwork();
            await using var box = new TestSandbox { Outbound = new(new([]), network) { Redirects = redirects } };
            var names = new PrivateNames("reports", 1, name => name is ['d', 'b', ..] ? [5432] : null, HasAny: true)
            {
                ServeAsync = async (socket, use, cancel) =>
                {
                    if (use.Name == "db.gone.internal")
                        throw new Refusal(Refusal.Denied, "no link");
                    await socket.CopyToAsync(Stream.Null, cancel);
                    await socket.WriteAsync(Encoding.ASCII.GetBytes($"{use}"), cancel);
                },
            };
            var spec = Shell("python3 client.py db.shop.internal:5432 api.internal:80 db.gone.internal:5432");

            var lines = await box.RunAsync(spec with { PrivateNames = names }, TestArchive.Tar($"client.py={Client}"));

            Assert.Equal(["/reports/1/db.shop.internal/5432", "failed api.internal", "failed db.gone.internal"],
                lines.Where(line => !line.StartsWith("OutboundDenied: ", StringComparison.Ordinal)));
            Assert.Contains(lines, line => line.Contains("`quil app link add reports OTHER`"));
            Assert.Empty(network.Targets);
        }
    }

    static async Task RelayAsync(bool redirects)
    {
        string[] both = ["https://*.example", "tcp://127.0.0.9:443", "tcp://localhost:5432", "tcp://127.0.0.1:5432",
            "tcp://private.test:1", "tcp://127.0.0.1:8601"];
        var (network, wrapped) = (new EchoNetwork(), 0);
        var rules = new OutboundRules([.. both.Select(entry => OutboundOrigin.Parse(entry)!)])
        {
            IsAdminPort = (_, port) => port == 8601,
        };
        await using var box = new TestSandbox { Outbound = new(rules, network) { Redirects = redirects } };
        var spec = Shell("python3 client.py api.example:443 localhost:5432 api.example:80 other.test:443 "
            + "wanted.test:443 private.test:1 127.0.0.1:8601");

        var lines = await box.RunAsync(
            spec with { Outbound = [.. both, "https://wanted.test"], WrapOutbound = Count },
            TestArchive.Tar($"client.py={Client}"));

        var byRefusal = lines.ToLookup(line => line.StartsWith("OutboundDenied: ", StringComparison.Ordinal));
        Assert.Equal(["API.EXAMPLE", "LOCALHOST", "failed api.example", "failed other.test", "failed wanted.test",
            "failed private.test", "failed 127.0.0.1"], byRefusal[false]);
        Assert.Matches("other.test are not allowed; app.conf.*operator must add \"https://wanted.test\""
            + ".*private.test has no public address.*admin port", string.Concat(byRefusal[true]));
        Assert.Equal(["127.0.0.9:443", "127.0.0.1:5432"], network.Targets);
        Assert.Equal(2, wrapped);
        Assert.Equal(redirects, byRefusal[true].Any(line => line.Contains("[\"tcp://api.example:80\"]")));

        Stream Count(Stream stream)
        {
            Interlocked.Increment(ref wrapped);
            return stream;
        }
    }

    [SandboxFact]
    public async Task A_sandbox_that_runs_loses_the_entries_that_leave_the_list()
    {
        var network = new EchoNetwork { Address = "172.32.0.1" };
        OutboundRules first = new([OutboundOrigin.Public]), later = new([]);
        await using var box = new TestSandbox
        {
            Outbound = new(later, network) { Latest = () => network.Targets.IsEmpty ? first : later },
        };

        var lines = await box.RunAsync(Shell("python3 client.py one.example:7 one.example:7") with { Outbound = ["*"] },
            TestArchive.Tar($"client.py={Client}"));

        Assert.Equal(["172.32.0.1:7"], network.Targets);
        Assert.Contains(lines, line => line.StartsWith("OutboundDenied: ", StringComparison.Ordinal));
    }

    [SandboxFact]
    public async Task Public_hosts_have_their_real_addresses_and_all_ports_but_members_do_not()
    {
        // The sandbox has no link to the outside, and the network below connects only to loopback.
        var network = new EchoNetwork { Address = "172.32.0.1", Members = new([IPAddress.Parse("172.32.0.3")], [80]) };
        var rules = new OutboundRules([OutboundOrigin.Public, OutboundOrigin.Parse("tcp://192.0.2.5:5432")!]);
        await using var box = new TestSandbox { Outbound = new(rules, network) };
        var spec = Shell("getent hosts mail.example | cut -d' ' -f1; python3 client.py mail.example:587 "
            + "172.32.0.2:7 172.32.0.3:80 192.0.2.5:5432 172.32.0.3:22 192.0.2.5:22 missing.example:80; node -e "
            + "'dns.resolveTxt(\"mail.example\", (error, all) => console.log(error ?? all[0].join(\"\").length))'");

        var lines = await box.RunAsync(spec with { Outbound = ["*"] }, TestArchive.Tar($"client.py={Client}"));

        var byRefusal = lines.ToLookup(line => line.StartsWith("OutboundDenied: ", StringComparison.Ordinal));
        Assert.Equal(["172.32.0.1", "MAIL.EXAMPLE", "172.32.0.2", "172.32.0.3", "192.0.2.5", "failed 172.32.0.3",
            "failed 192.0.2.5", "failed missing.example", "756"], byRefusal[false]);
        Assert.Matches(":22 is a member's port.*192.0.2.5 has no public address", string.Concat(byRefusal[true]));
        Assert.Equal(["172.32.0.1:587", "172.32.0.2:7", "172.32.0.3:80", "192.0.2.5:5432"], network.Targets);
    }

    [SandboxFact]
    public async Task Neither_a_lookup_nor_a_connection_leaves_while_the_gate_fails()
    {
        var network = new EchoNetwork();
        string[] allowed = ["https://api.example", "tcp://127.0.0.9:443"];
        var rules = new OutboundRules([.. allowed.Select(entry => OutboundOrigin.Parse(entry)!)]);
        await using var box = new TestSandbox { Outbound = new(rules, network) };
        var spec = Shell("python3 client.py api.example:443 127.0.0.9:443") with
        {
            Outbound = allowed,
            Gate = () => Task.FromException(new IOException()),
        };

        var lines = await box.RunAsync(spec, TestArchive.Tar($"client.py={Client}"));

        Assert.Contains($"OutboundFailed: cannot look up api.example: {OutboundGate.Failure}", lines);
        Assert.Contains($"OutboundFailed: cannot connect to 127.0.0.9:443: {OutboundGate.Failure}", lines);
        Assert.Empty(network.Targets);
    }

    [SandboxFact]
    public async Task The_node_answers_for_any_name_server_and_reports_other_datagrams()
    {
        // The sandbox has no link to the outside.
        const string script = """
            import socket
            link = socket.socket(type=socket.SOCK_DGRAM); link.connect(("192.0.2.5", 53)); link.send(b"hits:1|c")
            link.send(b"id\1\0\0\1" + bytes(6) + b"\3api\7example\0\0\1\0\1")
            print(socket.inet_ntoa(link.recv(512)[-4:]))
            """;
        var network = new EchoNetwork { Address = "172.32.0.1" };
        await using var box = new TestSandbox { Outbound = new(new([OutboundOrigin.Public]), network) };

        var lines = await box.RunAsync(
            Shell("python3 ask.py") with { Outbound = ["*"] }, TestArchive.Tar($"ask.py={script}"));

        Assert.Matches("^OutboundDenied: UDP.*\n172.32.0.1$", string.Join('\n', lines));
    }

    [SandboxFact]
    public async Task An_image_that_listens_on_loopback_sees_its_visitors_at_the_gateway()
    {
        await using var box = new TestSandbox();
        var spec = Shell("python3 -uc 'import socket; server = socket.create_server((\"127.0.0.1\", 8080)); "
            + "print(\"up\"); print(server.accept()[1][0])'");
        var app = await box.StartAsync(spec with { HasRemoteClients = true });
        await app.ExpectAsync("up");

        await using var visitor = await app.Process.ConnectAsync(8080, default);

        await app.ExpectAsync("172.30.0.1");
    }

    [ContainerFact]
    public async Task Services_share_a_port_and_reach_each_other_by_name_and_the_outside()
    {
        string[] allowed = ["tcp://api.example:80", "tcp://127.0.0.9:80"];
        var rules = new OutboundRules([.. allowed.Select(entry => OutboundOrigin.Parse(entry)!)]);
        await using var box = new TestSandbox { Outbound = new(rules, new EchoNetwork()) };
        Assert.Null(await box.Sandbox.FindNetworkProblemAsync(default));
        var (old, web) = (await ServeAsync(2, "old"), await ServeAsync(3, "web"));
        var ask = Shell("wget -qO- db/name; echo out | nc api.example 80") with { Inside = web.Process };
        Assert.Equal(["old", "OUT"], await box.RunAsync(ask));

        await old.Process.DisposeAsync();
        await ServeAsync(2, "new");

        Assert.Equal(["new", "OUT"], await box.RunAsync(ask));
        Assert.Equal(["new"], await box.RunAsync(InStack(Shell("curl -sS db/name"), 4)));
        Assert.Equal(["the name redis was not found, because the stack has no such service"],
            (await box.RunAsync(InStack(Shell("curl -s redis; :"), 5))).Distinct());
        await using var fromNode = await web.Process.ConnectAsync(80, default);
        Assert.StartsWith("172.30.0.1:", $"{((NetworkStream)fromNode!).Socket.LocalEndPoint}");

        ProcessSpec InStack(ProcessSpec spec, int number) => spec with
        {
            Host = new("shop", number),
            FindService = name => name == "db" ? StackHost.AddressOf(2) : null,
            Outbound = [allowed[0]],
        };

        async Task<TestProcess> ServeAsync(int number, string name)
        {
            var spec = ContainerTests.Spec($"echo {name} > /srv/name; httpd -h /srv; echo up; sleep 600");
            var service = await box.StartAsync(InStack(spec, number), await TestImage.BusyBox);
            await service.ExpectAsync("up");
            return service;
        }
    }

    /// <summary>Whatever the address, it connects to a local server that answers in upper case.</summary>
    sealed class EchoNetwork : IOutboundNetwork
    {
        public ConcurrentQueue<string> Targets { get; } = [];

        public string Address { get; init; } = "127.0.0.9";

        public MemberPorts Members { get; init; } = MemberPorts.None;

        public Task<MemberPorts> FindMembersAsync(CancellationToken cancel) => Task.FromResult(Members);

        public Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel) => host == "missing.example"
            ? throw new SocketException((int)SocketError.HostNotFound)
            : Task.FromResult<IPAddress[]>([IPAddress.Parse(Address)]);

        /// <summary>A TXT record of 12 strings of 63 bytes, which is too long for UDP.</summary>
        public Task<byte[]?> QueryAsync(DnsQuery query, CancellationToken cancel)
        {
            byte[] response =
                [.. query.Answer(), 0xC0, 12, 0, 16, 0, 1, 0, 0, 0, 5, 3, 0, .. Enumerable.Repeat((byte)63, 768)];
            response[7] = 1;
            return Task.FromResult<byte[]?>(response);
        }

        public async Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancel)
        {
            Targets.Enqueue($"{addresses.Single()}:{port}");
            using var server = new TcpListener(IPAddress.Loopback, 0);
            server.Start();
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(server.LocalEndpoint, cancel);
            _ = AnswerAsync(await server.AcceptSocketAsync(cancel));
            return new NetworkStream(client, ownsSocket: true);
        }

        static async Task AnswerAsync(Socket socket)
        {
            using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true));
            await socket.SendAsync(Encoding.UTF8.GetBytes((await reader.ReadToEndAsync()).ToUpperInvariant()));
        }
    }
}
