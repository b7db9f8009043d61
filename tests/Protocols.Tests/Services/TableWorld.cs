using System.Runtime.CompilerServices;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Tests.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>Desks over lines that lose and reorder, and disks that take their time. A seed decides all.</summary>
sealed class TableWorld
{
    readonly PriorityQueue<Action, (long, long)> _events = new();
    readonly Dictionary<long, Action<Answer>> _callers = [];
    readonly SeededBytes _bytes;
    readonly HashSet<Node> _founders;
    long _order;

    public TableWorld(int nodes, int seed = 1, int newcomers = 0, long bytesMax = 512 << 20)
    {
        (Random, _bytes) = (new Random(seed), new SeededBytes(seed));
        Account = new Account(Bytes32.Zero, _bytes.Next(32)) { BytesMax = bytesMax };
        Nodes = [.. Enumerable.Range(0, nodes).Select(_ => new Node(this, new Bytes32(_bytes.Next(32))))];
        Active = [.. Nodes.SkipLast(newcomers)];
        _founders = [.. Active];
        foreach (var node in Nodes)
            node.Start();
    }

    public Random Random { get; }

    public Account Account { get; }

    public Node[] Nodes { get; }

    /// <summary>The members, as a chain would say.</summary>
    public List<Node> Active { get; }

    bool AreFounders => _founders.SetEquals(Active);

    public int Level { get; set; } = ChainLevel.Highest;

    public uint RootKey { get; set; } = 1;

    public QueueQuotas Quotas { get; set; } = QueueQuotas.Default;

    public double Loss { get; set; }

    /// <summary>Of each line, which then keeps the order; 0 for lines that take no time.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>Milliseconds of the steady clocks.</summary>
    public long Now { get; private set; }

    /// <summary>What the wall clocks show at 0.</summary>
    public DateTimeOffset Start { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public int LaterCopyParts { get; private set; }

    public Node Leader => Nodes.Where(node => node.Router?.Leader == node.Key).MaxBy(node => node.Log.Term)!;

    public void After(long milliseconds, Action action) => _events.Enqueue(action, (Now + milliseconds, ++_order));

    public void Run(double seconds, Func<bool>? until = null)
    {
        var end = Now + (long)(seconds * 1_000);
        while (until?.Invoke() != true && _events.TryPeek(out _, out var next) && next.Item1 <= end)
        {
            Now = next.Item1;
            _events.Dequeue()();
        }
        Now = until?.Invoke() == true ? Now : end;
    }

    /// <summary>Commits rows in a form that no call writes.</summary>
    public void Store(Action<TableTransaction> change)
    {
        var isStored = false;
        Leader.Do(router =>
        {
            var lead = ReplicaOf(router).LeaderState!;
            var tx = new TableTransaction(lead.Rows, Account, Start.ToUnixTimeMilliseconds() + Now,
                _bytes.Next, RowJson.Of);
            change(tx);
            lead.Propose(tx.Changes, tx.Rows, isConfirmed => isStored = isConfirmed);
        });
        Run(10, () => isStored);
        Assert.True(isStored);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_replica")]
    static extern ref RaftReplica ReplicaOf(RequestRouter router);

    public sealed class Node(TableWorld world, Bytes32 key) : IRequestRouterOutput
    {
        readonly Dictionary<Node, long> _lineFreeAt = [];
        long _deleted;

        public Bytes32 Key => key;

        /// <summary>Nodes hear those of their own side.</summary>
        public int Side { get; set; }

        /// <summary>What is sent to it comes no sooner.</summary>
        public long DeafUntil { get; set; }

        /// <summary>Milliseconds that its messages take in addition, in both directions.</summary>
        public int Latency { get; set; }

        /// <summary>Which of its messages are lost.</summary>
        public Func<TableMessage, bool> Loses { get; set; } = static _ => false;

        public Queue<TableEvent> Disk { get; } = [];

        public MemoryPageFile Pages { get; } = new();

        public bool HasTrimmed => _deleted > 0;

        public TableLog Log { get; private set; } = null!;

        /// <summary>Null while it is down.</summary>
        public RequestRouter? Router { get; private set; }

        public StateVerdict Verdict { get; private set; } = StateVerdict.Intact;

        public bool IsExpelled { get; set; }

        public void Crash() => Router = null;

        /// <summary>Copies the disk; the returned action crashes the node and puts the copy back.</summary>
        public Action Backup()
        {
            var (events, deleted) = (Disk.ToList(), _deleted);
            return () =>
            {
                Wipe();
                events.ForEach(Disk.Enqueue);
                _deleted = deleted;
            };
        }

        public void Wipe()
        {
            Crash();
            Disk.Clear();
            (_deleted, Verdict) = (0, Verdict with { Learners = StateParts.Table, Episode = Verdict.Episode + 1 });
        }

        public void Start()
        {
            var secret = world.Account.JournalKeys();
            Log = new TableLog(secret, world._bytes.Next,
                new RowPager(Messages.Prefix, Pages.Store, secret, world._bytes.Next) { BufferBytes = 128 << 10 });
            foreach (var (index, stored) in Disk.Index())
                Log.Replay(_deleted + index + 1, stored);
            var router = Router = new RequestRouter(key, Log, world.Account, world._bytes.Next, world.Random, this);
            world.After(world.Random.Next(250), () => Tick(router));
        }

        public long Submit(Call call, Action<Answer> answered)
        {
            var ticket = ++world._order;
            world._callers[ticket] = answered;
            Do(router => router.Submit(ticket, call));
            return ticket;
        }

        public Answer Ask(Call call)
        {
            Answer? answer = null;
            Submit(call, given => answer = given);
            world.Run(60, () => answer is not null);
            return answer!;
        }

        public void Do(Action<RequestRouter> input)
        {
            if (Router is not { } router)
                return;
            router.At(
                new Instant(world.Start.AddMilliseconds(world.Now).UtcTicks), TimeSpan.FromMilliseconds(world.Now));
            if (router.Recovered == Verdict.Episode)
                Verdict = Verdict with { Learners = StateParts.None };
            (router.Level, router.Quotas, router.RootKey) = (world.Level, world.Quotas, world.RootKey);
            router.OnVerdict(Verdict);
            input(router);
            router.Flush();
            // A few at a time, so that a crash finds the journal beginning anywhere.
            for (var step = 0; step < 3 && _deleted < Log.Needless; step++, _deleted++)
                Disk.Dequeue();
            if (Log.TakeWrite() is not [_, ..] events)
                return;
            Later(router, Delay(), () =>
            {
                events.ToList().ForEach(Disk.Enqueue);
                Later(router, 1, () => Do(_ => Log.OnWritten()));
            });
        }

        public void Send(Bytes32 to, TableMessage message)
        {
            var (other, bytes) = (world.Nodes.Single(node => node.Key == to), message.Encode());
            Assert.InRange(bytes.Length, 0, TableLimits.MessageBytesMax - 64);
            world.LaterCopyParts += message is TableMessage.InstallSnapshot { Offset: > 0 } ? 1 : 0;
            if (other.Side != Side || Loses(message) || world.Random.NextDouble() < world.Loss)
                return;
            var way = world.BytesPerSecond == 0 ? Delay() : (_lineFreeAt[other] = (1_000L * bytes.Length
                / world.BytesPerSecond) + Math.Max(world.Now + 1, _lineFreeAt.GetValueOrDefault(other))) - world.Now;
            world.After(Math.Max(way + Math.Max(Latency, other.Latency), other.DeafUntil - world.Now),
                () => other.Do(router => router.On(key, TableMessage.Decode(bytes)!)));
        }

        public void Reply(long ticket, Answer answer)
        {
            Assert.True(world._callers.Remove(ticket, out var caller), "a call has one answer");
            world.After(0, () => caller(answer));
        }

        public void Failed(string what, Exception fault) => Assert.Fail($"{what}: {fault}");

        int Delay() => world.Random.Next(1, world.Random.NextDouble() < world.Loss ? 3_000 : 8);

        void Later(RequestRouter life, int milliseconds, Action action) => world.After(milliseconds, () =>
        {
            if (Router == life)
                action();
        });

        void Tick(RequestRouter router)
        {
            router.Members = new([.. world.Active.Select(node => node.Key)],
                [.. world.Nodes.Except(world.Active).Select(node => node.Key)], world.AreFounders)
            { Expelled = [.. world.Nodes.Where(node => node.IsExpelled).Select(node => node.Key)] };
            Do(static one => one.OnTick());
            Later(router, 250, () => Tick(router));
        }
    }
}
