using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

/// <summary>A hub beside each router of a <see cref="TableWorld"/>.</summary>
sealed class MqttWorld
{
    public const string RootKey = "root", RootSecret = "secret";

    public MqttWorld(int nodes = 1, int seed = 1, long bytesMax = 512 << 20)
    {
        Table = new TableWorld(nodes, seed, bytesMax: bytesMax);
        Sites = [.. Table.Nodes.Select((node, i) => new Site(Table, node, (100 * seed) + i))];
        Table.Run(10, () => Table.Leader is not null);
    }

    public TableWorld Table { get; }

    public Site[] Sites { get; }

    public Site Leader => Sites.Single(site => site.Node == Table.Leader);

    public Site[] Followers => [.. Sites.Where(site => site != Leader)];

    public Caller Admin => new(Table, "ipc") { Node = Table.Leader };

    public void Run(double seconds = 0.5) => Table.Run(seconds);

    public void Until(Func<bool> isSo)
    {
        Table.Run(120, isSo);
        Assert.True(isSo());
    }

    /// <summary>When all clients and hubs have gone, only the two counters stay.</summary>
    public void AssertNothingIsLeft()
    {
        foreach (var site in Sites)
            site.Do(hub => hub.Stop());
        Run(2);
        Admin.Skip(MqttLimits.ExpirySecondsMax);
        Run(20);
        Assert.All(Sites.Where(site => site.Node.Router is not null), site => Assert.True(site.Hub.IsIdle));
        Assert.Empty(Table.Leader.Log.Rows.Under("mqtt/").Concat(Table.Leader.Log.Rows.Under("alarm/"))
            .Select(row => row.Key).Except([BrokerRows.Counter, BrokerRows.News]));
    }

    public sealed class Site : IHubOutput
    {
        readonly TableWorld _table;
        readonly Dictionary<long, long> _tickets = [];
        bool _isFlushAsked;

        public Site(TableWorld table, TableWorld.Node node, int seed)
        {
            (_table, Node) = (table, node);
            Hub = new Hub(table.Account, id => id == RootKeyId ? RootSecret : null, new SeededBytes(seed).Next, this);
            Tick();
        }

        public TableWorld.Node Node { get; }

        public Hub Hub { get; }

        public string RootKeyId { get; set; } = RootKey;

        public Dictionary<string, int> Drops { get; } = [];

        /// <summary>So many of the next batches are carried out, and their receipts lost.</summary>
        public int ReceiptsLost { get; set; }

        public void Do(Action<Hub> input) => _table.After(0, () =>
        {
            if (Node.Router is null)
                return;
            Hub.Steady = TimeSpan.FromMilliseconds(_table.Now);
            Hub.Now = new Instant((_table.Start + Hub.Steady).UtcTicks);
            input(Hub);
            if (!_isFlushAsked)
            {
                _table.After(1, () =>
                {
                    _isFlushAsked = false;
                    Hub.Flush();
                });
            }
            _isFlushAsked = true;
        });

        public void Ask(long ticket, Call call) => _tickets[ticket] = Node.Submit(call, answer => Do(hub
            => hub.OnAnswer(ticket, call.Action == HubCalls.BatchAction && ReceiptsLost > 0 && ReceiptsLost-- > 0
                ? Answer.Unavailable("lost") : answer)));

        public void Withdraw(long ticket) => Node.Do(router => router.Withdraw(_tickets[ticket]));

        public void Dropped(string reason, int count) => Drops[reason] = Drops.GetValueOrDefault(reason) + count;

        public void GaveUp(string why) => Assert.StartsWith("no majority", why, StringComparison.Ordinal);

        void Tick() => _table.After((long)MqttLimits.Tick.TotalMilliseconds, () =>
        {
            Do(hub => hub.OnTick());
            Tick();
        });
    }
}
