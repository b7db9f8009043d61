using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Actors.Apps;

/// <param name="App">The version that is to handle the messages.</param>
/// <param name="Slot">For <see cref="InvokeApp.Slot"/>; null if the poller has no pool.</param>
[Secret]
sealed record ReceivedBatch(
    DeployedApp App, HandlerVersion Version, IReadOnlyList<AppMessage> Messages, IDisposable? Slot);

/// <summary>Runs outside any actor's context.</summary>
/// <returns>Settlements in the order of the messages. A message without one is left as it is.</returns>
delegate Task<IReadOnlyList<Settlement>> BatchHandler(ReceivedBatch batch);

sealed record PollerSettings(string Queue, BatchHandler Handler)
{
    public int BatchSize { get; init; } = 10;

    /// <summary>The most batches that this node handles at once.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>Where a slot is reserved before each receive, so that overload costs a message no attempt.</summary>
    public SlotPool? Pool { get; init; } = SlotPool.Handlers;

    /// <inheritdoc cref="AppTrigger.Qualifier"/>
    public string? Qualifier { get; init; }
}

/// <summary>Receives the messages of one queue for an app and settles them. While the queue is empty it holds no slot
/// and makes no call.</summary>
sealed class QueuePoller : AppWorker
{
    readonly PollerSettings _settings;

    QueuePoller(AppScope scope, DeployedApp app, PollerSettings settings)
        : base(scope, app, QueueSignals.NameOf(settings.Queue), settings.Concurrency) => _settings = settings;

    /// <summary>A restarted poller begins with the app's current revision.</summary>
    public static Props Props(AppScope scope, DeployedApp app, PollerSettings settings) => NodeProps.Of(()
        => new QueuePoller(
            scope, scope.Ports.Directory.Find(app.Name) is { } now && now.Serial == app.Serial ? now : app, settings));

    protected override void Report(string problem)
        => Scope.Calls.Log(App, $"cannot process the queue {_settings.Queue}: {problem}");

    protected override async Task<WorkOutcome> WorkAsync(Action<bool> claimed)
    {
        var app = App;
        IReadOnlyList<Settlement> settlements;
        using (var slot = _settings.Pool is { } pool ? await Scope.Calls.ReserveAsync(app, pool) : null)
        {
            if (slot is null && _settings.Pool is not null)
                return WorkOutcome.Postponed;
            var received = await ReceiveAsync(app);
            claimed(received.HasMore);
            if (received.Messages.Count == 0)
                return WorkOutcome.Idle;
            settlements = await _settings.Handler(
                new(await GetVersionAsync(app, received.Version.Number), received.Version, received.Messages, slot));
        }
        return settlements.Count == 0 ? WorkOutcome.Performed : await SettleAsync(app, settlements);
    }

    async Task<ReceiveResponse> ReceiveAsync(DeployedApp app)
    {
        var received = TriggerJson.Default.Decode<ReceiveResponse>(await Scope.AskTableAsync(
            TriggerCalls.Receive(app, _settings.Queue, _settings.BatchSize, _settings.Qualifier)));
        foreach (var note in received.Notes)
            Scope.Calls.Log(app, note);
        return received;
    }

    async Task<WorkOutcome> SettleAsync(DeployedApp app, IReadOnlyList<Settlement> settlements)
    {
        var settled = (await Scope.AskTableAsync(TriggerCalls.Settle(app, settlements))).Open();
        foreach (var note in settled[nameof(MessageSettler.Notes)]!.AsArray())
            Scope.Calls.Log(app, (string)note!);
        return settlements.All(one => one.Kind == SettlementKind.Postponed)
            ? WorkOutcome.Postponed : WorkOutcome.Performed;
    }
}
