using System.Formats.Tar;
using System.Text;
using QuilActors.Cli.Tests.Os;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class SparseLayerTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-sparse-").FullName;

    public void Dispose() => FileTree.Delete(_folder);

    [ClientFact("tar --version | grep GNU")]
    public async Task Each_format_of_GNU_tar_gives_the_files_with_their_holes()
    {
        // So many runs need further blocks in the old format, and in 1.0.
        var content = new byte[1 << 20];
        for (var run = 1; run < 100; run++)
            content[run * 10_000] = (byte)run;
        var name = new string('n', 150);
        await File.WriteAllBytesAsync($"{_folder}/dense", content);
        await Tool.RunAsync("sh", "-ec",
            $"cd {_folder}; cp --sparse=always dense {name}; truncate -s 9999 hole; echo end >last");

        foreach (var format in "0.0 0.1 1.0".Split().Select(one => $"-H pax --sparse-version={one}").Append("-H gnu"))
        {
            await Tool.RunAsync("sh", "-ec",
                $"cd {_folder}; tar -S --hole-detection=raw {format} -cf layer {name} hole last");
            using var layer = new MemoryStream(await File.ReadAllBytesAsync($"{_folder}/layer"));
            var entries = new LayerReader().Read(layer).ToList();

            Assert.InRange(layer.Length, 0, content.Length / 2);
            Assert.Equal([name, "hole", "last"], entries.Select(entry => entry.Path));
            Assert.Equal([content, new byte[9999], "end\n"u8.ToArray()], entries.Select(BytesOf));
        }
    }

    [Theory]
    [InlineData("10", "0,2,1,1")]
    [InlineData("10", "8,3")]
    [InlineData("10", "0,2")]
    [InlineData("10", "0,3,5")]
    [InlineData("10", "-1,3")]
    [InlineData("10", "9223372036854775807,3")]
    [InlineData("x", "0,3")]
    public void A_malformed_map_is_refused(string size, string map)
        => Assert.Throws<InvalidDataException>(() => new LayerReader().Read(Layer(size, map)).ToList());

    [Fact]
    public void The_holes_of_all_layers_have_one_limit()
    {
        var tree = new ImageTree();
        tree.Apply(Layer($"{3L << 30}", "5,3"));

        var refusal = Assert.Throws<InvalidDataException>(() => tree.Apply(Layer($"{3L << 30}", "5,3")));
        Assert.Contains("'lastlog'", refusal.Message);
    }

    static byte[] BytesOf(ArchiveEntry entry)
    {
        using var bytes = new MemoryStream();
        entry.Content.CopyTo(bytes);
        return bytes.ToArray();
    }

    static MemoryStream Layer(string size, string map)
    {
        var records = new Dictionary<string, string> { ["GNU.sparse.size"] = size, ["GNU.sparse.map"] = map };
        var layer = new MemoryStream();
        using var writer = new TarWriter(layer, leaveOpen: true);
        writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "lastlog", records)
        { DataStream = new MemoryStream(Encoding.ASCII.GetBytes("abc")) });
        return layer;
    }
}
