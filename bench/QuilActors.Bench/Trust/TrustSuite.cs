using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Bench.S3;
using QuilActors.Cli.Shell;

namespace QuilActors.Bench.Trust;

/// <summary>The cost of encryption at rest. Two networks, one with it and one without, get the same load in turns. Each
/// has one node, so that replication does not hide the cost.</summary>
sealed class TrustSuite : IBenchSuite
{
    const string Put = "encrypted-put", Query = "encrypted-query";
    const int WarmUpPairs = 10, Pairs = 41, PutsEach = 200, People = 50_000, Cities = 100;
    const double Bar = 1.15;

    public string Name => "trust";

    public IReadOnlyList<string> Rows => [Put, Query];

    public IReadOnlyList<BenchResult> Run(Action<string> note) => Run(Rows, note);

    public IReadOnlyList<BenchResult> Run(IReadOnlyList<string> rows, Action<string> note)
    {
        note("starting two local networks");
        using var encrypted = new Subject("encrypted");
        using var plain = new Subject("plain", "--set", "quil.encryption.at-rest=off");
        var results = new List<BenchResult>();
        if (rows.Contains(Query))
        {
            note($"loading and querying {4 * People} statements");
            encrypted.LoadGraph();
            plain.LoadGraph();
            results.AddRange(Compare(Query, "plain-query", encrypted.QueryMilliseconds, plain.QueryMilliseconds));
        }
        if (rows.Contains(Put))
        {
            note("putting objects of 1 kB");
            results.AddRange(Compare(Put, "plain-put", encrypted.PutMilliseconds, plain.PutMilliseconds));
        }
        return results;
    }

    /// <summary>The ratio is the median of the pairs, whose two sides take turns in going first.</summary>
    static BenchResult[] Compare(string name, string against, Func<double> encrypted, Func<double> plain)
    {
        var pairs = new List<(double Encrypted, double Plain)>();
        for (var pair = 0; pair < WarmUpPairs + Pairs; pair++)
        {
            double? plainFirst = pair % 2 == 0 ? plain() : null;
            pairs.Add((encrypted(), plainFirst ?? plain()));
        }
        pairs.RemoveRange(0, WarmUpPairs);
        return
        [
            new BenchResult(name, Interleaved.Median(pairs.Select(static one => one.Encrypted)), "ms",
                Interleaved.Median(pairs.Select(static one => one.Encrypted / one.Plain)), against).AtMost(Bar),
            new(against, Interleaved.Median(pairs.Select(static one => one.Plain)), "ms"),
        ];
    }

    sealed class Subject : IDisposable
    {
        readonly Content _content = new(RandomNumberGenerator.GetBytes(1_000));
        readonly LocalNetwork _network;
        readonly S3Client _s3;
        readonly HttpClient _admin;
        int _objects, _rounds;

        public Subject(string state, params string[] upOptions)
        {
            _network = new(nodes: 1, upOptions);
            (_s3, _admin) = (_network.Connect(), new(UnixSocketHandler.To(_network.FirstNode.AdminSocket)));
            if ($"{_network.Ask("encryption", "status")["data"]}" != state)
            {
                Dispose();
                throw new InvalidOperationException($"the benchmark is void: the node is not {state}");
            }
            _s3.CreateBucket("trust");
        }

        public void LoadGraph()
        {
            var file = Path.Combine(_network.Folder, "people.ttl");
            File.WriteAllLines(file, Enumerable.Range(0, People).Select(static i
                => $"<urn:p{i}> <urn:name> 'Person {i}'; <urn:rank> {i}; <urn:city> <urn:c{i % Cities}>; "
                + $"<urn:knows> <urn:p{(7_919 * i + 1) % People}> ."));
            LocalNetwork.RunIn(_network.Folder, "hg", "load", file);
        }

        public double PutMilliseconds()
            => 1_000 / S3Suite.Rate(PutsEach, () => _s3.Put($"/trust/{Interlocked.Increment(ref _objects)}", _content));

        /// <summary>The mean of a lookup, a join, a range and an aggregate. Each round asks for other people.</summary>
        public double QueryMilliseconds()
        {
            var (city, rank, begun) = (++_rounds % Cities, 900 * _rounds, Stopwatch.GetTimestamp());
            (string Text, int Rows)[] queries =
            [
                ($"SELECT * {{ <urn:p{rank}> ?p ?o }}", 4),
                ($"SELECT * {{ ?a <urn:city> <urn:c{city}>; <urn:knows> ?b . ?b <urn:name> ?name }}", People / Cities),
                ($"SELECT * {{ ?a <urn:rank> ?r; <urn:name> ?n FILTER(?r >= {rank} && ?r < {rank + 200}) }}", 200),
                ("SELECT ?city (COUNT(*) AS ?n) { ?a <urn:city> ?city } GROUP BY ?city", Cities),
            ];
            foreach (var (text, rows) in queries)
            {
                if (Blocking.Get(AskAsync(text)).AsSpan().Count('\n') != 1 + rows)
                    throw new InvalidOperationException($"the benchmark is void: {text} has other rows");
            }
            return Stopwatch.GetElapsedTime(begun).TotalMilliseconds / queries.Length;
        }

        public void Dispose()
        {
            _admin.Dispose();
            _s3.Dispose();
            _network.Dispose();
        }

        async Task<string> AskAsync(string query)
        {
            using var body = new StringContent(query, Encoding.UTF8, "application/sparql-query");
            using var response = await _admin.PostAsync("http://localhost/api/v1/sparql?format=csv", body);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
    }
}
