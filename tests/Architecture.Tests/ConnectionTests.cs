using System.Net.Sockets;
using System.Net.WebSockets;
using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>Only the <c>Connector</c> connects to a host by its name, so that no client waits for a silent address.
/// </summary>
public sealed class ConnectionTests
{
    static readonly string[] MayConnect =
    [
        "Connector",
        // Unix sockets, and the ports of this machine's sandboxes.
        "NodeService", "RunnerSocket", "SandboxedProcess", "UnixSocketHandler",
        // It asks the machine's resolvers by their addresses, each for a limited time.
        "NameServers",
        // It connects only to the router's address, and must choose its own.
        "NatSockets",
    ];

    [Fact]
    public void Every_client_uses_the_connector()
    {
        var found = Repository.Projects.SelectMany(project => OwnConnections(Repository.AssemblyOf(project))).ToList();
        var text = string.Join('\n', found.Where(one => !MayConnect.Contains(one.Type)));
        Assert.True(text.Length == 0, $"connect with Connector.ConnectAsync, or set a ConnectCallback:\n{text}");
        Assert.Empty(MayConnect.Except(found.Select(one => one.Type)));
    }

    [Fact]
    public void Each_way_of_connecting_is_found() => Assert.Equal(
        7, OwnConnections("QuilActors.Architecture.Tests").Count(one => one.Type == nameof(ConnectionTests)));

    internal static object[] Samples(Socket socket, TcpClient client, ClientWebSocket web, Uri url) =>
    [
        new HttpClient(), new HttpClientHandler(), new SocketsHttpHandler(), new TcpClient(url.Host, 1),
        socket.ConnectAsync(url.Host, 1), client.ConnectAsync(url.Host, 1), web.ConnectAsync(url, default),
    ];

    static List<(string Type, string Call)> OwnConnections(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, assembly + ".dll"));
        return
        [
            .. from type in module.GetTypes()
               from method in type.Methods
               where method.HasBody
               let calls = method.Body.Instructions.Select(one => one.Operand).OfType<MethodReference>().ToList()
               from call in calls
               where Connects(call, calls.Exists(one => one.Name == "set_ConnectCallback"))
               select (type.FullName.Split('/')[0].Split('.')[^1], call.FullName),
        ];
    }

    static bool Connects(MethodReference call, bool setsCallback) => (call.DeclaringType.Name, call.Name) switch
    {
        (nameof(HttpClient), ".ctor") => !call.HasParameters,
        (nameof(HttpClientHandler), ".ctor") => true,
        (nameof(SocketsHttpHandler), ".ctor") => !setsCallback,
        (nameof(TcpClient), ".ctor") => call.Parameters.Count == 2,
        // That includes the clients of libraries, unless they are given a connection or a handler.
        (_, "Connect" or "ConnectAsync")
            => !call.DeclaringType.FullName.StartsWith("QuilActors.", StringComparison.Ordinal)
            && !call.Parameters.Any(
                one => one.ParameterType.Name is nameof(Socket) or nameof(Stream) or nameof(HttpMessageInvoker)),
        _ => false,
    };
}
