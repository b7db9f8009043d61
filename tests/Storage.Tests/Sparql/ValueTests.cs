using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class ValueTests
{
    [Theory]
    [InlineData("YEAR('2020-01-01+02:00'^^xsd:date)", "2020")]
    [InlineData("xsd:date('2024-06-15T00:30:00+02:00'^^xsd:dateTime)", "2024-06-15+02:00")]
    [InlineData("xsd:gMonthDay('2024-02-29'^^xsd:date)", "--02-29")]
    [InlineData("xsd:dateTime('1999-12-31T24:00:00-00:00')", "2000-01-01T00:00:00Z")]
    [InlineData("xsd:date('1900-02-29')", "error")]
    [InlineData("xsd:time('10:00:00+14:01')", "error")]
    [InlineData("xsd:dateTimeStamp('2020-01-01T00:00:00')", "error")]
    [InlineData("SECONDS('2020-01-01T00:30:01.123456789Z'^^xsd:dateTime)", "1.123456789")]
    [InlineData("TIMEZONE('10:00:00-05:30'^^xsd:time)", "-PT5H30M")]
    [InlineData("'2020-01-31'^^xsd:date + 'P1M'^^xsd:duration", "2020-02-29")]
    [InlineData("'2020-03-01T10:00:00Z'^^xsd:dateTime - 'P18Y'^^xsd:duration", "2002-03-01T10:00:00Z")]
    [InlineData("'0001-01-01'^^xsd:date - 'P367D'^^xsd:duration", "-0001-12-31")]
    [InlineData("'999999999-12-31'^^xsd:date + 'P1D'^^xsd:duration", "error")]
    [InlineData("'00:00:00'^^xsd:time - 'PT0.5S'^^xsd:duration", "23:59:59.5")]
    [InlineData("'2020-03-01T10:00:00Z'^^xsd:dateTime - '2020-01-01T00:00:00Z'^^xsd:dateTime", "P60DT10H")]
    [InlineData("'2020-01-01T00:00:00Z'^^xsd:dateTimeStamp > '2019-01-01T00:00:00Z'^^xsd:dateTime", "true")]
    [InlineData("'2020'^^xsd:gYear != '1999'^^xsd:gYear", "true")]
    [InlineData("'10:00:00+02:00'^^xsd:time < '09:00:00Z'^^xsd:time", "true")]
    [InlineData("1.5 * 'PT1H'^^xsd:dayTimeDuration", "PT1H30M")]
    [InlineData("'P1D'^^xsd:duration / 'PT1H'^^xsd:duration", "24.0")]
    [InlineData("'P1M'^^xsd:duration < 'P32D'^^xsd:duration", "true")]
    [InlineData("'P1M'^^xsd:duration < 'P30D'^^xsd:duration", "error")]
    [InlineData("xsd:duration('P1DT')", "error")]
    [InlineData("'1'^^xsd:boolean = true", "true")]
    [InlineData("'a'^^:t != 'b'^^:t", "error")]
    [InlineData("1 != '1'", "true")]
    [InlineData("isNumeric('128'^^xsd:byte)", "false")]
    [InlineData("0.1 = '0.1'^^xsd:float && 0.1e0 != '0.1'^^xsd:float", "true")]
    [InlineData("!100000000000000000000000000000000", "false")]
    [InlineData("70000000000000000000000000000 * 2", "error")]
    [InlineData("xsd:integer(9007199254740992e0)", "9007199254740992")]
    [InlineData("xsd:string(01.50)", "1.5")]
    [InlineData("xsd:string(12345678.901234567e0)", "1.2345678901234567E7")]
    [InlineData("ROUND(0.49999999999999994e0)", "0")]
    [InlineData("8 - 4 - 2 -1 * 3", "-1")]
    [InlineData("'😀' > '\\uFFFD'", "true")]
    [InlineData("UCASE('straße')", "STRASSE")]
    [InlineData("STRAFTER('ab'@en, 'a'@fr)", "error")]
    [InlineData("MD5('abc')", "900150983cd24fb0d6963f7d28e17f72")]
    [InlineData("REPLACE('😀b', '^(.).*$', '$1')", "😀")]
    [InlineData("REPLACE('a😀😁😂', '[😀-😂-[😁]]', 'x')", "ax😁x")]
    [InlineData("REPLACE('a😀😁', '[^a😁]', 'x')", "ax😁")]
    [InlineData("REPLACE('a𠀀😀', '\\\\p{L}', 'x')", "xx😀")]
    [InlineData("REGEX('😀😀', '^😀{2}$')", "true")]
    [InlineData("REGEX('😀', '..', 's')", "false")]
    [InlineData("REGEX('😀', '[a')", "error")]
    public void An_expression_has_the_value_that_XPath_defines(string expression, string text)
        => Assert.Equal(text, Texts($"SELECT ({expression} AS ?x) {{}}"));

    [Theory]
    [InlineData("duration", "-P1D PT30M PT2H PT10H P1M P40D")]
    [InlineData("gYear", "-0044 -0001 0900 2020 10000")]
    [InlineData("integer", "-100000000000000000000000000000000 9 10 9007199254740992 9007199254740993")]
    public void Values_sort_by_value(string type, string sorted)
    {
        var values = string.Join(' ', sorted.Split(' ').Select(text => $"'{text}'^^xsd:{type}").Reverse());
        Assert.Equal(sorted, Texts($"SELECT ?x {{ VALUES ?x {{ {values} }} }} ORDER BY ?x"));
    }

    [Theory]
    [InlineData("0.1", "0.1e0")]
    [InlineData("19.99", "1.999e1")]
    [InlineData("0.30000000000000004", "0.30000000000000004e0")]
    [InlineData("'0.1'^^xsd:float", "0.10000000149011612e0")]
    public void Equal_numbers_of_different_types_leave_their_order_to_the_next_key(string one, string other)
        => Assert.Equal("1 2 3",
            Texts($"SELECT ?n {{ VALUES (?x ?n) {{ ({one} 3) ({other} 2) ({one} 1) }} }} ORDER BY ?x ?n"));

    [Fact]
    public void The_stored_key_of_a_decimal_is_the_double_that_its_digits_give()
    {
        var random = new Random(1);
        for (var round = 0; round < 100_000; round++)
        {
            var value = new decimal(Bits(), round % 3 > 0 ? Bits() : 0, round % 3 > 1 ? Bits() : 0,
                isNegative: round % 2 == 0, scale: (byte)random.Next(29));
            var text = value.ToString(CultureInfo.InvariantCulture);
            Assert.Equal(double.Parse(text, CultureInfo.InvariantCulture), Numeric.Nearest(value));
        }
        Assert.False(double.IsNegative(Numeric.Nearest(decimal.Negate(0.0m))));

        int Bits() => (int)(random.NextInt64(1L << 32) >> random.Next(32));
    }

    [Fact]
    public void Calendar_arithmetic_agrees_with_the_runtime()
    {
        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var start = DateTime.UnixEpoch.AddSeconds(random.NextInt64(-40_000_000_000, 40_000_000_000));
            var (months, seconds, sign) = (random.Next(2000), random.Next(), round % 2 * 2 - 1);
            var duration = Term.Literal($"P{months}MT{seconds}S", Duration.General);
            Assert.Equal(TermOf(start.AddMonths(sign * months).AddSeconds(sign * seconds)),
                Arithmetic.Compute(TermOf(start), sign < 0 ? '-' : '+', duration));
        }

        static Term TermOf(DateTime time)
            => Term.Literal(time.ToString("s", CultureInfo.InvariantCulture), Xsd.DateTime);
    }

    [Fact]
    public void The_ordered_form_never_excludes_a_match()
    {
        string[] texts = ["-INF", "-1e-60", "-0", "0", "0.1", "0.10000000001", "16777216", "16777217", "1e300", "INF"];
        string[] types = [Xsd.Integer, Xsd.Decimal, Xsd.Float, Xsd.Double];
        var terms = texts.SelectMany(_ => types, (text, type) => Term.Literal(text, type)).ToList();
        var pairs = terms.SelectMany(_ => terms, (less, more) => (Less: less, More: more))
            .Where(pair => Comparisons.Order(pair.Less, pair.More) <= 0).ToList();
        Assert.NotEmpty(pairs);
        Assert.All(pairs, pair => Assert.True(OrderedValue.Of(pair.Less) is { } less
            && OrderedValue.Of(pair.More) is { } more && less.Near <= more.High && more.Near >= less.Low));
    }

    static string Texts(string query) => string.Join(' ',
        new ParsedQuery(Asked.Prefix + query, Asked.Request()).Select(new QuadSet())
            .Select(row => row[0]?.Text ?? "error"));
}
