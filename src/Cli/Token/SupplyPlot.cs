using System.Text;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Token;

/// <summary>Draws a projection as SVG: daily issuance and stored data on logarithmic scales, and supply on a linear
/// scale with a line at two billion.</summary>
static class SupplyPlot
{
    const int Width = 800;
    const int Height = 230;
    const int Left = 90;
    const int Top = 34;
    const int Points = 200;
    const int MarksMax = 5;
    const double Line = 2e9;

    /// <param name="at">The projection.</param>
    /// <param name="other">The projection under the next emission generation; null if there is none.</param>
    /// <param name="days">The number of days to plot.</param>
    public static string Draw(Func<int, SupplyPoint> at, Func<int, SupplyPoint>? other, int days)
    {
        SupplyPoint[] points = [.. Enumerable.Range(0, Points + 1).Select(i => at((int)((long)i * days / Points)))];
        SupplyPoint[] others = other is null ? [] : [.. points.Select(point => other(point.Day))];
        var panels = new List<string>
        {
            Panel("QUIL issued a day", points, others, static point => point.PerDay, isLog: true, null),
            Panel("QUIL", points, others, static point => point.Supply, isLog: false, Line),
        };
        if (points[0].WorldGib > 0)
            panels.Insert(0, Panel("GiB stored", points, [], static point => point.WorldGib, isLog: true, null));
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {Width} {panels.Count * Height + 20}"
             font-family="sans-serif" font-size="12" fill="#444">
            <rect width="100%" height="100%" fill="#fff"/>

            """);
        for (var i = 0; i < panels.Count; i++)
            text.Append(CultureInfo.InvariantCulture, $"<g transform=\"translate(0 {i * Height})\">{panels[i]}</g>\n");
        text.Append(CultureInfo.InvariantCulture, $"<text x=\"{Left}\" y=\"{panels.Count * Height + 8}\">");
        text.Append(CultureInfo.InvariantCulture, $"from {SupplyProjection.Start:yyyy-MM-dd}, years below each curve");
        text.Append(other is null ? "" : "; dashed: difficulty of 10^8 or more").Append("</text></svg>\n");
        return text.ToString();
    }

    static string Panel(
        string title, SupplyPoint[] points, SupplyPoint[] others, Func<SupplyPoint, double> value, bool isLog,
        double? line)
    {
        var values = points.Concat(others).Select(value).Concat(line is { } extra ? [extra] : []).ToList();
        var low = isLog ? Math.Floor(Math.Log10(values.Min())) : 0;
        var top = isLog ? Math.Max(low + 1, Math.Log10(values.Max())) : values.Max();
        var step = isLog ? Math.Ceiling((top - low) / MarksMax) : Step(top / MarksMax);
        var high = low + step * Math.Ceiling((top - low) / step);
        var days = Math.Max(1, points[^1].Day);
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"<text x=\"{Left}\" y=\"20\" font-weight=\"bold\">{title}</text>\n");
        for (var mark = low; mark <= high; mark += step)
        {
            var label = Short(isLog ? Math.Pow(10, mark) : mark);
            text.Append(CultureInfo.InvariantCulture,
                $"<path d=\"M{Left} {Y(mark):0.#}H{Width - 20}\" stroke=\"#ddd\"/>");
            text.Append(CultureInfo.InvariantCulture,
                $"<text x=\"{Left - 8}\" y=\"{Y(mark) + 4:0.#}\" text-anchor=\"end\">{label}</text>\n");
        }
        for (var year = 0; year * 365 <= days; year += Math.Max(1, days / 365 / 10))
            text.Append(CultureInfo.InvariantCulture,
                $"<text x=\"{X(year * 365):0.#}\" y=\"{Height - 8}\" text-anchor=\"middle\">{year}</text>");
        if (line is { } at)
            text.Append(CultureInfo.InvariantCulture,
                $"<path d=\"M{Left} {Y(at):0.#}H{Width - 20}\" stroke=\"#b33\" stroke-dasharray=\"2 4\"/>\n");
        Curve(others, "stroke=\"#27c\" stroke-dasharray=\"6 4\"");
        Curve(points, "stroke=\"#27c\" stroke-width=\"2\"");
        return text.ToString();

        double X(double day) => Left + (Width - 20 - Left) * day / days;

        double Y(double scaled) => Height - 24 - (Height - 24 - Top) * (scaled - low) / (high - low);

        void Curve(SupplyPoint[] of, string style)
        {
            if (of.Length == 0)
                return;
            text.Append("<polyline fill=\"none\" ").Append(style).Append(" points=\"");
            foreach (var point in of)
            {
                var scaled = isLog ? Math.Log10(value(point)) : value(point);
                text.Append(CultureInfo.InvariantCulture, $"{X(point.Day):0.#},{Y(scaled):0.#} ");
            }
            text.Append("\"/>\n");
        }
    }

    /// <summary>Rounds up to 1, 2 or 5 times a power of ten.</summary>
    static double Step(double least)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(least)));
        return power * (least <= power ? 1 : least <= 2 * power ? 2 : least <= 5 * power ? 5 : 10);
    }

    static string Short(double number) => number switch
    {
        >= 1e9 => (number / 1e9).ToString("0.##", CultureInfo.InvariantCulture) + " bn",
        >= 1e6 => (number / 1e6).ToString("0.##", CultureInfo.InvariantCulture) + " M",
        >= 1e3 => (number / 1e3).ToString("0.##", CultureInfo.InvariantCulture) + " k",
        _ => number.ToString("0.##", CultureInfo.InvariantCulture),
    };
}
