using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Until when a version cannot be deleted.</summary>
/// <param name="IsCompliance">Compliance mode, which nobody can bypass. Governance mode can be bypassed on request by a
/// caller with that permission.</param>
/// <param name="Until">To the millisecond.</param>
sealed record Retention(bool IsCompliance, Instant Until)
{
    public const string Governance = "GOVERNANCE", Compliance = "COMPLIANCE";

    public string Mode => IsCompliance ? Compliance : Governance;

    /// <summary>Null for the empty text, which says that there is none.</summary>
    public static Retention? Read(string? text)
        => text?.Split(' ') is [var mode, var until] && IsoTime.Read(until) is { } time
            ? new Retention(mode == Compliance, time) : null;

    public bool Binds(Instant now, bool bypasses) => now < Until && (IsCompliance || !bypasses);

    /// <summary>While a retention applies, it can only be extended.</summary>
    public bool MayBecome(Retention? next, Instant now, bool bypasses)
        => !Binds(now, bypasses) || (next?.IsCompliance == IsCompliance && next.Until >= Until);

    public string ToText() => string.Create(CultureInfo.InvariantCulture, $"{Mode} {IsoTime.Write(Until)}");
}
