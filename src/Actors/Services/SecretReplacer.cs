using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Compromise;

namespace QuilActors.Actors.Services;

/// <summary>/user/secret-replacer: replaces this node's credentials and the service table's secrets after a rotation
/// that reports a theft. Every member does so until the table records the end, so it needs neither the command nor the
/// member that began it.</summary>
sealed class SecretReplacer : ReceiveActor, IWithTimers
{
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    readonly NodePorts _ports;
    readonly TableClient _table;
    uint _done;
    bool _isRunning;

    SecretReplacer(NodePorts ports, IActorRef services)
    {
        (_ports, _table) = (ports, new TableClient(services));
        Receive<KeysChanged>(_ => Start());
        Receive<Retry>(_ => Start());
        Receive<Ended>(ended =>
        {
            (_done, _isRunning) = (ended.KeyEpoch ?? _done, false);
            Timers.StartSingleTimer(nameof(Retry), new Retry(), Pause);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, IActorRef services)
        => NodeProps.Of(() => new SecretReplacer(ports, services));

    /// <summary>Takes all remaining steps.</summary>
    /// <exception cref="Refusal">The table is unavailable.</exception>
    public static async Task<ReplacedSecrets> FinishAsync(TableClient table, uint keyEpoch)
    {
        while (true)
        {
            var answer = await table.AskAsync(CompromiseCalls.Replace(keyEpoch));
            if (CompromiseJson.Default.Decode<ReplacedSecrets>(answer) is { Kind: null } complete)
                return complete;
        }
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<KeysChanged>(Self);
        Start();
    }

    void Start()
    {
        if (_ports.RefreshCredentials() is { } problem)
            Context.GetLogger().Error("{0}", problem);
        var epoch = _ports.Keys.Current.History.CompromisedEpoch;
        if (_isRunning || epoch <= _done)
            return;
        _isRunning = true;
        Background.Pipe(() => FinishAsync(_table, epoch), Self, success: done => new Ended(done.KeyEpoch),
            failure: _ => new Ended(null));
    }

    sealed record Ended(uint? KeyEpoch);

    sealed record Retry;
}
