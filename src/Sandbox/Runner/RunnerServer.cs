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
