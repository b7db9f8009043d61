using System.IO.Compression;
using System.Text;

namespace QuilActors.Gateways.Tests.Apps;

static class TestZip
{
    public static byte[] Of(params (string Path, string Text)[] files) => Build(zip =>
    {
        foreach (var (path, text) in files)
            zip.Add(path, Encoding.UTF8.GetBytes(text));
    });

    public static byte[] Build(Action<ZipArchive> fill)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
            fill(zip);
        return bytes.ToArray();
    }

    public static void Add(this ZipArchive zip, string path, byte[] content)
    {
        using var entry = zip.CreateEntry(path, CompressionLevel.Fastest).Open();
        entry.Write(content);
    }
}
