using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/level: hosts the <see cref="LevelPoll"/> of an open chain. Journal: this node's
/// <see cref="SeatVote"/>, so that a restart does not begin the notice again.</summary>
sealed class LevelActor : EventSourcedActor
{
    /// <summary>How long, in slots, a frame counts as recent.</summary>
    const int RecentSlots = 32;

    readonly ChainSettings _settings;
    readonly LevelPoll _poll;
    readonly string _topic;
    SeatVote _own = SeatVote.None;
    int _announced;

    public LevelActor(ChainSettings settings)
    {
        (_settings, _topic) = (settings, TopicNames.Levels(settings.Genesis));
        _poll = new(settings.Genesis, settings.Signatures, settings.Identity.PublicKey, settings.Identity.Seed);
        Recover<SeatVote>(vote => _own = vote);
        Command<FollowHead>(head => OnHead(head.Change.To));
        Command<GetLevelStanding>(get => Store(
            get.Vote is { } level && level != _own.Level ? new SeatVote(level) : _own,
            () => Sender.Tell(_poll.Standing)));
        Command<Candidate>(candidate => Sender.Tell(new Validated(candidate.Ticket,
            Canonical.TryRead<LevelBallot>(candidate.Data.Span, out var one) ? _poll.OnBallot(one) : Verdict.Reject)));
        Command<Published>(_ => { });
        Command<PublishFailed>(_ => { });
        settings.Topics.Tell(new JoinTopic(_topic, Self));
    }

    public override string PersistenceId => $"level/{_settings.Genesis.ShortFilter}";

    void OnHead(FrameNode head)
    {
        _poll.OnHead(head);
        var slot = TimeSpan.FromMilliseconds(_settings.Genesis.Profile.SlotMilliseconds);
        if (Clock.Now(Context.System) - head.Header.Timestamp <= RecentSlots * slot)
            Store(_poll.WithNotice(_own), Act);
    }

    void Act()
    {
        if (_own.Level <= _settings.SupportedLevel() && _poll.Cast(_own) is { } ballot)
            _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(ballot)));
        if (_poll.Fork() is { } fork)
            Context.Parent.Tell(new LevelForkKnown(fork));
        if (_poll.Standing is { RisesAt: > 0 } standing && standing.Level >= _announced)
        {
            _announced = standing.Level + 1;
            Log.Warning("the seats have voted for level {0} from frame {1}", _announced, standing.RisesAt);
        }
    }

    void Store(SeatVote vote, Action then)
    {
        if (vote == _own)
        {
            then();
            return;
        }
        Persist(vote, stored =>
        {
            _own = stored;
            then();
        });
    }
}

sealed record LevelForkKnown(Request Fork);
