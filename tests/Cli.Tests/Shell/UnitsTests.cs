using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Shell;

public sealed class UnitsTests
{
    [Theory]
    [InlineData("0", "0.0000 QUIL")]
    [InlineData("8000000000", "1.0000 QUIL")]
    [InlineData("7999999999", "0.999999999875 QUIL")]
    [InlineData("400000000000", "50.0000 QUIL")]
    [InlineData("340282366920938463463374607431768211455", "42535295865117307932921825928.971026431875 QUIL")]
    public void Amounts_are_exact(string units, string text)
        => Assert.Equal(text, Units.Quil(UInt128.Parse(units, System.Globalization.CultureInfo.InvariantCulture)));

    [Theory]
    [InlineData(8_000_000_000, "1.0000 QUIL")]
    [InlineData(987_600_000, "0.12345 QUIL")]
    [InlineData(1, "0.000000000125 QUIL")]
    public void A_payment_is_shown_exactly(ulong units, string text) => Assert.Equal(text, Units.Quil(units));

    [Theory]
    [InlineData(0, "0 B")]
    [InlineData(1023, "1023 B")]
    [InlineData(1536, "1.5 KiB")]
    [InlineData(20971520, "20.0 MiB")]
    public void Sizes_use_powers_of_two(double bytes, string text) => Assert.Equal(text, Units.Bytes(bytes));

    [Fact]
    public void Times_are_shown_in_the_zone_of_the_viewer() => Assert.Equal("2026-02-01 01:35:09", Units.Time(
        new(new DateTime(2026, 1, 31, 20, 5, 9).Ticks),
        TimeZoneInfo.CreateCustomTimeZone("India", TimeSpan.FromHours(5.5), null, null)));

    [Fact]
    public void Scores_are_q32_32() => Assert.Equal("2.50", Units.Score((UInt128)5 << 31));
}
