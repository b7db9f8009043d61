using System.Diagnostics;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Oblivious;

/// <summary>The scan against the speed of memory, transfers against that of AES, and whole lookups in a table of a
/// million records.</summary>
sealed class ObliviousSuite : IBenchSuite, IRecordSource
{
    const int Rounds = 5;
    const int Million = 1_000_000;
    const int Lookups = 31;

    public string Name => "oblivious";

    public static void Require(bool isRight)
    {
        if (!isRight)
            throw new InvalidOperationException("the benchmark is void: a result is wrong");
    }

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        var sealedCount = Environment.GetEnvironmentVariable("QUIL_SOAK") == "1" ? Million : 10_000;
        note($"kernel {ByteMatrix.Fastest}; the table is laid out for {Million} records, of which {sealedCount} are "
            + "sealed (all with QUIL_SOAK=1); random bytes, which cost a lookup the same, stand for the others");
        return [.. Scan(), .. Transfers(), .. LookUp(sealedCount)];
    }

    // The server gets its table ready made.
    public IEnumerable<KeyedRecord>? Records(Func<ulong, bool> isWanted, int countMax) => null;

    public IReadOnlyList<byte[]>? ListOf(string name) => null;

    static BenchResult[] Scan()
    {
        const int Columns = 20_800, Rows = 16_000;
        var (matrix, query) = (new byte[Rows * Columns], new uint[Columns]);
        var (fast, slow, chance) = (new uint[Rows], new uint[Rows], new Aes128(new byte[Aes128.BlockBytes]));
        chance.Stream(0, matrix.AsSpan());
        chance.Stream(0, query.AsSpan());
        var rates = Array.ConvertAll(Interleaved.Medians(Rounds,
            () => Require(ReadAll(matrix) != 0),
            () => ByteMatrix.Multiply(matrix, Columns, query, fast, ByteMatrix.Fastest),
            () => ByteMatrix.Multiply(matrix, Columns, query, slow, ScanKernel.Scalar)), s => matrix.Length / s / 1e9);
        Require(fast.SequenceEqual(slow));
        var read = new BenchResult("read-bandwidth", rates[0], "GB/s");
        return [read, new BenchResult("pir-scan", rates[1], "GB/s").To(read).AtLeast(0.55),
            new BenchResult("pir-scan-scalar", rates[2], "GB/s").To(read)];
    }

    // In four streams, as the scan reads.
    static ulong ReadAll(byte[] bytes)
    {
        var vectors = MemoryMarshal.Cast<byte, Vector<ulong>>(bytes);
        var (sum, quarter) = (Vector<ulong>.Zero, vectors.Length / 4);
        for (var i = 0; i < quarter; i++)
            sum ^= vectors[i] ^ vectors[i + quarter] ^ vectors[i + 2 * quarter] ^ vectors[i + 3 * quarter];
        return Vector.Sum(sum);
    }

    static BenchResult[] Transfers()
    {
        var load = new TransferLoad();
        var rates = Interleaved.Rates(
            Rounds, AesFloor, () => load.Run(hashes: true), () => load.SenderRate, () => load.Run(hashes: false));
        var floor = new BenchResult("aes-floor", rates[0] / Million, "M/s");
        return [floor, new BenchResult("ot-random", rates[1] / Million, "M/s").To(floor).AtLeast(0.4),
            new BenchResult("ot-random-sender-cpu", rates[2] / Million, "M/s").To(floor),
            new BenchResult("ot-correlated", rates[3] / Million, "M/s").To(floor)];
    }

    /// <summary>Transfers a second if a side did nothing but draw its 64 bytes of AES-CTR for each.</summary>
    static double AesFloor()
    {
        const int Times = 1 << 15;
        var (cipher, bytes, begun) = (new Aes128(new byte[Aes128.BlockBytes]), new byte[16 << 10], ThreadTime.Seconds);
        for (var i = 0ul; i < Times; i++)
            cipher.Stream(i << 32, bytes.AsSpan());
        return Times * bytes.Length / 64.0 / (ThreadTime.Seconds - begun);
    }

    BenchResult[] LookUp(int sealedCount)
    {
        Entropy entropy = RandomNumberGenerator.GetBytes;
        KeyedRecord[] records
            = [.. Enumerable.Range(0, Million).Select(static i => new KeyedRecord((ulong)i, BitConverter.GetBytes(i)))];
        var (layout, begun) = (TableLayout.For(default, records, 0), ThreadTime.Seconds);
        var epoch = new Epoch(KeyRange.All, layout, records[..sealedCount], entropy, default);
        while (epoch.Main is null)
            epoch.BuildOn();
        var (built, milliseconds) = (ThreadTime.Seconds - begun, new List<double>());
        var server = new ObliviousServer(this, new ObliviousLimits(), entropy);
        server.Add(epoch);
        Loopback.Run(line =>
        {
            while (line.Receive() is { Length: > 0 } request)
                line.Send(server.Answer(request, default));
        }, line =>
        {
            var client = new KeyedClient(KeyRange.All, entropy);
            while (client.Request is { } request)
            {
                line.Send(request);
                Require(client.Take(line.Receive()) == ObliviousStatus.Ok);
            }
            foreach (var record in records[..Lookups])
            {
                var watch = Stopwatch.StartNew();
                var lookup = client.Ask(record.Key);
                line.Send(lookup.Request);
                Require(record.Bytes.SequenceEqual(lookup.Open(line.Receive()).Record));
                milliseconds.Add(watch.Elapsed.TotalMilliseconds);
            }
            line.Send([]);
        });
        return [new("lookup-1m", Interleaved.Median(milliseconds), "ms"),
            new("lookup-1m-traffic", (layout.QueryBytes + layout.AnswerBytes) / 1e3, "kB"),
            new("table-1m", layout.MatrixBytes / 1e6, "MB"), new("hint-1m", layout.HintBytes / 1e6, "MB"),
            new($"build-1m-sealing-{sealedCount}", built, "s")];
    }
}
