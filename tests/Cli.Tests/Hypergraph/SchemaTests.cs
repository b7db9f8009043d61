using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Hypergraph;

public sealed class SchemaTests : IDisposable
{
    /// <summary>The first line of each schema.</summary>
    const string Head = "PREFIX rdf: <http://www.w3.org/1999/02/22-rdf-syntax-ns#> PREFIX : <urn:data:> "
        + "PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#> PREFIX qcl: <https://types.quilibrium.com/qcl/> "
        + "PREFIX qa: <urn:quilactors:hg#> :C a rdfs:Class .\r\n";

    const string A = ":a rdfs:domain :C ; rdfs:range qcl:Uint ; qcl:size 1 ; qcl:order 0 .\r\n";
    const string B = ":b rdfs:domain :C ; qcl:order 1 ;\r\n";

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("everything.ttl", "Everything.cs", "QuilActors.Cli.Tests.Hypergraph.Generated")]
    [InlineData("shelf.ttl", "Shelf.cs", "QuilActors.Samples.Bookshelf")]
    public async Task The_records_that_are_compiled_here_are_what_the_generator_writes(
        string schema, string code, string space)
        => Assert.Equal((0, Resource(code), ""), await RunAsync(Save(schema, Resource(schema)), "--csharp", space));

    [Fact]
    public async Task The_hash_is_that_of_the_canonical_layout_however_the_schema_is_written()
    {
        const string Canonical = """
            {"classes":[{"fields":[{"iri":"urn:data:a","offset":0,"order":0,"required":true,"size":1,"type":"Uint"},
            {"class":"urn:data:C","iri":"urn:data:b","offset":1,"order":1,"required":false,"size":67,
            "type":"Reference"},{"class":"urn:data:C","iri":"urn:data:c","order":2,"required":true,"roleId":2,
            "type":"Reference"},
            {"default":"7","index":true,"iri":"urn:data:d","offset":68,"order":3,"required":false,"size":2,"type":"Int"}
            ],"iri":"urn:data:C","size":70}],"version":1}
            """;
        const string Text = A + B + "rdfs:range :C ; qa:default rdf:nil . "
            + ":c rdfs:domain :C ; rdfs:range :C ; qcl:order 2 ; qa:role true . ";
        const string D = "rdfs:domain :C ; rdfs:range qcl:Int ; qcl:size 2 ; qcl:order 3 ; qa:index true ; ";
        var expected = JsonNode.Parse(Canonical)!;
        expected["schemaHash"] = Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(Canonical.ReplaceLineEndings(""))));
        var (_, json, _) = await RunAsync(Save("s.ttl", $"{Head}{Text} :d {D} qa:default 7 ."));
        Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(json)), json);

        var inverted = $"{Head}:d a rdfs:Property ; rdfs:label 'x' ; {D} qa:default +07 . {Text}"
            .Replace("rdfs:domain", "rdfs:?", StringComparison.Ordinal)
            .Replace("rdfs:range", "rdfs:domain", StringComparison.Ordinal)
            .Replace("rdfs:?", "rdfs:range", StringComparison.Ordinal);
        Assert.Equal(json, (await RunAsync(Save("i.ttl", inverted), "--legacy-inverted")).Output);
        Assert.Contains("add --legacy-inverted", (await RunAsync(PathOf("i.ttl"))).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(":b qcl:order 1 .", "3, column 1: data:b has no rdfs:domain", "3, column 1: data:b has no rdfs:range")]
    [InlineData(":D a rdfs:Class . :a rdfs:domain :D ;\nrdfs:range qcl:Int .",
        "3, column 34: data:a may have only one rdfs:domain", "4, column 12: data:a may have only one rdfs:range")]
    [InlineData(":b rdfs:domain :D ; rdfs:range qcl:Text .", "3, column 1: data:b has no qcl:order",
        "3, column 16: data:D cannot own data:b", "3, column 32: unknown type qcl:Text")]
    [InlineData(B + "rdfs:range qcl:String ; qcl:sise 4 .",
        "3, column 1: data:b has no qcl:size", "4, column 25: unknown predicate qcl:sise")]
    [InlineData(B + "rdfs:range qcl:String ; qcl:size 0 .", "4, column 25: qcl:size must be a whole number from 1")]
    [InlineData(B + "rdfs:range qcl:Float ; qcl:size 2 .",
        "4, column 24: the size of Float must be one of 4, 8, not 2")]
    [InlineData(B + "rdfs:range qcl:String ; qcl:size 65535 .")]
    [InlineData(B + "rdfs:range qcl:String ; qcl:size 65536 .", "1, column 213: the layout of data:C has 65537 bytes")]
    [InlineData(":b qcl:order 0 ; rdfs:domain :C ; rdfs:range qcl:Bool .",
        "3, column 4: data:b repeats the order 0 of")]
    [InlineData(":b qcl:order 2 ; rdfs:domain :C ; rdfs:range qcl:Bool .", "3, column 4: data:b has the order 2, but")]
    [InlineData(":a qa:default 256 ; qa:role true .",
        "3, column 4: the default 256 is not a valid Uint of 1 byte", "3, column 21: a role refers to a record")]
    public async Task All_faults_are_told_at_once_with_their_places(string text, params string[] faults)
    {
        var (exit, _, error) = await RunAsync(Save("s.ttl", Head + A + text));
        Assert.Equal(faults.Length == 0 ? ExitCode.Ok : ExitCode.Failed, exit);
        AssertFaults(faults.Select(fault => "s.ttl: line " + fault), error);
    }

    [Theory]
    [InlineData(A + B + "rdfs:range qcl:Bool ; qa:default false . :D a rdfs:Class .")]
    [InlineData(A + B + "rdfs:range qcl:Bool .", "new.ttl: line 3, column 1: data:b is new")]
    [InlineData("", "old.ttl: line 2, column 1: data:a is gone")]
    [InlineData(":a rdfs:domain :C ; rdfs:range qcl:Uint ; qcl:size 2 ; qcl:order 1 ; qa:default 1 . "
        + ":b rdfs:domain :C ; rdfs:range :C ; qcl:order 0 ; qa:default rdf:nil .",
        "new.ttl: line 2, column 1: data:a was Uint of 1 byte", "new.ttl: line 2, column 1: data:a had the order 0",
        "new.ttl: line 2, column 1: data:a had no default")]
    public async Task A_newer_schema_only_adds_and_its_new_fields_have_defaults(string text, params string[] faults)
    {
        var (exit, _, error) = await RunAsync(Save("new.ttl", Head + text), "--older", Save("old.ttl", Head + A));
        Assert.Equal(faults.Length == 0 ? ExitCode.Ok : ExitCode.Failed, exit);
        AssertFaults(faults, error);
    }

    [Fact]
    public async Task Rows_and_documents_are_checked_by_a_schema()
    {
        string[] check = [Save("s.ttl", Head + A + B + "rdfs:range :C ; qa:default rdf:nil ."), "--ref", "B=C",
            "--data", Save("C.csv", "id,a,b,more\n1,255,2,x\n2,0,,\n")];
        Assert.Equal((0, "records  2\nmisfits  0\n", ""), await RunAsync(check));
        var (exit, output, _) = await RunAsync([.. check, "--data",
            Save("C.json", """[{"id":3,"b":9},{"id":4,"a":256},{"id":5,"a":[1,2]},{"id":6,"a":"1"}]""")]);
        Assert.Equal((ExitCode.Failed, """
            data:C:3: data:a is missing
            data:C:3: data:b refers to data:C:9, which is not of class data:C
            data:C:4: data:a is 256, which is not a valid Uint of 1 byte
            data:C:5: data:a has 2 values
            data:C:6: data:a is "1", which is not a valid Uint of 1 byte
            records  6
            misfits  5

            """), (exit, output));
    }

    static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(SchemaTests).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    static async Task<(int Exit, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var exit = await CommandTree.RunAsync(new CliContext(output, error, _ => null), ["hg", "schema", .. arguments]);
        return (exit, output.ToString(), error.ToString());
    }

    void AssertFaults(IEnumerable<string> beginnings, string error) => Assert.Collection(
        error.Split('\n').Where(line => line.StartsWith(_folder, StringComparison.Ordinal)),
        [.. beginnings.Select(beginning => (Action<string>)(line
            => Assert.StartsWith(beginning, line[(_folder.Length + 1)..], StringComparison.Ordinal)))]);

    string PathOf(string name) => Path.Combine(_folder, name);

    string Save(string name, string text)
    {
        File.WriteAllText(PathOf(name), text, Encoding.UTF8);
        return PathOf(name);
    }
}
