using System.Net;
using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>The main method of the runner process. It prints the path of its socket when it is ready.</summary>
static class RunnerServer
{
    static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(10);

    public static int Run(string cacheFolder)
    {
        // Guests may be running when the process exits, so neither the engines nor the listener are disposed.
        var programs = new ProgramHost(new(cacheFolder, warning => Console.Error.WriteLine(warning)));
        var path = RunnerSocket.NewPath();
        try
        {
            var listener = RunnerSocket.Listen(path);
            new Thread(() => Accept(listener, programs)) { IsBackground = true }.Start();
            using var trimming = new Timer(_ => programs.Trim(), null, TrimInterval, TrimInterval);
            Console.WriteLine(path);
            ChildProcess.WaitForParent();
            return 0;
        }
        finally
        {
            RunnerSocket.Delete(path);
        }
    }

    /// <summary>Runs until its sandbox is killed.</summary>
    public static int RunIsolated()
    {
        var programs = new ProgramHost(new(ProcessSpec.DataPath, warning => Console.Error.WriteLine(warning)));
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        listener.Bind(new IPEndPoint(IPAddress.Loopback, RunnerSocket.SandboxPort));
        listener.Listen();
        using var trimming = new Timer(_ => programs.Trim(), null, TrimInterval, TrimInterval);
        Console.WriteLine(RunnerSocket.ReadyLine);
        LowerSessionPriority();
        Accept(listener, programs);
        return 0;
    }

    /// <summary>Linux may share the processors between sessions first, and each sandbox is a session. The low priority
    /// of guests and compilers would then not count against the node.</summary>
    static void LowerSessionPriority()
    {
        const string Setting = "/proc/self/autogroup", Niceness = "10";
        for (var attemptsLeft = 20; File.Exists(Setting); attemptsLeft--)
        {
            try
            {
                File.WriteAllText(Setting, Niceness);
                return;
            }
            catch (IOException) when (attemptsLeft > 0)
            {
                // The kernel takes ten such changes a second from all users together.
                Thread.Sleep(100);
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                Console.Error.WriteLine($"tasks may get as much processor time as the holder: {fault.Message}");
                return;
            }
        }
    }

    static void Accept(Socket listener, ProgramHost programs)
    {
        using var processors = new ProcessorGate(programs.Interrupt);
        while (true)
        {
            var session = new RunnerSession(new(listener.Accept()), programs, processors);
            new Thread(session.Serve, WasmEngine.ThreadStackBytes) { IsBackground = true, Name = "guest" }.Start();
        }
    }
}
