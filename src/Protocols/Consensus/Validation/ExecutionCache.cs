namespace QuilActors.Protocols.Consensus;

/// <summary>The executions for children of the most recently used parents. A frame's state does not depend on its own
/// requests, so drafts and rival frames on one parent share it. One that names a later pulse continues where the others
/// have stopped. It is safe for concurrent use.</summary>
sealed class ExecutionCache(Genesis genesis)
{
    /// <summary>The head, its parent, and the tips of a few rival branches.</summary>
    const int ParentsMax = 8;

    readonly Lock _lock = new();
    readonly List<Progress> _recent = [];
    long _requests;

    /// <summary>How many requests were executed.</summary>
    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Executes what is due for a child of <paramref name="parent"/> that names pulse
    /// <paramref name="masterNumber"/>, which is known.</summary>
    public Execution Before(FrameNode parent, ulong masterNumber, IPulses masters, MemberRules members)
    {
        var progress = ProgressOf(parent);
        // A second caller waits for the first one's result.
        lock (progress.Lock)
        {
            if (progress.Last is var (pulse, known) && pulse == masterNumber && known.AgreesWith(masters))
                return known;
            var (steps, at) = (progress.Steps, 0);
            if (steps.Count == 0)
                steps.Add(new Execution(parent, genesis));
            for (; steps[at].IsDueAt(masterNumber); at++)
            {
                if (at + 1 < steps.Count && steps[at + 1].AgreesWith(masters))
                    continue;
                steps.RemoveRange(at + 1, steps.Count - at - 1);
                Interlocked.Add(ref _requests, steps[at].Pending.Peek().Requests.Count);
                steps.Add(steps[at].Next(masters));
            }
            var run = steps[at].Finish(parent, masterNumber, masters, members);
            progress.Last = (masterNumber, run);
            return run;
        }
    }

    Progress ProgressOf(FrameNode parent)
    {
        lock (_lock)
        {
            var progress = _recent.Find(known => known.Parent == parent) ?? new Progress(parent);
            _recent.Remove(progress);
            _recent.Add(progress);
            if (_recent.Count > ParentsMax)
                _recent.RemoveAt(0);
            return progress;
        }
    }

    sealed class Progress(FrameNode parent)
    {
        public FrameNode Parent => parent;

        public Lock Lock { get; } = new();

        /// <summary>The executions of no pending frame, of the first one, of the first two, and so on.</summary>
        public List<Execution> Steps { get; } = [];

        public (ulong Pulse, Execution Run)? Last { get; set; }
    }
}
