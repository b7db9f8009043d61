using System.Text;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>In these files and results, an apostrophe stands for a double quote.</summary>
public sealed class CsvDialectTests
{
    const string Dittos = "a\tb\n1\t'\n2\t'\n", TwoSeparators = "a;b,c\nx;1,5\n";

    readonly List<string> _warnings = [];

    [Theory]
    // pandas
    [InlineData(",count\nred,5\nblue,7\n", "column1=<red> count=5 / column1=<blue> count=7")]
    [InlineData("a,b\n-inf,True\n-.75,False\n", "a=-INF b=true / a=-0.75 b=false")]
    [InlineData("a\tb\n1\t'x\ny'\n2\t'12'' single'\n", "a=1 b=<x\ny> / a=2 b=<12' single>")]
    [InlineData("a,b\n1,'x, y\nz'\n", "a=1 b=<x, y\nz>")]
    // R
    [InlineData("'','land'\n'1','NA'\n'2',NA\n", "column1=1 land=<NA> / column1=2")]
    [InlineData("'';'x'\n'a';1,5\n'b';1e+05\n", "column1=<a> x=1.5 / column1=<b> x=1e+05")]
    [InlineData("at\n2024-03-01\n2024-03-01 10:00:00\n", "at=2024-03-01T00:00:00 / at=2024-03-01T10:00:00")]
    // PostgreSQL
    [InlineData("at,ok\n2024-03-01 10:00:00+00,t\n2024-03-01 10:00:00.25+05:30,f\n",
        "at=2024-03-01T10:00:00+00:00 ok=true / at=2024-03-01T10:00:00.25+05:30 ok=false")]
    [InlineData("a\tb\n1\t\\N\n\\N\tx\n", "a=1 / b=<x>")]
    // Neo4j
    [InlineData("n:ID{id-type:long},at:datetime,for:duration\n1,2024-03-01T10:00+01:00[Europe/Berlin],P1D\n",
        "n=1 at=2024-03-01T10:00:00+01:00 for=<P1D>")]
    // Prefixed names
    [InlineData("id,geo:id\n1,77\n2,77\n", "id=1 geo%3Aid=77 / id=2 geo%3Aid=77")]
    [InlineData("dc:date,dc:type\n1990,map\n", "dc%3Adate=1990 dc%3Atype=<map>")]
    [InlineData("my:text,my:number,zip:string\n1,x,2\n", "my%3Atext=1 my%3Anumber=<x> zip=<2>")]
    public void An_ordinary_export_needs_no_option_and_causes_no_warning(string csv, string rows)
    {
        Assert.Equal(rows, Rows(csv));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("tags\na;b\nc;d\n", "tags=<a;b> / tags=<c;d>", "read as one column")]
    [InlineData("People\nname;age\nAda;36\n", "name=<Ada> age=36", "above the header: line 1")]
    [InlineData("# one, two, three\n# four\na,b\nx,y\n", "a=<x> b=<y>", "above the header: line 1 and 1 more")]
    [InlineData("'n'\t'm'\n'red'\t5\t6\n", "column1=<red> n=5 m=6", "row names")]
    [InlineData("People\nname,city\nAda,London\n", "name=<Ada> city=<London>", "above the header: line 1")]
    [InlineData("Our staff\nname;city\nAda;London\n", "name=<Ada> city=<London>", "above the header: line 1")]
    [InlineData("a;b;c,d\nx;y;1,5\n", "a=<x> b=<y> c%2Cd=1.5", "more columns")]
    [InlineData("land,0\nx,5\n", "land=<x> 0=5", "taken for the header")]
    [InlineData("1,2\n5,6\n", "1=5 2=6", "taken for the header")]
    [InlineData("land,2020,2021\nx,5,6\n", "land=<x> 2020=5 2021=6", "taken for the header")]
    [InlineData("a\tb\n'Open\t1\nx\t2\n12' single\t3\n", "a=<'Open> b=1 / a=<x> b=2 / a=<12' single> b=3", "kept")]
    [InlineData("a\tb\n'No' she said\t1\n", "a=<'No' she said> b=1", "quotes are kept")]
    [InlineData("a\tb\n'Heroes'\t1\n", "a=<Heroes> b=1", "line 2 are removed")]
    [InlineData("a\tb\nx\\ny\t1\n", "a=<x\\ny> b=1", "--quotes postgres")]
    [InlineData("a,b\nx,1\ny,NA\n", "a=<x> b=1 / a=<y>", "read as missing in line 3")]
    [InlineData("a\tb\n'x\t1\ny\nz'\t2\n", "a=<x\t1\ny\nz> b=2", "may be several rows")]
    [InlineData("a,b\n1,'\n2,x\n3,'\n", "a=1 b=<\n2,x\n3,>", "may be several rows")]
    [InlineData("land\nDE\nNA\n", "land=<DE> / land=<NA>", "read as text in line 3")]
    [InlineData("a|b\nx|y\n(1 row)\n", "a=<x> b=<y> / a=<(1 row)>", "is not 2 in line 3")]
    [InlineData(":ID,a\n7,x\n7,y\n", "a=<x> a=<y>", "node is repeated in line 3")]
    public void A_guess_causes_one_warning(string csv, string rows, string warning)
    {
        Assert.Equal(rows, Rows(csv));
        Assert.Contains(warning, Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Dittos, "--quotes none")]
    [InlineData(TwoSeparators, "--separator semicolon")]
    [InlineData("1,Ada\n2,Charles\n", "--header none")]
    [InlineData("2024-03-01,5\n2024-03-02,7\n", "--header none")]
    [InlineData("5.1,3.5\n4.9,3.0\n", "--header none")]
    [InlineData("tags\na,b\nc,d,e\n", "--header LINE")]
    [InlineData("price\n1,5\n2,5\n", "--separator")]
    [InlineData("a,b\n'x \\'y\\'',1\n", "--quotes backslash")]
    [InlineData("id,geo:ID\n1,77\n", "--header-style")]
    [InlineData("a:ID,b:ID\n1,2\n", "--key")]
    public void An_ambiguity_is_refused_with_its_line_and_the_option_that_settles_it(string csv, string option)
    {
        var refused = Assert.Throws<GraphException>(() => Rows(csv));
        Assert.Contains("line ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(option, refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_stated_is_not_guessed()
    {
        Assert.Equal("a=1 b=<'> / a=2 b=<'>", Rows(Dittos, new() { Quoting = CsvQuoting.None }));
        Assert.Equal("a=<x> b%2Cc=1.5", Rows(TwoSeparators, new() { Separator = ';' }));
        Assert.Equal("a=<x> b=<y>", Rows("'Title\na,b\nx,y\n", new() { HeaderLine = 2 }));
        Assert.Equal("price=1.5", Rows("price\n1,5\n", new() { Separator = CsvOptions.NoSeparator }));
        Assert.Equal("a=<x 'y'>", Rows("a\n'x \\'y\\''\n", new() { Quoting = CsvQuoting.Backslash }));
        Assert.Equal("id=1 geo%3AID=77", Rows("id,geo:ID\n1,77\n", new() { Style = HeaderStyle.Plain }));
        Assert.Equal("a=<NA> / b=1", Rows("a,b\nNA,-\n-,1\n", new() { Nulls = ["-"] }));
        Assert.Equal("a=<1> / a=<NA>", Rows("a\n1\nNA\n", new() { Types = [("A", "string")] }));
        Assert.Equal("a=2024-03-01T13:05:00", Rows("a\n3/1/2024 1:05 PM\n", new() { Dates = DateOrder.Mdy }));
        Assert.Equal("column1=1 column3=< x\t\\N>",
            Rows("1\t\\N\t x\\t\\\\N\n", new() { HeaderLine = CsvOptions.NoHeader, Quoting = CsvQuoting.Postgres }));
        Assert.Empty(_warnings);
    }

    [Fact]
    public void Quotes_far_below_the_header_count_as_evidence()
    {
        var rows = Rows($"a\tb\n'first'\t1\n{string.Concat(Enumerable.Repeat("x\t2\n", 1000))}'No' more\t3\n");
        Assert.StartsWith("a=<'first'> b=1 /", rows, StringComparison.Ordinal);
    }

    [Fact]
    public void A_whole_number_is_the_same_key_however_it_is_written() => Assert.Contains("repeats the key '100000'",
        Assert.Throws<GraphException>(() => Rows("id\n1e+05\n100000.0\n")).Message, StringComparison.Ordinal);

    /// <summary>The values of each subject, with text in angle brackets.</summary>
    string Rows(string csv, CsvOptions? options = null)
    {
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(csv.Replace('\'', '"')));
        var subjects = Tables.Read(bytes, new("t"), new(""), options ?? new(), new LoadReport(_warnings.Add))
            .SelectMany(record => record.Quads)
            .Where(quad => quad.Object.Kind == TermKind.Literal && !quad.Predicate.Equals(DataNames.Position))
            .GroupBy(quad => quad.Subject, quad => quad.Predicate.Text[RdfNames.DataPrefix.Length..]
                + (quad.Object.IsText ? $"=<{quad.Object.Text}>" : $"={quad.Object.Text}"));
        return string.Join(" / ", subjects.Select(values => string.Join(' ', values))).Replace('"', '\'');
    }
}
