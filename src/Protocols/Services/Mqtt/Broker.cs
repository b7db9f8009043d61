using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The MQTT broker's unit of work for one transaction. Frequently changed rows are cached and written by
/// <see cref="Finish"/>. A cost budget keeps fan-out from making the transaction too large.</summary>
sealed class Broker(TableTransaction tx)
{
    public const string Alarm = "mqtt", NewsTopic = "mqtt";

    const int InlineBytesMax = 512;

    /// <summary>The cost charged for a row that is only read, or written at the end.</summary>
    const int LookBytes = 128, SessionBytes = 2_048;

    readonly Dictionary<long, Session?> _sessions = [];
    readonly Dictionary<long, Backlog> _backlogs = [];
    readonly Dictionary<long, long> _uses = [];
    readonly SortedSet<long> _changedSessions = [], _changedBacklogs = [];
    readonly List<(long Hub, Notice Notice)> _notices = [];
    readonly Dictionary<long, Notice> _open = [];
    readonly Dictionary<(long, RequestContext?), ClientRights> _rights = [];
    readonly Dictionary<string, Principal?> _principals = [];
    Session? _lastLinked;
    long? _counter;
    int _cost, _counted;
    bool _mayHaveJobs = true;

    public TableTransaction Transaction => tx;

    public Rows Rows => tx.Rows;

    public RouteCache Routes => field ??= new(tx);

    /// <summary>Messages that this transaction dropped from full backlogs.</summary>
    public int Overflowed { get; set; }

    public int Expired { get; set; }

    /// <summary>The budget is used up: start nothing more. Work already started still fits into the
    /// transaction.</summary>
    public bool IsOverBudget
    {
        get
        {
            for (; _counted < tx.Changes.Count; _counted++)
                _cost += tx.Changes[_counted].Bytes;
            return _cost >= TableLimits.PartBytes / 2;
        }
    }

    public long Next() => (_counter = (_counter ?? tx.Get<long>(BrokerRows.Counter)) + 1).Value;

    /// <summary>Charges for reading a row.</summary>
    public void ChargeRead() => _cost += LookBytes;

    public Session? Find(long id)
        => _sessions.TryGetValue(id, out var known) ? known : _sessions[id] = tx.Get<Session>(BrokerRows.Session(id));

    /// <summary>The session of a connection, whose commands mostly come in runs.</summary>
    public Session? AtLink(long hub, long link) => _lastLinked is { } last && (last.Hub, last.Link) == (hub, link)
        ? last : _lastLinked = Find(tx.Get<long>(BrokerRows.Links(hub) + TableTransaction.Sorted(link)));

    /// <summary>A deleted user has none.</summary>
    public ClientRights RightsOf(Session session)
    {
        if (_rights.TryGetValue((session.Id, session.Origin), out var known))
            return known;
        if (!_principals.TryGetValue(session.User, out var user))
            _principals[session.User] = user = Principals.Find(tx, session.User);
        var requester = new Requester(
            user?.Serial == session.UserSerial ? user : null, tx.Account.Number, session.Origin)
        {
            Clock = () => tx.Now,
        };
        return _rights[(session.Id, session.Origin)] = new ClientRights(tx.Account, requester, session.ClientId);
    }

    public void Save(Session session) => Change(session.Id, session);

    public void Forget(Session session) => Change(session.Id, null);

    public Backlog BacklogOf(long owner) => _backlogs.TryGetValue(owner, out var known)
        ? known : _backlogs[owner] = tx.Get<Backlog>(BrokerRows.Backlog(owner)) ?? new();

    public Backlog ChangeBacklog(long owner)
    {
        _cost += _changedBacklogs.Add(owner) ? 2 * LookBytes : 0;
        return BacklogOf(owner);
    }

    /// <summary>Stores a message. The caller owns its first reference.</summary>
    public StoredPublication Keep(byte[] bytes, Publication message)
    {
        var expires = message.ExpirySeconds == 0 ? 0 : tx.Now + (message.ExpirySeconds * 1_000L);
        var post = new StoredPublication(bytes, 0, bytes.Length, expires, message.Qos, message.Retain);
        if (bytes.Length <= InlineBytesMax)
            return post;
        post = post with { Bytes = null, Body = Next() };
        tx.Put(BrokerRows.Body(post.Body), bytes);
        return Use(post);
    }

    public byte[] BytesOf(StoredPublication post) => post.Bytes ?? tx.Get<byte[]>(BrokerRows.Body(post.Body))!;

    public StoredPublication Use(StoredPublication post) => Count(post, 1);

    public void Release(StoredPublication post) => Count(post, -1);

    /// <summary>Notifies the session's hub of the deliveries from this number on.</summary>
    public void Announce(Session session, long from, bool isAgain = false)
    {
        if (isAgain || !_open.TryGetValue(session.Id, out var notice))
        {
            _notices.Add((session.Hub, notice = new Notice(session.Link, session.Id, from, IsAgain: isAgain)));
            if (!isAgain)
                _open[session.Id] = notice;
        }
        notice.To = session.Handed;
    }

    /// <param name="reason">The reason code for the client; Success if it has already disconnected.</param>
    public void Dismiss(Session session, Reason reason)
    {
        _open.Remove(session.Id);
        if (reason != Reason.Success)
            _notices.Add((session.Hub, new Notice(session.Link, session.Id, 0, reason)));
    }

    public void Defer(Job job)
    {
        tx.Put(BrokerRows.Jobs + TableTransaction.Sorted(Next()), job);
        _mayHaveJobs = true;
    }

    public Row? FirstJob()
    {
        var first = _mayHaveJobs ? Rows.Under(BrokerRows.Jobs).FirstOrDefault() : null;
        _mayHaveJobs = first is not null;
        return first;
    }

    public void Finish()
    {
        foreach (var id in _changedSessions)
            Store(BrokerRows.Session(id), _sessions[id]);
        foreach (var id in _changedBacklogs)
            Store(BrokerRows.Backlog(id), _backlogs[id] == new Backlog() ? null : _backlogs[id]);
        foreach (var (body, uses) in _uses)
        {
            if (uses > 0)
            {
                tx.Put(BrokerRows.Uses(body), uses);
                continue;
            }
            tx.Remove(BrokerRows.Uses(body));
            tx.Remove(BrokerRows.Body(body));
        }
        _notices.RemoveAll(one => tx[BrokerRows.Hub(one.Hub)] is null);
        foreach (var (hub, notice) in _notices)
            tx.Put(BrokerRows.Notices(hub) + TableTransaction.Sorted(Next()), notice);
        if (_notices.Count > 0)
        {
            tx.Put(BrokerRows.News, _counter!.Value);
            tx.Wake(NewsTopic);
        }
        if (_counter is { } counter)
            tx.Put(BrokerRows.Counter, counter);
        if (Rows.CountUnder(BrokerRows.Jobs) > 0)
            tx.SetAlarm(0, Alarm, BrokerRows.JobsAlarm);
    }

    void Change(long id, Session? session)
    {
        _sessions[id] = session;
        _cost += _changedSessions.Add(id) ? SessionBytes : 0;
    }

    StoredPublication Count(StoredPublication post, int more)
    {
        if (post.Body == 0)
            return post;
        if (!_uses.TryGetValue(post.Body, out var uses))
            (uses, _cost) = (tx.Get<long>(BrokerRows.Uses(post.Body)), _cost + (3 * LookBytes));
        _uses[post.Body] = uses + more;
        return post;
    }

    void Store<T>(string key, T? value)
        where T : class
    {
        if (value is null)
            tx.Remove(key);
        else
            tx.Put(key, value);
    }
}
