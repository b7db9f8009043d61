using System.Globalization;

namespace QuilActors.Protocols.Ledger;

/// <summary>Writes amounts for people. None is rounded, so each can be typed in again.</summary>
static class Amounts
{
    /// <summary>The number of QUIL, with four to twelve decimals.</summary>
    public static string Number(UInt128 units)
    {
        var (whole, rest) = UInt128.DivRem(units, Emission.UnitsPerQuil);
        return string.Create(
            CultureInfo.InvariantCulture, $"{whole}{(decimal)rest / Emission.UnitsPerQuil:.0000########}");
    }

    public static string Quil(UInt128 units) => $"{Number(units)} QUIL";
}
