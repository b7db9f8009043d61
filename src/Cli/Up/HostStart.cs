using System.Diagnostics;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Up;

/// <summary>Follows the start of a host's process.</summary>
static class HostStart
{
    static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), Poll = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until a host that is starting has read its assignment, and can run apps.</summary>
    /// <exception cref="CliException">It has not.</exception>
    public static async Task<HostProcessView> WaitAsync(NodeLayout host, CancellationToken cancel)
    {
        using var admin = AdminClient.ForSocket(host.AdminSocket, ConnectMax);
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(Poll, cancel))
        {
            try
            {
                var view = await admin.CallAsync(HostRoutes.GetOwn, cancel);
                if (view.FindFault() is not { } fault)
                    return view;
                if (view.IsRemoved || view.MachineProblem is not null || clock.Elapsed > ConnectMax)
                    throw Failure(view, fault);
            }
            catch (CliException e) when (e.Code == "NoNode" && clock.Elapsed < ConnectMax)
            {
                // Its socket is not open yet.
            }
        }
    }

    static CliException Failure(HostProcessView view, string fault)
    {
        if (view.IsRemoved)
        {
            return new(ExitCode.Denied, Refusal.Denied, $"{view.Name} was removed from the network",
                "get a new token with `quil host invite`, and join with that");
        }
        var (cause, remedy) = ErrorText.Split(view.MachineProblem ?? fault);
        var members = view.Members.Where(static one => one is { IsConnected: false, Problem: not null });
        return view.MachineProblem is not null
            ? new(ExitCode.Conflict, "Preflight", $"{view.Name} has joined, but cannot run apps: {cause}", remedy)
            : new(ExitCode.Unavailable, "NotConnected", $"{view.Name} has joined, but is not connected: {cause}"
                + string.Concat(members.Select(static one => $"\n  {one.Name}: {one.Problem}")), remedy);
    }
}
