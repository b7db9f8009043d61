using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>Formats amounts, times and sizes for people; JSON has the exact values.</summary>
static class Units
{
    public static string Quil(UInt128 units) => Amounts.Quil(units);

    /// <summary>Date and time in the local time zone, as the dashboard shows them.</summary>
    public static string Time(Instant time) => Time(time, TimeZoneInfo.Local);

    public static string Time(Instant time, TimeZoneInfo zone)
        => TimeZoneInfo.ConvertTimeFromUtc(new DateTime(time.Ticks, DateTimeKind.Utc), zone)
            .ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>A count with its noun: 1 block, 2 blocks.</summary>
    public static string Count(long number, string one)
        => string.Create(CultureInfo.InvariantCulture, $"{number} {one}{(number == 1 ? "" : "s")}");

    public static string Bytes(double bytes)
    {
        string[] names = ["B", "KiB", "MiB", "GiB", "TiB"];
        var index = 0;
        for (; bytes >= 1024 && index < names.Length - 1; index++)
            bytes /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{bytes.ToString(index == 0 ? "0" : "0.0",
            CultureInfo.InvariantCulture)} {names[index]}");
    }

    /// <summary>Q32.32 as a decimal number with two places.</summary>
    public static string Score(UInt128 score)
        => string.Create(CultureInfo.InvariantCulture, $"{score >> 32}.{(ulong)(score & 0xffff_ffff) * 100 >> 32:D2}");

    public static string Duration(TimeSpan span) => span switch
    {
        { TotalDays: >= 1 } => $"{(int)span.TotalDays}d {span.Hours}h",
        { TotalHours: >= 1 } => $"{(int)span.TotalHours}h {span.Minutes}m",
        { TotalMinutes: >= 1 } => $"{(int)span.TotalMinutes}m {span.Seconds}s",
        _ => string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds:0.0}s"),
    };
}
