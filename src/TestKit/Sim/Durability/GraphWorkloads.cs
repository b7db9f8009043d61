using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Racing graph transactions: transfers between accounts, and bookings of seats. A transfer also records both
/// of its amounts, so a lost update is detected even if it keeps the sum.</summary>
sealed class GraphWorkloads
{
    public const string SumKept = "transfers-keep-sum", BookedOnce = "seats-booked-once";
    public const string Survive = "transactions-survive";
    public const string Transferred = "transfer-made", Booked = "seat-booked", Refused = "seat-refused";

    const string Subject = "graph";
    const long Opening = 250;

    static readonly Term Balance = Term.Iri("urn:balance"), Holder = Term.Iri("urn:holder");
    static readonly Term[] Accounts = [.. "abcd".Select(static name => Term.Iri($"urn:account:{name}"))];

    readonly Cluster _cluster;
    readonly GraphClient _client;

    /// <summary>The amounts and bookings that were acknowledged or read. Every later read must have them.</summary>
    readonly HashSet<Quad> _known = [];

    public GraphWorkloads(Cluster cluster, GraphClient client)
    {
        (_cluster, _client) = (cluster, client);
        cluster.SetUp("accounts", node => client.LoadAsync(
            node, Accounts.Select(static account => new Quad(account, Balance, Term.Of(Opening)))));
        cluster.Audits.Add(async () => (await Task.WhenAll(cluster.Nodes.Select(ReadAsync)))
            .FirstOrDefault(read => !read.IsOk) is { } failed ? $"the graph is unreadable: {failed}" : null);
    }

    public void AddTransfers(WorkloadSettings settings)
        => _cluster.AddClients(settings, random => RaceAsync(random, () => TransferAsync(random)));

    public void AddSeats(WorkloadSettings settings) => _cluster.AddClients(settings, random =>
    {
        var seat = Term.Iri(_cluster.NewName("urn:seat:"));
        return RaceAsync(random, () => BookAsync(_cluster.Pick(random), seat));
    });

    static long NumberOf(Quad quad) => long.Parse(quad.Object.Text, CultureInfo.InvariantCulture);

    static string? Imbalance(List<Quad> quads)
    {
        foreach (var account in Accounts)
        {
            var balances = quads.FindAll(quad => quad.Subject.Equals(account)).ConvertAll(NumberOf);
            var expected = Opening + quads.Where(quad => quad.Predicate.Equals(account)).Sum(NumberOf);
            if (balances.Count != 1 || balances[0] != expected)
                return $"{account} has the balances [{string.Join(", ", balances)}], but its transfers give {expected}";
        }
        var sum = quads.Where(static quad => quad.Predicate.Equals(Balance)).Sum(NumberOf);
        return sum == Opening * Accounts.Length ? null : $"the balances sum to {sum}";
    }

    static string? DoubleBooking(List<Quad> quads) => quads.Where(static quad => quad.Predicate.Equals(Holder))
        .GroupBy(static quad => quad.Subject).Where(static seat => seat.Count() > 1)
        .Select(static seat => $"{seat.Key} has {seat.Count()} holders").FirstOrDefault();

    async Task RaceAsync(SimRandom random, Func<Task> write)
    {
        var writes = Task.WhenAll(write(), write());
        await _cluster.SleepAsync(random.Below(30) / 1e3);
        await ReadAsync(_cluster.Pick(random));
        await writes;
    }

    async Task TransferAsync(SimRandom random)
    {
        var (pair, amount) = (random.Shuffle(Accounts)[..2], 1 + random.Below(50));
        var transfer = Term.Iri(_cluster.NewName("urn:transfer:"));
        var inserted = await WriteAsync(_cluster.Pick(random), transfer, quads =>
        {
            Quad[] old = [.. quads.Where(quad => quad.Subject.Equals(pair[0]) || quad.Subject.Equals(pair[1]))];
            return (old, old.SelectMany(Move).ToArray());
        });
        if (inserted is not null)
            _cluster.World.Hit(Transferred);

        IEnumerable<Quad> Move(Quad balance)
        {
            long change = balance.Subject.Equals(pair[0]) ? -amount : amount;
            yield return balance with { Object = Term.Of(NumberOf(balance) + change) };
            yield return new Quad(transfer, balance.Subject, Term.Of(change));
        }
    }

    async Task BookAsync(SimNode node, Term seat)
    {
        Quad[] none = [], booking = [new(seat, Holder, Term.Literal(_cluster.NewName("guest-")))];
        var inserted = await WriteAsync(
            node, seat, quads => (none, quads.Exists(quad => quad.Subject.Equals(seat)) ? none : booking));
        if (inserted is not null)
            _cluster.World.Hit(inserted.Length > 0 ? Booked : Refused);
    }

    async Task<Quad[]?> WriteAsync(SimNode node, Term name, Func<List<Quad>, (Quad[], Quad[])> change)
    {
        var write = _cluster.Begin(Subject, OperationKind.Write, node, name.Text);
        var inserted = await _client.UpdateAsync(node, change);
        Finish(write, inserted);
        return inserted;
    }

    async Task<Operation> ReadAsync(SimNode node)
    {
        var (read, required) = (_cluster.Begin(Subject, OperationKind.Read, node), _known.ToList());
        var quads = await _client.ReadAsync(node);
        Finish(read, quads);
        if (quads is null)
            return read;
        _cluster.Check(SumKept, Subject, Imbalance(quads));
        _cluster.Check(BookedOnce, Subject, DoubleBooking(quads));
        _cluster.Check(Survive, Subject, required.Except(quads).Select(one => $"{read} lacks {one}").FirstOrDefault());
        return read;
    }

    void Finish(Operation operation, IEnumerable<Quad>? seen)
    {
        operation.Finish(seen is null ? OperationResult.Unknown : OperationResult.Ok, _cluster.World.Now);
        _known.UnionWith((seen ?? []).Where(static quad => !quad.Predicate.Equals(Balance)));
    }
}
