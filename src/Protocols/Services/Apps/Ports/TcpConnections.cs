using System.Collections.Immutable;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Counts and limits the TCP connections that enter at this node. Thread-safe.</summary>
sealed class TcpConnections
{
    /// <summary>Forwards count by themselves, so that anonymous clients cannot lock an administrator out.</summary>
    public const int PerPortMax = 1_024, PerNodeMax = 4_096, ForwardsMax = 256;

    readonly Lock _lock = new();
    ImmutableList<Counter> _ports = [];
    ImmutableList<string> _forwards = [];
    int _open;

    public IEnumerable<TcpPortStatus> Statuses => _ports.Select(static port => port.Status).Concat(
        _forwards.CountBy(static app => app)
            .Select(static app => new TcpPortStatus(app.Key, TcpPortStatus.Forwards) { Open = app.Value }));

    /// <summary>The port is listed until the result is disposed.</summary>
    public Counter Add(TcpPortStatus port)
    {
        var counter = new Counter(this, port);
        lock (_lock)
            _ports = _ports.Add(counter);
        return counter;
    }

    /// <exception cref="Refusal">There are too many.</exception>
    public async Task ForwardAsync(string app, Func<Task> serve)
    {
        lock (_lock)
            _forwards = _forwards.Count < ForwardsMax ? _forwards.Add(app) : throw Full("node", ForwardsMax);
        try
        {
            await serve();
        }
        finally
        {
            lock (_lock)
                _forwards = _forwards.Remove(app);
        }
    }

    static Refusal Full(string what, int limit)
        => new(Refusal.OverLimit, $"the {what} already has its limit of {limit} connections");

    /// <summary>The connections of one published port.</summary>
    public sealed class Counter(TcpConnections node, TcpPortStatus initial) : IDisposable
    {
        public TcpPortStatus Status { get; private set; } = initial;

        public void SetProblem(string? problem)
        {
            lock (node._lock)
                Status = Status with { Problem = problem };
        }

        /// <summary>Serves a connection if there is room. A <see cref="Refusal"/> counts as its failure.</summary>
        public async Task ServeAsync(Func<Task> serve)
        {
            var isOpen = false;
            try
            {
                Open();
                isOpen = true;
                await serve();
            }
            catch (Refusal refusal)
            {
                lock (node._lock)
                    Status = Status with { Failed = Status.Failed + 1, LastFailure = refusal.Message };
            }
            finally
            {
                if (isOpen)
                    Count(-1);
            }
        }

        public void Dispose()
        {
            lock (node._lock)
                node._ports = node._ports.Remove(this);
        }

        void Open()
        {
            lock (node._lock)
            {
                Status = Status with { Total = Status.Total + 1 };
                if (Status.Open >= PerPortMax)
                    throw Full("port", PerPortMax);
                if (node._open >= PerNodeMax)
                    throw Full("node", PerNodeMax);
                Count(1);
            }
        }

        void Count(int change)
        {
            lock (node._lock)
            {
                Status = Status with { Open = Status.Open + change };
                node._open += change;
            }
        }
    }
}
