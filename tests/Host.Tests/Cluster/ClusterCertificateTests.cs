using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using QuilActors.Host.Cluster;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Tests.Cluster;

public sealed class ClusterCertificateTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Machines_of_one_authority_talk_and_each_refuses_a_stranger()
    {
        using var first = Make("ours", "m1");
        using var second = Make("ours", "m2");
        using var stranger = Make("another", "m1");
        Assert.Null(await TalkAsync(first.ForServer(), second.ForClient()));
        Assert.IsType<AuthenticationException>(await TalkAsync(first.ForServer(), stranger.ForClient()));
        Assert.NotNull(await TalkAsync(stranger.ForServer(), second.ForClient()));
        var nobody = second.ForClient();
        nobody.ClientCertificateContext = null;
        Assert.IsType<AuthenticationException>(await TalkAsync(first.ForServer(), nobody));
    }

    [Fact]
    public async Task Writes_of_any_size_arrive_whole_and_in_order_without_a_flush()
    {
        using var machine = Make("ours", "m1");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint);
        await using var writer = new BulkTlsStream(socket);
        await using var reader = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true));
        await Task.WhenAll(
            writer.AuthenticateAsClientAsync(machine.ForClient()),
            reader.AuthenticateAsServerAsync(machine.ForServer()));
        foreach (var size in (int[])[1, 16 << 10, (16 << 10) + 1, 256 << 10, 5, (1 << 20) + 3, 100])
        {
            var (sent, heard) = (new byte[size], new byte[size]);
            new Random(size).NextBytes(sent);
            await Task.WhenAll(writer.WriteAsync(sent).AsTask(), reader.ReadExactlyAsync(heard).AsTask());
            Assert.Equal(sent, heard);
        }
    }

    [Fact]
    public void A_file_that_others_can_read_or_that_lacks_something_is_refused_by_name()
    {
        using var made = Make("ours", "m1");
        var file = Path.Combine(_folder, "m1.key");
        var parts = File.ReadAllText(file).Split("-----BEGIN");
        foreach (var missing in (int[])[1, 2, 3])
        {
            SecretFile.Write(file, System.Text.Encoding.ASCII.GetBytes(
                string.Join("-----BEGIN", parts.Where((_, i) => i != missing))));
            Assert.Contains(file, Assert.Throws<SetupException>(() => ClusterCertificate.Read(file)).Message,
                StringComparison.Ordinal);
        }
        File.SetUnixFileMode(file, (UnixFileMode)0b110_100_100);
        Assert.Contains("chmod", Assert.Throws<SetupException>(() => ClusterCertificate.Read(file)).Hint,
            StringComparison.Ordinal);
    }

    ClusterCertificate Make(string authority, string name)
    {
        var file = Path.Combine(_folder, $"{name}.key");
        File.Delete(file);
        ClusterAuthority.Certify(Path.Combine(_folder, authority), file, name);
        return ClusterCertificate.Read(file);
    }

    /// <summary>What the server said of it; null when a byte came through.</summary>
    static async Task<Exception?> TalkAsync(
        SslServerAuthenticationOptions server, SslClientAuthenticationOptions client)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var dialling = new TcpClient();
        await dialling.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var accepted = await listener.AcceptTcpClientAsync();
        await using var inbound = new SslStream(accepted.GetStream());
        await using var outbound = new SslStream(dialling.GetStream());
        var saying = SayAsync(outbound, client);
        try
        {
            await inbound.AuthenticateAsServerAsync(server);
            await inbound.ReadExactlyAsync(new byte[1]);
            return null;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return e;
        }
        finally
        {
            accepted.Close();
            await saying;
        }
    }

    static async Task SayAsync(SslStream outbound, SslClientAuthenticationOptions client)
    {
        try
        {
            await outbound.AuthenticateAsClientAsync(client);
            await outbound.WriteAsync(new byte[1]);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            outbound.Close();
        }
    }
}
