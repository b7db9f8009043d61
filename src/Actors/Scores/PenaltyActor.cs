using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Scores;

/// <summary>/user/penalties: journals the router's penalties when they depart from the last event, and returns them to
/// a router that has restarted.</summary>
sealed class PenaltyActor : ReceiveActor, IInspectable
{
    public const string Stream = "penalties";

    /// <summary>Limits the bytes that strangers can make a node write.</summary>
    static readonly TimeSpan PausePerItem = TimeSpan.FromMilliseconds(200);

    static readonly TimeSpan PauseAfterFault = TimeSpan.FromMinutes(1);

    readonly NewestEvent<PenaltyRecord> _store = new(Context.System.Events().Journal!, Stream, Codec);
    readonly NetworkTime _time = NetworkTime.Of(Context.System);
    readonly IActorRef _topics;
    readonly PeerScoreSettings _settings;
    readonly PenaltyRecord _empty;
    PenaltyRecord? _stored;
    Instant _pausedUntil;
    bool _isBusy;

    PenaltyActor(IActorRef topics, PeerScoreSettings settings, Genesis genesis)
    {
        (_topics, _settings) = (topics, settings);
        _empty = new(PenaltyRecord.RulesOf(ChainLevel.Highest, genesis.Recoveries.Count()), default, []);
        Receive<ScoreList>(OnScores);
        Receive<Loaded>(loaded =>
        {
            (_stored, _isBusy) = (loaded.Record?.Rules == _empty.Rules ? loaded.Record : _empty, false);
            Restore(_stored);
        });
        Receive<Saved>(saved => (_stored, _isBusy) = (saved.Record, false));
        Receive<Failed>(failed =>
        {
            Context.GetLogger().Info("the penalties of peers may not outlast a restart: {0}", failed.Reason);
            (_pausedUntil, _isBusy) = (_time.Steady + PauseAfterFault, false);
        });
    }

    public static CanonicalCodec<PenaltyRecord> Codec { get; } = new("qa.penalties/1");

    public static Props Props(IActorRef topics, PeerScoreSettings settings, Genesis genesis)
        => NodeProps.Of(() => new PenaltyActor(topics, settings, genesis));

    public IReadOnlyDictionary<string, object?> Inspect()
        => new Dictionary<string, object?> { ["stored"] = _stored?.Items.Count };

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ScoreList));
        Load();
    }

    void OnScores(ScoreList scores)
    {
        if (_stored is not null && scores.Penalties is null)
            Restore(_stored);
        if (_isBusy || _time.Steady < _pausedUntil)
            return;
        if (_stored is null)
            Load();
        else if (scores.Penalties is { } actual && !_stored.Predicts(actual, _time.Wall, _settings))
            Save(_empty with { At = _time.Wall, Items = actual });
    }

    void Restore(PenaltyRecord record) => _topics.Tell(new RestorePenalties(record.LeftAt(_time.Wall, _settings)));

    void Load()
    {
        _isBusy = true;
        Background.Pipe(() => _store.LoadAsync(_empty), Self,
            success: static record => new Loaded(record), failure: static fault => new Failed(fault.Message));
    }

    void Save(PenaltyRecord record)
    {
        (_isBusy, _pausedUntil) = (true, _time.Steady + (record.Items.Count * PausePerItem));
        Background.Pipe(() => _store.SaveAsync(record, record.At), Self,
            success: fault => fault is null ? new Saved(record) : new Failed(fault));
    }

    /// <param name="Record">Null if it is damaged.</param>
    sealed record Loaded(PenaltyRecord? Record);

    sealed record Saved(PenaltyRecord Record);

    sealed record Failed(string Reason);
}
