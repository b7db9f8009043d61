using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.Processes;

/// <summary>A program that listens on a free loopback port, which it gets in its arguments and as PORT.</summary>
sealed class PeerServer : IDisposable
{
    /// <summary>Below the ephemeral ports, where polling could connect to itself.</summary>
    const int FirstPort = 13_500;

    readonly Process _process;

    /// <summary>Returns as soon as the port accepts a connection.</summary>
    public PeerServer(string program, Func<int, string[]> arguments, params (string Name, string Value)[] variables)
    {
        Port = Enumerable.Range(FirstPort, 500).First(port => FreePort.Is(IPAddress.Loopback, port));
        var start = new ProcessStartInfo(program, arguments(Port)) { RedirectStandardOutput = true };
        foreach (var (name, value) in variables.Append(("PORT", $"{Port}")))
            start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.BeginOutputReadLine();
        while (!IsListening())
        {
            if (_process.WaitForExit(TimeSpan.FromMilliseconds(2)))
                throw new InvalidOperationException($"{program} exited with {_process.ExitCode}");
        }
    }

    public int Port { get; }

    public int Id => _process.Id;

    public string Url => $"http://127.0.0.1:{Port}";

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    bool IsListening()
    {
        using var probe = new TcpClient(AddressFamily.InterNetwork);
        try
        {
            probe.Connect(IPAddress.Loopback, Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
