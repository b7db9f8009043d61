using System.IO.Compression;
using System.Text.Json;
using QuilActors.Bench.S3;

namespace QuilActors.Bench.Processes;

/// <summary>The mean time of one client's signed invocations of a warm Node.js function.</summary>
static class LambdaRow
{
    const string Script = "function.js", Functions = "/2015-03-31/functions";
    const int Rounds = 5, CallsPerRound = 1_500, WarmUpRounds = 4;

    static readonly Content Event = new("""{"name":"Ada"}"""u8.ToArray());

    public static BenchResult[] WarmTime(Testbed testbed, Goal goal)
    {
        using var bare = testbed.StartBare(Script);
        using var nginx = testbed.StartNginx(bare);
        using var node = testbed.Network.Connect(service: "lambda");
        using var peer = nginx is null ? null : testbed.Network.Connect(nginx.Url, "lambda");
        node.Post(Functions, new Content(JsonSerializer.SerializeToUtf8Bytes(new
        {
            FunctionName = "greet",
            Runtime = "nodejs20.x",
            Handler = "function.handler",
            Role = "none",
            Code = new { ZipFile = Zip(Path.Combine(testbed.AppFolder, Script)) },
        })));
        Compare(WarmUpRounds);
        return Compare(Rounds);

        BenchResult[] Compare(int rounds) => goal.Compare(
            rounds, () => MicrosecondsPerCall(node), peer is null ? null : () => MicrosecondsPerCall(peer));
    }

    static double MicrosecondsPerCall(S3Client client) => HttpLoad.Time(() =>
    {
        for (var call = 0; call < CallsPerRound; call++)
        {
            if (client.Post($"{Functions}/greet/invocations", Event) is not """{"hello":"Ada"}""" and var wrong)
                throw new InvalidOperationException($"the benchmark is void: the function returned {wrong}");
        }
    }).TotalMicroseconds / CallsPerRound;

    static byte[] Zip(string file)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
            zip.CreateEntryFromFile(file, Script);
        return bytes.ToArray();
    }
}
