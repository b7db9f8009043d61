using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Sessions;

/// <summary>A message that /user/comms routes to <c>prekeys</c>.</summary>
interface IPreKeysMessage;

/// <summary>An incoming handshake. Answered by <see cref="HandshakeOutcome"/> once the used keys are erased.</summary>
sealed record AcceptHandshake(IdentityRecord Caller, Letter Letter) : IPreKeysMessage;

/// <summary>One of the two is null.</summary>
sealed record HandshakeOutcome(Answered? Answered, CommsError? Error);

/// <summary>Requests a one-time key for a contact. The Sender is the responder of that contact's request.</summary>
sealed record GiveOneTimeKey(Bytes32 Node) : IPreKeysMessage;

/// <summary>/user/comms/prekeys: persists <see cref="PreKeys"/> and publishes the node's card in the
/// hypergraph.</summary>
sealed class PreKeyActor : EncryptedActor
{
    const string PublishedPart = "published";

    static readonly TimeSpan LookInterval = TimeSpan.FromHours(1), RetryMax = TimeSpan.FromSeconds(30);

    readonly IdentityKeys _keys;
    readonly NodeIdentity _identity;
    readonly NodeActors _node;
    readonly ShardClient _shards;
    PreKeys _preKeys = null!;
    Card? _card;
    int _failures;
    bool _isPublished, _isPublishing;

    PreKeyActor(IdentityKeys keys, NodeIdentity identity, Vault vault, NodeActors node, ShardPlacement placement)
        : base(vault)
    {
        (_keys, _identity, _node, _shards) = (keys, identity, node, new ShardClient(node.Shards, placement));
        Command<LookDue>(_ => Look());
        Command<PublishEnded>(OnPublishEnded);
        Command<RequestReceived>(_ => Answer(new SendResponse(Fields.Join(_card!.Write))));
        Command<GiveOneTimeKey>(give => Answer(_preKeys.Give(give.Node, Now) is { } key
            ? new SendResponse(Fields.Join(key.Write))
            : new RefuseRequest(nameof(CommsError.RateLimited))));
        Command<AcceptHandshake>(call =>
        {
            var error = _preKeys.Answer(call.Caller, call.Letter.Hello!, call.Letter.Message.Span, Now, out var made);
            Answer(new HandshakeOutcome(made, error));
            if (_preKeys.IsWornOut)
                Look();
        });
    }

    public override string PersistenceId => "comms/prekeys";

    public static Props Props(
        IdentityKeys keys, NodeIdentity identity, Vault vault, NodeActors node, ShardPlacement placement)
        => NodeProps.Of(() => new PreKeyActor(keys, identity, vault, node, placement));

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        _card = parts.TryGetValue(nameof(Card), out var card) ? Fields.Split(card, Card.Read) : null;
        parts = OwnedBy(_keys.Address.Hash, parts);
        (_preKeys, _isPublished) = (new PreKeys(_keys, parts, Notes, Entropy), parts.ContainsKey(PublishedPart));
        // Any stored state may be an older copy, so a one-time key does not outlive its process.
        _preKeys.EraseOneTimeKeys();
        Look();
        _node.Net.Tell(PeerProtocols.ContactCard.ServedBy(Self));
    }

    /// <summary>Peers may hold a later card, whose secrets this copy lacks.</summary>
    private protected override void OnRolledBack()
    {
        _preKeys.EraseOneTimeKeys();
        Look(reissues: true);
    }

    /// <summary>Sessions, groups and conversations renew themselves before their next use, so only the card is awaited.
    /// </summary>
    private protected override void OnVerdict(StateVerdict verdict)
    {
        if (verdict.IsLearner(StateParts.Chat))
            WhenStored(() => RollbackStatus.Of(Context.System).CaughtUp(StateParts.Chat, verdict.Episode));
    }

    void Answer(object answer)
    {
        var asker = Sender;
        WhenStored(() => asker.Tell(answer));
    }

    void Look(bool reissues = false)
    {
        // Newer than the last one, whatever the clock says.
        var issued = Math.Max(Now.UnixMilliseconds, _card?.IssuedMilliseconds + 1 ?? 0);
        var agreed = Clock.Agreed(Context.System);
        var bundle = _preKeys.Renew(_identity.PublicKey, agreed ?? Now, mayExpire: agreed is not null);
        var card = Card.Issue(_identity.Name, bundle, _identity.Seed.Span, Instant.FromUnixMilliseconds(issued));
        if (reissues || card.Bundle.Key != _card?.Bundle.Key || card.Name != _card.Name)
        {
            (_card, _isPublished) = (card, false);
            Put(nameof(Card), Fields.Join(card.Write));
            Erase(PublishedPart);
        }
        var stored = _card;
        WhenStored(() => Publish(stored));
        Timers.StartSingleTimer("look", new LookDue(), LookInterval);
    }

    void Publish(Card card)
    {
        if (_isPublished || _isPublishing)
            return;
        _isPublishing = true;
        Background.Pipe(() => TryPublishAsync(card), Self, success: isDone => new PublishEnded(isDone ? card : null),
            failure: _ => new PublishEnded(null));
    }

    // A write without a majority would stay in the shard's log, once for each try.
    async Task<bool> TryPublishAsync(Card card)
        => await _node.Consensus.Ask<MembershipStatus>(GetMembers.Instance, Deadlines.Replica)
                is { State: MemberState.Active or MemberState.Paused }
            && await _shards.AskAsync(new SyncShards()) is { IsOk: true }
            && await _shards.WriteAsync(CardAtoms.Publishing(card)) is null;

    void OnPublishEnded(PublishEnded ended)
    {
        (_isPublishing, _isPublished) = (false, ReferenceEquals(ended.Published, _card));
        _failures = _isPublished ? 0 : Math.Min(_failures + 1, RetryMax.Seconds);
        if (_isPublished)
            Put(PublishedPart, []);
        else
            Timers.StartSingleTimer("look", new LookDue(), TimeSpan.FromSeconds(_failures));
    }

    sealed record LookDue;

    sealed record PublishEnded(Card? Published) : IDeadLetterSuppression;
}
