using QuilActors.Protocols.Machines;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Spread;

namespace QuilActors.Host.Cluster;

/// <summary>A node's blob store, distributed over its machines' disks. The leader rebalances blobs when machines join
/// or leave.</summary>
sealed class MachineDisks : IDisposable
{
    /// <summary>Far longer than writing and syncing a block takes. After it the next machine is used.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Delays rebalancing, so that a mere restart causes no copying.</summary>
    static readonly TimeSpan SettledAfter = TimeSpan.FromMinutes(1);

    static readonly TimeSpan LookEvery = TimeSpan.FromHours(1);

    /// <summary>Younger blobs are not moved. This excludes VDF checkpoints, which are short-lived and only needed
    /// locally.</summary>
    static readonly TimeSpan AgeMin = TimeSpan.FromMinutes(1);

    readonly ClusterView _view;
    readonly IBlobStore _own;
    readonly int _copies;
    readonly NodeLog _log;
    readonly HttpMessageInvoker _http;
    volatile Known _known;

    /// <param name="view">The cluster state.</param>
    /// <param name="own">The disk of this machine.</param>
    /// <param name="copies">How many machines store each blob.</param>
    /// <param name="certificate">This machine's credentials.</param>
    /// <param name="log">Receives a summary when blobs are moved.</param>
    public MachineDisks(ClusterView view, IBlobStore own, int copies, ClusterCertificate certificate, NodeLog log)
    {
        (_view, _own, _copies, _log) = (view, own, copies, log);
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            ConnectCallback = (context, cancel)
                => MachineStream.ConnectAsync(context.DnsEndPoint, certificate, MachineStream.Blobs, cancel),
            ConnectTimeout = TimeSpan.FromSeconds(2),
            // The other end closes after 60 s.
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(50),
            UseProxy = false,
        });
        _known = new Known(ClusterState.Alone, [new MachineDisk("", own)]);
        Blobs = new SpreadBlobs(Reachable, copies);
    }

    /// <summary>All blobs, as the node uses them.</summary>
    public IBlobStore Blobs { get; }

    /// <summary>Rebalances blobs until cancelled.</summary>
    public async Task KeepAsync(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            var disks = Reachable();
            try
            {
                await Task.Delay(SettledAfter, cancel);
                if (!IsSame(disks, Reachable()))
                    continue;
                var moved = await BlobSpreader.RunAsync(disks, _copies, AgeMin, cancel);
                if (moved.Copied + moved.Removed > 0)
                    _log.Info($"blobs between machines: {moved.Copied} copied, {moved.Removed} removed");
                using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
                late.CancelAfter(moved.Left > 0 ? SettledAfter : LookEvery);
                await _view.WaitFor(_ => !IsSame(disks, Reachable()), late.Token);
            }
            catch (OperationCanceledException)
            {
                // Time to look again, or to end.
            }
        }
    }

    public void Dispose() => _http.Dispose();

    static bool IsSame(IReadOnlyList<MachineDisk> a, IReadOnlyList<MachineDisk> b)
        => a.Select(static disk => disk.Name).SequenceEqual(b.Select(static disk => disk.Name));

    /// <summary>The reachable disks, starting with this machine's.</summary>
    public IReadOnlyList<MachineDisk> Reachable()
    {
        var state = _view.Now;
        var known = _known;
        if (ReferenceEquals(state, known.State))
            return known.Disks;
        var self = state.Machines.FirstOrDefault(one => one.Machine.Address == state.Self)?.Machine;
        IReadOnlyList<MachineDisk> disks = self is null
            ? [new MachineDisk("", _own)]
            : [new MachineDisk(self.Name, _own), .. state.Machines
                .Where(one => one.IsReachable && one.Machine.Address != self.Address)
                .Select(one => new MachineDisk(one.Machine.Name, Of(one.Machine)))];
        _known = new Known(state, disks);
        return disks;
    }

    HttpBlobs Of(Machine machine)
        => new(_http, new Uri($"http://{Machine.AddressOf(machine.Host, machine.StreamPort)}"), Patience);

    sealed record Known(ClusterState State, IReadOnlyList<MachineDisk> Disks);
}
