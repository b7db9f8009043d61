using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>A column of a table.</summary>
/// <param name="Value">The full value, as pipes and <c>-o wide</c> get it.</param>
/// <param name="Short">An abbreviation, used if the table is wider than the terminal.</param>
sealed record Column<T>(
    string Title, Func<T, string> Value, bool Right = false, bool WideOnly = false, Func<T, string>? Short = null)
{
    /// <summary>A column of timestamps: local time on a terminal, otherwise RFC 3339.</summary>
    public Column(string title, Func<T, Instant?> time)
        : this(title, item => time(item) is { } known ? InstantConverter.ToText(known) : "")
        => OnTerminal = item => time(item) is { } known ? Units.Time(known) : "";

    /// <summary>The value as a terminal shows it.</summary>
    public Func<T, string> OnTerminal { get; init; } = Value;
}
