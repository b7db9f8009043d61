using System.Buffers.Binary;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class AppArchiveTests
{
    /// <summary>Offsets in an entry of the central directory.</summary>
    const int Checksum = 16, UnpackedSize = 24, Attributes = 38;

    [Theory]
    [InlineData("../b", "relative path")]
    [InlineData("x/../../b", "relative path")]
    [InlineData("..\\b", "relative path")]
    [InlineData("/b", "relative path")]
    [InlineData("C:\\b", "relative path")]
    [InlineData("b\e[2J", "'b?[2J'")]
    [InlineData("./a", "twice")]
    public void A_bad_path_is_refused(string path, string message)
        => Assert.Contains(message, RefusalOf(TestZip.Of(("a", ""), (path, ""))));

    [Theory]
    [InlineData(Attributes, 0xA1FF_0000u, "link")]
    [InlineData(UnpackedSize, 1u << 30, "unpacks to more than 128 MiB")]
    [InlineData(UnpackedSize, 10u, "damaged")]
    [InlineData(UnpackedSize, 20_000u, "damaged")]
    [InlineData(Checksum, 1u, "damaged")]
    public void A_link_a_bomb_and_a_false_header_are_refused(int field, uint value, string message)
    {
        var zip = TestZip.Of(("a", new string('a', 10_000)));
        BinaryPrimitives.WriteUInt32LittleEndian(zip.AsSpan(zip.AsSpan().IndexOf("PK\u0001\u0002"u8) + field), value);
        Assert.Contains(message, RefusalOf(zip));
    }

    [Fact]
    public void A_huge_directory_is_refused_while_it_is_read() => Assert.Contains("too many files", RefusalOf(
        TestZip.Build(zip =>
        {
            for (var i = 0; i < 300; i++)
                zip.CreateEntry($"{i}").Comment = new string('a', 60_000);
        })));

    [Fact]
    public void Damage_at_any_byte_gives_the_original_content_or_a_refusal()
    {
        var original = TestZip.Of(("a", "some content"));
        for (var at = 0; at < original.Length; at++)
        {
            RefusalOf(original[..at]);
            var zip = original.ToArray();
            zip[at] ^= 0xFF;
            var error = Record.Exception(() =>
            {
                using var archive = AppArchive.Open(zip);
                foreach (var path in archive.Paths)
                    Assert.Equal("some content"u8.ToArray(), archive.Read(path));
            });
            Assert.True(error is null or Refusal, $"{at}: {error}");
        }
    }

    [Fact]
    public void Folders_and_the_paths_of_other_tools_are_accepted()
    {
        using var archive = AppArchive.Open(TestZip.Of(("./", ""), ("x/", ""), ("./a", ""), ("x\\ü b..c", "")));
        Assert.Equal(["a", "x/ü b..c"], archive.Paths);
    }

    static string RefusalOf(byte[] zip) => Assert.Throws<Refusal>(() =>
    {
        using var archive = AppArchive.Open(zip);
        archive.Read("a");
    }).Message;
}
