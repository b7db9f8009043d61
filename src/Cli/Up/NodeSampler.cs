using System.Diagnostics;

namespace QuilActors.Cli.Up;

/// <summary>Polls the status of every node of a local network. A slow node does not delay the others; its response is
/// used when it arrives.</summary>
sealed class NodeSampler(IReadOnlyList<ChildNode> nodes) : IDisposable
{
    /// <summary>A node that takes longer to respond is reported as slow.</summary>
    static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(2);

    /// <summary>After this time a request is abandoned and sent again.</summary>
    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    readonly StatusPoller[] _pollers = [.. nodes.Select(n => new StatusPoller(n))];

    /// <summary>Samples each node, in order. Waits only for nodes whose last response was on time.</summary>
    public async Task<IReadOnlyList<NodeSample>> TakeAsync(CancellationToken cancel)
    {
        foreach (var line in _pollers)
            line.Ask();
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var prompt = Task.WhenAll(_pollers.Where(line => !line.IsLate).Select(line => line.Asked));
        await Task.WhenAny(prompt, Task.Delay(SlowAfter, enough.Token));
        await enough.CancelAsync();
        cancel.ThrowIfCancellationRequested();
        var samples = new List<NodeSample>();
        foreach (var line in _pollers)
            samples.Add(await line.TakeAsync());
        return samples;
    }

    /// <summary>Answers that the node gave so far.</summary>
    public long AnswersOf(ChildNode node) => _pollers.Single(line => line.Node == node).Answers;

    public void Dispose()
    {
        foreach (var line in _pollers)
            line.Dispose();
    }

    /// <summary>Polls one node, with at most one request in flight.</summary>
    sealed class StatusPoller(ChildNode node) : IDisposable
    {
        readonly AdminClient _admin = AdminClient.ForSocket(node.Layout.AdminSocket, RequestTimeout);
        readonly NodeStatusTracker _track = new(node.Layout.Name);
        Task<Reply>? _asked;
        long _askedAt;

        public ChildNode Node => node;

        public Task Asked => _asked ?? Task.CompletedTask;

        public long Answers { get; private set; }

        public bool IsLate { get; private set; }

        public void Ask()
        {
            if (_asked is not null)
                return;
            _askedAt = Stopwatch.GetTimestamp();
            _asked = AskAsync(node.Starts, _askedAt);
        }

        /// <summary>Does not wait.</summary>
        public async Task<NodeSample> TakeAsync()
        {
            if (_asked is { IsCompleted: true })
            {
                var reply = await _asked;
                _asked = null;
                Answers += reply.IsAnswer ? 1 : 0;
                IsLate = reply.Took >= SlowAfter;
                _track.OnAsked(reply.Status, reply.Start, IsLate);
            }
            else if (Stopwatch.GetElapsedTime(_askedAt) >= SlowAfter)
            {
                IsLate = true;
                _track.OnWaiting();
            }
            return _track.Sample(node.IsRunning, node.Starts);
        }

        public void Dispose() => _admin.Dispose();

        async Task<Reply> AskAsync(int start, long askedAt)
        {
            NodeStatus? status = null;
            var isAnswer = true;
            try
            {
                status = await _admin.CallAsync(NodeRoutes.GetStatus, CancellationToken.None);
            }
            catch (CliException e)
            {
                // Down, starting or busy. An error response still proves that the node is alive.
                isAnswer = e.Code is not ("NoNode" or "Timeout" or "Broken");
            }
            return new Reply(status, isAnswer, start, Stopwatch.GetElapsedTime(askedAt));
        }
    }

    /// <param name="Status">Null if the request failed.</param>
    /// <param name="IsAnswer">The node responded, possibly with an error.</param>
    /// <param name="Start">Which process of the node was asked.</param>
    sealed record Reply(NodeStatus? Status, bool IsAnswer, int Start, TimeSpan Took);
}
