using System.Globalization;
using QuilActors.Protocols.Scoring;

namespace QuilActors.Protocols.Admin;

/// <summary>Lists the terms of a peer score, each with its cause.</summary>
static class ScoreParts
{
    public static ScorePartView[] Of(ScoreReport report)
    {
        var keys = report.Keys;
        return
        [
            Part("P1 time in mesh", keys.Sum(key => key.Weight * key.P1), MeshTime(keys)),
            Part("P2 first deliveries", keys.Sum(key => key.Weight * key.P2),
                Count(keys.Sum(key => key.FirstDeliveries), "message") + " before any other peer"),
            Part("P3 mesh deliveries", keys.Sum(key => key.Weight * (key.P3 + key.P3b)), Join("no shortfall",
                keys.Where(key => key.P3 + key.P3b < 0).Select(key => $"too few messages on {key.Key}"))),
            Part("P4 invalid messages", keys.Sum(key => key.Weight * key.P4), Join("no invalid messages",
                keys.Where(key => key.InvalidMessages > 0)
                    .Select(key => $"{Count(key.InvalidMessages, "invalid message")} on {key.Key}"))),
            Part("P5 application", report.P5, Work(report)),
            Part("P6 shared address", report.P6, report.P6 < 0 ? "too many peers have its address" : "not crowded"),
            Part("P7 behaviour", report.P7, Count(report.Behaviour, "broken promise") + " or early grafts"),
        ];
    }

    static ScorePartView Part(string name, double points, string cause) => new(name, points) { Cause = cause };

    static string MeshTime(IReadOnlyList<KeyScore> keys) => keys.Count(key => key.InMesh) is > 0 and var meshes
        ? $"in the mesh of {Count(meshes, "topic")} for up to {(long)keys.Max(key => key.MeshSeconds)} s"
        : "in no mesh";

    static string Work(ScoreReport report)
    {
        var work = report.Work;
        (double Count, string Noun)[] counts =
        [
            (work.WrongProofs, "wrong proof"), (work.WrongFrames, "wrong frame"), (work.WrongBlocks, "wrong block"),
            (work.ValidProofs, "valid proof"),
        ];
        return Join("no verified work", counts.Where(one => one.Count > 0).Select(one => Count(one.Count, one.Noun))
            .Concat(report.P5 == report.WorkPoints ? [] : ["a value that the embedding program has set"]));
    }

    static string Count(double count, string noun)
    {
        var number = count.ToString(count < 0.1 ? "0.##" : "0.#", CultureInfo.InvariantCulture);
        return number == "1" ? $"1 {noun}" : $"{number} {noun}s";
    }

    static string Join(string none, IEnumerable<string> causes) => string.Join(", ", causes.DefaultIfEmpty(none));
}
