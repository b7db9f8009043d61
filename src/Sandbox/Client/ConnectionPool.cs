using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>The connections to one runner, each of which costs it a thread. Thread-safe.</summary>
sealed class ConnectionPool(IRunnerHandle runner)
{
    readonly Lock _gate = new();
    readonly HashSet<RunnerConnection> _open = [];

    // Oldest first.
    readonly List<RunnerConnection> _idle = [];
    bool _isClosed;

    public async Task<RunnerConnection> ConnectAsync()
    {
        var connection = new RunnerConnection(await runner.ConnectAsync());
        lock (_gate)
            _open.Add(connection);
        return connection;
    }

    public RunnerConnection? TakeIdle()
    {
        lock (_gate)
        {
            if (_idle is not [.., var connection])
                return null;
            _idle.RemoveAt(_idle.Count - 1);
            return connection;
        }
    }

    public void Release(RunnerConnection? connection, bool isReusable)
    {
        if (connection is null)
            return;
        lock (_gate)
        {
            if (isReusable && !_isClosed)
            {
                connection.IdleSince = Stopwatch.GetTimestamp();
                _idle.Add(connection);
                return;
            }
            _open.Remove(connection);
        }
        connection.Dispose();
    }

    /// <summary>The highest <see cref="RunnerConnection.CheckOverdue"/>.</summary>
    public int CheckOverdue()
    {
        lock (_gate)
            return _open.Count == 0 ? 0 : _open.Max(connection => connection.CheckOverdue());
    }

    /// <summary>If a command is being compiled, fails all other requests.</summary>
    /// <returns>Whether one is.</returns>
    public bool TryKeepOnlyCompilations()
    {
        lock (_gate)
        {
            if (!_open.Any(static connection => connection.IsCompiling))
                return false;
            foreach (var other in _open.Where(static connection => !connection.IsCompiling).ToList())
                other.Abort();
            return true;
        }
    }

    public void CloseIdle(TimeSpan idleTime)
    {
        lock (_gate)
        {
            while (_idle is [var oldest, ..] && Stopwatch.GetElapsedTime(oldest.IdleSince) >= idleTime)
            {
                _idle.RemoveAt(0);
                Release(oldest, isReusable: false);
            }
        }
    }

    /// <summary>Connections in use are closed when they are released.</summary>
    public void Close()
    {
        lock (_gate)
            _isClosed = true;
        CloseIdle(TimeSpan.Zero);
    }
}
