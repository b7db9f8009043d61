using System.Text;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class ModelTests
{
    readonly List<string> _doubts = [];

    [Theory]
    [InlineData("id,full name,height\n1,\"Lovelace, \"\"Ada\"\"\",1.65\n")]
    [InlineData("\uFEFFid;full name;height\r\n\r\n1;\"Lovelace, \"\"Ada\"\"\";1,65\r\n;;\r\n")]
    [InlineData("People\t\t\r\t\t\rid\tfull name\theight\r 1 \tLovelace, \"Ada\"\t1.65")]
    [InlineData("sep=|\nid|full  name|height|\n1| \"Lovelace, \"\"Ada\"\"\" |1.65|\n")]
    public void A_table_is_the_same_however_it_was_saved(string csv) => Assert.Equal(
        ["t:1 rdf:type t", "t:1 id 1", "t:1 full_name \"Lovelace, \\\"Ada\\\"\"", "t:1 height 1.65"], Table(csv));

    [Theory]
    [InlineData(',', "1|-20", "integer integer", false)]
    [InlineData(',', "1|2.5|1e3", "integer decimal double", false)]
    [InlineData(',', "TRUE|false", "boolean boolean", false)]
    [InlineData(',', "2024-02-29", "date", false)]
    [InlineData(',', "2024-02-29 08:00|2024-03-01T08:00:01.5Z", "dateTime dateTime", false)]
    [InlineData(',', "Ada|Charles", "string string", false)]
    [InlineData(',', "12345|01234", "string string", true)]
    [InlineData(',', "1.5|n/a", "decimal", true)]
    [InlineData(',', "1.5|unknown", "string string", true)]
    [InlineData(',', "4 Mar 1990", "string", true)]
    [InlineData(',', "+4930123", "string", true)]
    [InlineData(',', "t|t", "string string", false)]
    [InlineData(';', "0,125|7", "decimal integer", false)]
    [InlineData(',', "2023-02-29", "string", true)]
    [InlineData(',', "01/02/2024", "string", true)]
    [InlineData(';', "1,234|7", "string string", true)]
    [InlineData(';', "1.234|7", "string string", true)]
    [InlineData(';', "1,234|0,5", "decimal decimal", false)]
    public void A_column_has_the_type_of_all_its_cells_and_a_doubt_is_told(
        char separator, string cells, string types, bool isDoubted)
    {
        var csv = $"a{separator}v\n" + string.Concat(cells.Split('|').Select(cell => $"x{separator}{cell}\n"));
        Assert.Equal(types, string.Join(' ', Read(csv, new("t")).SelectMany(record => record.Quads)
            .Where(quad => quad.Predicate.Equals(DataNames.Word("v")))
            .Select(quad => quad.Object.Datatype[Xsd.Prefix.Length..])));
        Assert.Equal(isDoubted, _doubts.Count > 0);
    }

    [Fact]
    public void Keys_of_several_columns_and_references_name_rows()
    {
        var shape = new DataShape("t") { Key = ["A", "b"], References = [("boss", "people")] };
        var lines = Lines(Read("a,b,boss\nx:y,z,7.0\nx,y:z,\n", shape));
        Assert.Equal(["t:x%3Ay:z", "t:x:y%3Az"], lines.Select(line => line.Split(' ')[0]).Distinct());
        Assert.Equal(["t:x%3Ay:z boss people:7"], lines.Where(line => line.Contains("boss", StringComparison.Ordinal)));
    }

    [Fact]
    public void Records_without_a_key_are_added_in_their_order_and_replace_nothing()
    {
        var records = Read("what\nopened\nopened\n", new("t")).ToList();
        Assert.Equal([false, false], records.Select(record => record.Replaces));
        Assert.Equal(["_:bn1 rdf:type t", "_:bn1 _position 1", "_:bn1 what \"opened\"", "_:bn2 rdf:type t",
            "_:bn2 _position 2", "_:bn2 what \"opened\""], Lines(records));
        Assert.True(Read("id\n1\n", new("t")).Single().Replaces);
    }

    [Theory]
    [InlineData("", "no header")]
    [InlineData("id,a\n1,x\n\n1,y\n", "line 4 repeats the key '1' of line 2")]
    [InlineData("id,a\n,x\n", "line 2 has no key")]
    [InlineData("a,b\n1,2\n3,4\n5,6,7\n", "line 4 has 3 cells")]
    [InlineData("a,b\n\"1\n2\",2\n3,\"4\n", "line 4 has a double quote that is not closed")]
    [InlineData("a b,a_b\n1,2\n", "two columns data:a_b")]
    [InlineData("a,n:int\nx,1.5\n", "line 2: '1.5' in column n is not a valid integer")]
    [InlineData(":START_ID,:END_ID\n1,\n", "line 2 is missing a node id")]
    public void A_fault_of_a_table_is_named_with_its_line(string csv, string message)
        => Assert.Contains(message, Assert.Throws<GraphException>(() => Table(csv)).Message, StringComparison.Ordinal);

    [Fact]
    public void Nodes_and_relationships_are_read_by_the_headers_of_Neo4j_and_Neptune()
    {
        string[] node = ["node:a rdf:type Person", "node:a rdf:type Poet", "node:a tags \"x\"", "node:a tags \"y\""];
        Assert.Equal(node, Table(":ID,:LABEL,tags:string[],n:IGNORE\na,Person;Poet,x;y,1\n"));
        Assert.Equal(node, Table("~id,~label,tags:String[]\na,Person;Poet,x;y\n"));
        Assert.Equal(["P:a KNOWS node:b"], Table(":START_ID(P),:END_ID,:TYPE,since:int\na,b,KNOWS,\n"));
        Assert.Equal(
        [
            "node:a knows node:b", "relationship:e rdf:subject node:a", "relationship:e rdf:predicate knows",
            "relationship:e rdf:object node:b", "relationship:e since 1833",
        ], Table("~id,~from,~to,~label,since:Int\ne,a,b,knows,1833\n"));
        Assert.Equal(9, Table(":START_ID,:END_ID,since\na,b,1833\na,b,1834\n").Distinct().Count());
    }

    [Fact]
    public void A_document_has_its_objects_as_parts_and_its_arrays_as_values() => Assert.Equal(
    [
        "t:9f rdf:type t", "t:9f#_id %24oid \"9f\"", "t:9f _id t:9f#_id", "t:9f tags 1.5", "t:9f tags true",
        "t:9f#parts/1 _position 1", "t:9f#parts/1/of name \"G\"", "t:9f#parts/1 of t:9f#parts/1/of",
        "t:9f parts t:9f#parts/1", "t:9f#parts/2 _position 2", "t:9f#parts/2 _item 3", "t:9f parts t:9f#parts/2",
    ], Lines(new Documents(new("t"), new("")).Read(Bytes(
        """[{"_id":{"$oid":"9f"},"no":null,"tags":[1.5,true],"parts":[{"of":{"name":"G"}},[3]],},]"""))));

    [Theory]
    [InlineData("{\"id\":1}\n\n{\"id\":}", "line 3, byte 7")]
    [InlineData("{\"id\":1}\n{\"id\":\"1\"}", "line 2 repeats the key '1' of line 1")]
    [InlineData("{\"id\":7}\n{\"id\":7.0}", "line 2 repeats the key '7' of line 1")]
    [InlineData("[1]", "line 1 is not a JSON object")]
    [InlineData("{\"a\":\"\\ud800\"}", "line 1 has half of a surrogate pair")]
    public void A_fault_of_a_document_is_named_with_its_line(string lines, string message) => Assert.Contains(
        message, Assert.Throws<GraphException>(() => Lines(new Documents(new("t"), new("")).ReadLines(Bytes(lines))))
            .Message, StringComparison.Ordinal);

    [Fact]
    public void An_ordered_array_keeps_positions_repetitions_and_nulls_at_any_depth() => Assert.Equal(
    [
        "t:1 rdf:type t", "t:1 id 1", "t:1#a/1 _position 1", "t:1#a/1 _value 5", "t:1 a t:1#a/1",
        "t:1#a/2 _position 2", "t:1 a t:1#a/2", "t:1#a/3 _position 3", "t:1#a/3/_item/1 _position 1",
        "t:1#a/3/_item/1 _value 5", "t:1#a/3 _item t:1#a/3/_item/1", "t:1 a t:1#a/3", "t:1 b 6",
    ], Lines(new Documents(new("t") { Ordered = ["a"] }, new("")).Read(
        Bytes("""{"id":1,"a":[5,null,[5]],"b":[6]}"""))));

    [Fact]
    public void Any_name_gives_an_IRI_and_only_parts_go_with_their_record()
    {
        Assert.True(Iris.IsValid(DataNames.Record("<a>\"\n", "#{}|^`\\ \0").Text));
        var (record, part) = (DataNames.Record("t", "1"), Term.Iri("urn:data:t:1#a"));
        Assert.True(DataNames.IsPart(part, record) && DataNames.IsPart(Term.Iri("urn:data:t:1#a/b"), part));
        Assert.False(DataNames.IsPart(DataNames.Record("t", "1#a"), record));
        Assert.False(DataNames.IsPart(Term.Iri("urn:x#a"), Term.Iri("urn:x")));
    }

    static MemoryStream Bytes(string text) => new(Encoding.UTF8.GetBytes(text));

    static List<string> Lines(IEnumerable<DataRecord> records) => [.. records.SelectMany(record => record.Quads)
        .Select(quad => string.Join(' ', ((Term[])[quad.Subject, quad.Predicate, quad.Object]).Select(
            term => TermText.Prefixed(term).Replace("data:", "", StringComparison.Ordinal))))];

    IEnumerable<DataRecord> Read(string csv, DataShape shape) => Tables.Read(Bytes(csv), shape, new(""), _doubts.Add);

    List<string> Table(string csv) => Lines(Read(csv, new("t")));
}
