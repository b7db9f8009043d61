using System.Buffers.Binary;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The outputs of a <see cref="Hub"/>.</summary>
interface IHubOutput
{
    /// <summary>Answered once, later, by <see cref="Hub.OnAnswer"/>.</summary>
    void Ask(long ticket, Call call);

    void Withdraw(long ticket);

    void Dropped(string reason, int count);

    /// <summary>All clients were disconnected.</summary>
    void GaveUp(string why);
}

/// <summary>The MQTT broker's front end on one node: it owns the client connections. Sessions, subscriptions and
/// messages are in the service table. Client commands go to its leader as one <see cref="Batch"/>, and one
/// <see cref="Fetch"/> long-polls for deliveries. Call <see cref="Flush"/> after a batch of inputs.</summary>
/// <param name="rootSecret">Returns the secret for a root access key id, otherwise null.</param>
sealed class Hub(Account account, Func<string, string?> rootSecret, Entropy entropy, IHubOutput output)
{
    const int BatchOrdersMax = 2_048, BatchBytesMax = 1 << 20, OrderBytesMax = 32 << 20, ChecksMax = 128;

    readonly Dictionary<IClientLine, Connection> _byLine = [];
    readonly Dictionary<long, Connection> _byLink = [];
    readonly Dictionary<long, Action<Answer>> _asked = [];
    readonly Queue<(HubCommand Order, Action<Reason>? Then)> _orders = [];
    readonly HashSet<string> _checks = [];
    HashSet<Connection> _woken = [];
    Lease? _lease;
    long _ticket, _link, _orderBytes;
    int _accepted;

    /// <summary>It needs no ticks.</summary>
    public bool IsIdle => _byLine.Count == 0 && _lease is null;

    public int Connections => _accepted;

    public int Orders => _orders.Count;

    internal int SubscriptionsMax { get; set; } = MqttLimits.SubscriptionsMax;

    /// <summary>The agreed time, for policies; null while it is unknown.</summary>
    internal Instant? Now { get; set; }

    /// <summary>Monotonic time, for the expiry of messages and keys.</summary>
    internal TimeSpan Steady { get; set; }

    internal Account Account => account;

    internal IHubOutput Output => output;

    internal bool IsCrowded => _orderBytes >= OrderBytesMax;

    /// <summary>The newest <see cref="Receipt.Access"/>.</summary>
    internal long Access { get; private set; } = -1;

    public void OnOpened(IClientLine line)
    {
        if (_byLine.Count >= MqttLimits.ConnectionsMax || _byLine.Count - _accepted >= MqttLimits.StrangersMax)
        {
            line.Close();
            return;
        }
        var connection = new Connection(this, ++_link, line);
        _byLine[line] = _byLink[_link] = connection;
        connection.Proceed();
    }

    public void OnBytes(IClientLine line, ReadOnlySpan<byte> bytes) => _byLine.GetValueOrDefault(line)?.OnBytes(bytes);

    public void OnWritten(IClientLine line, int bytes) => _byLine.GetValueOrDefault(line)?.OnWritten(bytes);

    public void OnClosed(IClientLine line) => _byLine.GetValueOrDefault(line)?.End(Reason.Success);

    public void OnAnswer(long ticket, Answer answer)
    {
        if (_asked.Remove(ticket, out var then))
            then(answer);
    }

    /// <summary>Every <see cref="MqttLimits.Tick"/>.</summary>
    public void OnTick()
    {
        foreach (var connection in _byLink.Values.ToList())
            connection.OnTick();
        CheckKeys();
        if (_lease is not { } lease)
            return;
        lease.Pauses = false;
        if (++lease.Ticks > MqttLimits.PatienceTicks && lease.Batch is not null)
            GiveUp("no majority of the members answered in time");
        else if (_byLine.Count == 0 && _orders.Count == 0 && lease.Batch is null
            && lease.Ticks >= MqttLimits.RenewTicks)
            Drop(lease);
    }

    public void Flush()
    {
        if (_woken.Count > 0)
        {
            (var woken, _woken) = (_woken, []);
            foreach (var connection in woken)
                connection.Proceed();
        }
        if (_orders.Count > 0)
            _lease ??= new Lease((BinaryPrimitives.ReadInt64BigEndian(entropy(8)) & 0xFFFF_FFFF_FFFF) | 1);
        if (_lease is not { Pauses: false } lease)
            return;
        if (lease.BatchTicket == 0
            && (lease.Batch is not null || _orders.Count > 0 || lease.Ticks >= MqttLimits.RenewTicks))
        {
            lease.BatchTicket = Ask(lease.Batch ??= NextBatch(lease), answer => OnReceipt(lease, answer));
        }
        if (lease.FetchTicket == 0 && _accepted > 0)
            lease.FetchTicket = Ask(HubCalls.Of(new Fetch(lease.Id, lease.Seen)), answer => OnNews(lease, answer));
    }

    /// <summary>Closes all connections at shutdown. The leader treats them as lost when the lease expires.</summary>
    public void Stop()
    {
        foreach (var connection in _byLink.Values.ToList())
            connection.End(Reason.ShuttingDown);
    }

    internal string? RootSecret(string keyId) => rootSecret(keyId);

    internal string NewClientId() => "quil-" + Convert.ToHexStringLower(entropy(9));

    internal void OnAccepted() => _accepted++;

    internal void WakeLater(Connection connection) => _woken.Add(connection);

    internal void Forget(Connection connection)
    {
        _accepted -= connection.IsOpen ? 1 : 0;
        _byLine.Remove(connection.Line);
        _byLink.Remove(connection.Link);
    }

    internal void Order(HubCommand order, Action<Reason>? then)
    {
        _orders.Enqueue((order, then));
        _orderBytes += order.Bytes;
    }

    /// <param name="found">Gets null for an unknown or inactive key.</param>
    /// <param name="failed">Called if the lookup failed.</param>
    internal void FindSigner(string keyId, Action<AccessKeyOwner?> found, Action failed)
    {
        if (AppKeyId.IsSuperseded(account, keyId) || AccessKeyOwner.Question(account, keyId) is not { } question)
        {
            found(null);
            return;
        }
        Ask(question, answer =>
        {
            if (answer.IsRefusal)
                failed();
            else
                found(AccessKeyOwner.Of(answer));
        });
    }

    long Ask(Call call, Action<Answer> then)
    {
        _asked[++_ticket] = then;
        output.Ask(_ticket, call);
        return _ticket;
    }

    Call NextBatch(Lease lease)
    {
        var bytes = 0;
        lease.Ticks = 0;
        HubCommand[] commands = [.. _orders.Select(one => one.Order).Take(BatchOrdersMax)
            .TakeWhile((order, index) => (bytes += order.Bytes) <= BatchBytesMax || index == 0)];
        return HubCalls.Of(new Batch(lease.Id, ++lease.Number, lease.Seen, commands, SubscriptionsMax));
    }

    void OnReceipt(Lease lease, Answer answer)
    {
        lease.BatchTicket = 0;
        if (IsRefused(lease, answer))
            return;
        var receipt = HubCalls.Read<Receipt>(answer);
        if (receipt.IsGone)
        {
            GiveUp("this node's lease at the leader of the service table expired");
            return;
        }
        (lease.Batch, lease.Ticks, Access) = (null, 0, receipt.Access);
        foreach (var code in receipt.Codes)
            Settle((Reason)code);
        output.Dropped("overflow", receipt.Overflowed);
        output.Dropped("expired", receipt.Expired);
    }

    void OnNews(Lease lease, Answer answer)
    {
        lease.FetchTicket = 0;
        if (IsRefused(lease, answer))
            return;
        var news = HubCalls.ReadResponse(answer);
        var messages = news.Messages.ConvertAll(Publication.Decode);
        lease.Seen = news.UpTo;
        foreach (var end in news.Ends)
            _byLink.GetValueOrDefault(end.Link)?.End(end.End);
        foreach (var delivery in news.Deliveries)
        {
            if (!_byLink.TryGetValue(delivery.Link, out var connection))
                continue;
            connection.Take(delivery, messages[delivery.Message]);
            WakeLater(connection);
        }
    }

    bool IsRefused(Lease lease, Answer answer)
    {
        if (answer.Code == Refusal.Unavailable)
            lease.Pauses = true;
        else if (answer.IsRefusal)
            GiveUp($"the leader of the service table refused a request: {answer.Message}");
        return answer.IsRefusal;
    }

    void Settle(Reason reason)
    {
        var (order, then) = _orders.Dequeue();
        _orderBytes -= order.Bytes;
        then?.Invoke(reason);
    }

    /// <summary>Closes all connections, since the outcome of the pending commands is unknown. Later connections use a
    /// new lease.</summary>
    void GiveUp(string why)
    {
        output.GaveUp(why);
        while (_orders.Count > 0)
            Settle(Reason.NoMajority);
        foreach (var connection in _byLink.Values.Where(one => one.IsAttached).ToList())
            connection.End(Reason.NoMajority);
        _orders.Clear();
        _orderBytes = 0;
        Drop(_lease!);
    }

    void Drop(Lease lease)
    {
        foreach (var ticket in ((long[])[lease.BatchTicket, lease.FetchTicket]).Where(_asked.Remove))
            output.Withdraw(ticket);
        _lease = null;
    }

    /// <summary>When any key or policy has changed, each key in use is looked up again.</summary>
    void CheckKeys()
    {
        var stale = _byLink.Values.Where(one => one is { IsOpen: true, KeyId: not null } && one.CheckedAt != Access);
        foreach (var users in stale.GroupBy(one => one.KeyId!).ToList())
        {
            if (_checks.Count >= ChecksMax || !_checks.Add(users.Key))
                continue;
            var access = Access;
            FindSigner(users.Key, signer =>
            {
                _checks.Remove(users.Key);
                foreach (var connection in users)
                {
                    connection.CheckedAt = access;
                    connection.OnRights(signer);
                }
            }, () => _checks.Remove(users.Key));
        }
    }

    /// <summary>The hub's registration at the leader, renewed while it has clients.</summary>
    sealed class Lease(long id)
    {
        public long Id => id;

        public long Number { get; set; }

        /// <summary>The batch that awaits its receipt.</summary>
        public Call? Batch { get; set; }

        public long BatchTicket { get; set; }

        public long FetchTicket { get; set; }

        public long Seen { get; set; }

        /// <summary>Ticks since a batch was created or answered.</summary>
        public int Ticks { get; set; }

        /// <summary>Backs off until the next tick, because the service table was unavailable.</summary>
        public bool Pauses { get; set; }
    }
}
