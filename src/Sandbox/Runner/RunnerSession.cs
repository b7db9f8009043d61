using QuilActors.Crypto.Threads;

namespace QuilActors.Sandbox;

/// <summary>The runner's end of a connection: a thread that serves either one load, or calls in sequence.</summary>
sealed class RunnerSession(FrameChannel channel, ProgramHost programs, ProcessorGate processors) : INodeChannel
{
    ProcessorGate.Claim? _claim;
    bool _runsTask;

    public void Serve()
    {
        try
        {
            var frame = channel.Receive();
            if (frame.Kind == FrameKind.Load)
            {
                Load(frame.ReadSource()).Send();
                return;
            }
            NativePriority.LowerCurrentThread();
            for (; ; frame = channel.Receive())
                Run(frame.ReadCall()).Send();
        }
        catch (IOException)
        {
            // The node closed the connection.
        }
        finally
        {
            channel.Dispose();
        }
    }

    public HostResponse Ask(GuestMessage request)
    {
        _claim!.Release();
        channel.Write(FrameKind.HostCall, request).Send();
        var frame = channel.Receive();
        var response = frame.Kind == FrameKind.DeadlinePassed ? throw GuestFault.TimedOut : frame.ReadHostResponse();
        AwaitTurn();
        return response;
    }

    public void AwaitTurn()
    {
        // The node sends nothing during a task, so it has closed the connection.
        if (_runsTask && channel.IsReadable)
            throw GuestFault.TimedOut;
        _claim!.AwaitTurn();
    }

    public void SendEarlyOutput(GuestMessage output) => channel.Write(FrameKind.EarlyOutput, output).Send();

    /// <summary>An unexpected exception fails its own request, and not the calls of other apps.</summary>
    static Refusal ToRefusal(Exception fault)
    {
        if (fault is Refusal refusal)
            return refusal;
        Console.Error.WriteLine(fault.ToString().ReplaceLineEndings(" "));
        return new(Refusal.Unavailable, $"the app runner failed: {fault.Message}");
    }

    FrameChannel Load(ProgramSource source)
    {
        try
        {
            return channel.Write(programs.Load(source).Description);
        }
        catch (Exception fault)
        {
            return channel.Write(ToRefusal(fault));
        }
    }

    FrameChannel Run(CallRequest request)
    {
        using var claim = new ProcessorGate.Claim(processors, request);
        _claim = claim;
        try
        {
            if (programs.Find(request.ProgramId) is not { } program)
                return channel.Write(FrameKind.NotLoaded);
            _runsTask = program is CommandProgram;
            var result = program.Run(request, this);
            if (_runsTask)
                programs.NoteGarbage();
            return channel.Write(result);
        }
        catch (Exception fault)
        {
            return channel.Write(new GuestResult(CallOutcome.Unavailable, ToRefusal(fault).Message));
        }
    }
}
