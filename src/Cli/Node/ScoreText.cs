namespace QuilActors.Cli.Node;

/// <summary>Prints a peer score term by term.</summary>
static class ScoreText
{
    public static void Explain(TextWriter output, ScoreView score)
    {
        var state = score.Connected ? score.Standing : $"{score.Standing}, not connected";
        Line(output, $"{(score.Name.Length > 0 ? score.Name + "  " : "")}{score.Peer}");
        Line(output, $"  score {Points(score.Total):0.00}  ({state})");
        foreach (var part in score.Parts)
            Line(output, $"    {part.Name,-20} {Points(part.Points),10:0.00}  {part.Cause}");
        Line(output, $"    {"all keys, uncapped",-20} {Points(score.KeysSum),10:0.00}");
        Line(output, $"    {"behaviour counter",-20} {Points(score.Behaviour),10:0.00}");
        foreach (var key in score.Keys)
        {
            var mesh = key.InMesh ? $"in mesh for {key.MeshSeconds:0} s" : "not in mesh";
            Line(output, $"  {key.Key}  weight {key.Weight:0.###}  {mesh}");
            Line(output, $"    messages  first {key.FirstDeliveries:0.##}  mesh {key.MeshDeliveries:0.##}");
            Line(output, $"    invalid   {key.InvalidMessages:0.##}");
            (string Name, double Value)[] terms =
                [("P1", key.P1), ("P2", key.P2), ("P3", key.P3), ("P3b", key.P3b), ("P4", key.P4)];
            output.WriteLine("    points    " + string.Join("  ", terms.Select(term =>
                string.Create(CultureInfo.InvariantCulture, $"{term.Name} {Points(term.Value):0.00}"))));
        }
    }

    /// <summary>Rounds without producing negative zero.</summary>
    static double Points(double value) => Math.Round(value, 2) is var rounded && rounded == 0 ? 0 : rounded;

    static void Line(TextWriter output, FormattableString line)
        => output.WriteLine(Plain.Line(line.ToString(CultureInfo.InvariantCulture)));
}
