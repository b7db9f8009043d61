using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rows of a service table with one app, in which a test plays the part of the actors.</summary>
sealed class ActorWorld
{
    public const string Name = "shop", Orders = "orders", Queue = "app-shop-actors.fifo";

    public static readonly ActorKey Ann = new("Cart", "ann");

    readonly Account _account = new(default, new byte[32]);
    readonly Random _random = new(1);

    public ActorWorld() => Deploy();

    public Rows Rows { get; set; } = Rows.Empty;

    public long Now { get; private set; } = 1_800_000_000_000;

    public DeployedApp App { get; private set; } = null!;

    public int Level { get; set; } = ChainLevel.Highest;

    public void Deploy(string name = Name)
    {
        AppBinding[] bindings = [new("CARTS", BindingKind.Actor, "Cart"), new("ORDERS", BindingKind.Queue, Orders)];
        Ask(AppCalls.Deploy(new() { Name = name, Main = "index.js", Bindings = bindings }));
        App = AppCalls.ReadApp(Ask(AppCalls.Get(name)));
    }

    /// <exception cref="Refusal">The call was refused, and has changed nothing.</exception>
    public Answer Ask(Call call)
    {
        var tx = NewTransaction(call.User);
        var answer = Answer.Of(ServiceDispatcher.Run(tx, call));
        int[] sizes = [call.Input.Length, answer.Output.Length, tx.Changes.Sum(change => change.Bytes)];
        Assert.InRange(sizes.Max(), 0, TableLimits.CallBytesMax);
        Rows = tx.Rows;
        return answer;
    }

    public void Skip(int seconds)
    {
        Now += seconds * 1_000L;
        var tx = NewTransaction(Call.Root);
        while (Alarms.TakeDue(tx) is var (kind, name))
            ServiceDispatcher.FireAlarm(tx, kind, name);
        Rows = tx.Rows;
    }

    public ActorState Load(ActorKey? actor = null)
        => ActorCalls.Read<ActorState>(Ask(ActorCalls.Load(App, actor ?? Ann)));

    public ActorRequest NewCall(ActorKey? actor = null)
        => new(new(actor ?? Ann, "add", []), new(Now, $"{_random.NextInt64()}"));

    public ActorRequest[] Receive()
        => [.. TriggerJson.Default.Decode<ReceiveResponse>(Ask(TriggerCalls.Receive(App, Queue, 10))).Messages
            .Select(one => new ActorRequest(ActorMessage.OfQueueBody(one.Body, one.Hops), Queued: one.Ref))];

    public Method Begin(ActorRequest? request = null)
        => new(this, new ActorTransaction(Load(request?.Message.Actor), request ?? NewCall()));

    public int Count(string queue)
    {
        var tx = NewTransaction(Call.Root);
        return new Messages(tx, tx.Get<QueueRow>(QueueRow.Prefix + queue)!).Count;
    }

    TableTransaction NewTransaction(string user)
        => new(Rows, _account, Now, count => _random.GetItems("0123456789"u8, count), RowJson.Of)
        { User = user, Level = Level };

    /// <summary>A method that is running.</summary>
    public sealed record Method(ActorWorld World, ActorTransaction Transaction)
    {
        public GuestMessage? Ask(object head, string body = "") => Transaction.OnHostCall(
            new HostCall(World.App, new(Encoding.UTF8.GetBytes($"{JsonSerializer.Serialize(head)}\n{body}"))));

        public string Read(object head) => Encoding.UTF8.GetString(Ask(head)!.Value.Body.Span);

        public Method Do(object head, string body = "")
        {
            Assert.NotNull(Ask(head, body));
            return this;
        }

        public Method Put(string key, string json = "1") => Do(new { op = "storage.put", key }, json);

        public Method SetAlarm(int seconds)
            => Do(new { op = "storage.setAlarm", time = World.Now + (seconds * 1_000) });

        public Method Order() => Do(new { op = "queue.send", binding = "ORDERS", messages = new { body = "x" } });

        public Method Send(string id = "bob", string method = "add", string arguments = "[]")
            => Do(new { op = "actor.send", binding = "CARTS", id, method }, arguments);

        public ActorCommitResult Commit(ActorReply? reply = null) => ActorCalls.Read<ActorCommitResult>(
            World.Ask(ActorCalls.Commit(World.App, Transaction.ToCommit(reply ?? ActorReply.Done))));
    }
}
