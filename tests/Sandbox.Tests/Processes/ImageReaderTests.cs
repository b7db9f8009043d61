using System.Formats.Tar;
using System.Text.Json;
using QuilActors.Cli.Tests.Os;
using QuilActors.Tests.Shared;
using static QuilActors.Sandbox.Tests.TestArchive;

namespace QuilActors.Sandbox.Tests;

public sealed class ImageReaderTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-image-").FullName;
    string? _user;

    public void Dispose() => FileTree.Delete(_folder);

    [Theory]
    [InlineData("a=1,d/b=2,e=3", ".wh.a=,.wh.d=,x/.wh.y=", "e=3")]
    [InlineData("d/old=1,d/sub/old=2", "d/sub/,d/sub/new=3,d/.wh..wh..opq=", "d/,d/sub/,d/sub/new=3")]
    [InlineData("a=1", "a=2,.wh.a=", "a=2")]
    [InlineData("a=1,d/b=2", "a/,d=3", "a/,d=3")]
    [InlineData("a=1,b => a,c => a", "a=2", "a=2,b=1,c => b")]
    [InlineData("lib -> /usr,usr/a=1", "lib/b=2,lib/.wh.a=", "lib -> /usr,usr/,usr/b=2")]
    [InlineData("lib -> usr,usr/a=1", "lib/,lib/.wh..wh..opq=", "lib/,usr/,usr/a=1")]
    [InlineData("up -> ../../..", "up/a=1", "a=1,up -> ../../..")]
    public void A_layer_changes_those_below_it(string lower, string upper, string result)
    {
        WriteIndex(Image("amd64", Tar(lower.Split(',')), Tar(upper.Split(','))));
        Assert.Equal(result.Split(','), Flatten(_folder).Files.List());
    }

    [Theory]
    [InlineData("d/a=1,e/b=2|d/a=3", "d/,d/a=1,e/,e/b=2|d/,d/a=3")]
    [InlineData("a=1,d/b=2|.wh.d=|d/c=3", "a=1|d/,d/c=3")]
    [InlineData("a=1,b=2,d/c=3|a -> b,d=4", "b=2|a -> b,d=4")]
    [InlineData("lib -> usr,usr/a=1|lib/b=2,c => lib/a", "lib -> usr,usr/,usr/a=1|c=1,usr/,usr/b=2")]
    public void Each_layer_becomes_an_archive_without_the_files_that_are_deleted_later(string layers, string parts)
        => Assert.Equal(parts.Split('|'), Split(layers.Split('|')).Select(one => string.Join(',', one.Files.List())));

    [Fact]
    public void A_part_keeps_its_key_until_its_files_change()
    {
        var key = Split("a=1,b=2", "c=3")[0].Key;
        Assert.Equal(key, Split("a=1,b=2", "a=4")[0].Key);
        Assert.Distinct([key, Split("a=1,b=2", ".wh.a=")[0].Key, Split("a=1,b=3")[0].Key]);
    }

    [Fact]
    public void Small_layers_are_joined_and_large_ones_divided()
    {
        var parts = Split([$"a={new string('x', 50_000)}", .. Enumerable.Range(1, 40).Select(n => $"b={n}")]);
        Assert.Equal((ImageParts.LayersMax, "b=40"), (parts.Count, parts[^1].Files.List().Single()));
        Assert.Single(parts[0].Files.List());

        var tree = new ImageTree();
        tree.Apply(new MemoryStream(Tar("d/a=12", "d/b => d/a", "d/c=3", "e=", "f=", "g=").Bytes));
        Assert.Equal(["d d/a d/b", "d d/c e f", "g"], ImageParts.Divide(tree.List(0, 0), bytesMax: 2, filesMax: 4)
            .Select(files => string.Join(' ', files.Select(file => file.Path))));
    }

    [ContainerFact, Trait("speed", "slow")]
    public async Task A_container_sees_all_layers_with_their_pipes_and_raw_names()
    {
        await Tool.RunAsync("sh", "-ec", $"""
            mkdir -p {_folder}/in/srv; cd {_folder}/in; odd=$(printf 'caf\351\364\217\272\200')
            mkfifo pipe; mkdir $odd; echo raw > $odd/$odd; ln -s $odd/$odd link; echo new > srv/page
            tar -cf ../layer pipe $odd link srv/page
            """);
        var parts = Split([await TestImage.BusyBox, new(await File.ReadAllBytesAsync($"{_folder}/layer"))]);
        var more = Enumerable.Range(parts.Count, IProcessSandbox.ArchivesMax - parts.Count).Select(n => Tar($"n={n}"));
        await using var box = new TestSandbox();

        var lines = await box.RunAsync(
            ContainerTests.Spec("stat -c %F /pipe; stat -c %u:%a /srv; cat /link /caf$(printf '\\351')*/* /srv/page"),
            [.. parts.Select(part => part.Files), .. more]);

        Assert.Equal(["fifo", "33:700", "raw", "raw", "new"], lines);
    }

    [Theory]
    [InlineData("../a=1", "leaves its folder")]
    [InlineData("loop -> loop,loop/a=1", "not a directory")]
    [InlineData("a => missing", "names no file")]
    public void An_invalid_layer_is_refused(string layer, string reason)
    {
        WriteIndex(Image("amd64", Tar(layer.Split(','))));
        AssertRefused(reason);
    }

    [Fact]
    public void The_home_is_that_of_the_user_whom_the_image_expects()
    {
        WriteIndex(Image("amd64", Tar("etc/passwd=bin:x:1:1::/bin:\nroot:x:0:0::/root:/bin/sh\n")));
        Assert.Equal("/root", Flatten(_folder).Config.Environment["HOME"]);
    }

    [Fact]
    public void Owners_and_special_modes_are_kept_and_devices_are_not()
    {
        var layer = new MemoryStream();
        using (var writer = new TarWriter(layer))
        {
            KeyValuePair<string, string>[] capability = [new("SCHILY.xattr.security.capability", "\0\u0001\0")];
            writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "a", capability)
            { Uid = 999, Gid = 3_000_000, Mode = UnixFileMode.SetUser });
            writer.WriteEntry(new PaxTarEntry(TarEntryType.CharacterDevice, "null"));
            writer.WriteEntry(new PaxTarEntry(TarEntryType.Directory, "tmp") { Mode = UnixFileMode.StickyBit });
        }
        // TarWriter refuses a line feed in an attribute.
        layer.GetBuffer().AsSpan().Replace((byte)1, (byte)'\n');
        WriteIndex(Image("amd64", new(layer.ToArray()), new([])));

        var files = ArchiveEntry.ReadTar(new MemoryStream(Flatten(_folder).Files.Bytes));

        Assert.Equal(["a 999 65534 SetUser", "tmp 0 0 StickyBit"],
            files.Select(one => $"{one.Path} {one.Uid} {one.Gid} {one.SpecialMode}"));
    }

    [Theory]
    [InlineData("web", 70, true)]
    [InlineData("1000000", 0, null)]
    public void The_user_of_an_archive_can_write_the_files_of_root(string user, int owner, bool? hasOwners)
    {
        _user = user;
        WriteIndex(Image("amd64", Tar("etc/passwd=web:x:70:70::/srv:")));
        var (files, config) = Flatten(_folder);
        Assert.Equal(hasOwners, config.HasOwners);
        Assert.Equal([owner, owner], ArchiveEntry.ReadTar(new MemoryStream(files.Bytes)).Select(one => one.Uid));
    }

    [Fact]
    public void A_layer_may_end_with_its_last_file()
    {
        WriteIndex(Image("amd64", new TestArchive(Tar("a=1").Bytes[..513])));
        Assert.Equal(["a=1"], Flatten(_folder).Files.List());
    }

    [Fact]
    public void Every_blob_is_verified()
    {
        WriteIndex(Image("amd64", Tar("a=1")));
        var blobs = Directory.GetFiles($"{_folder}/blobs/sha256");
        Assert.Equal(3, blobs.Length);
        foreach (var blob in blobs)
        {
            var content = File.ReadAllBytes(blob);
            File.AppendAllText(blob, " ");
            AssertRefused("does not match its digest");
            File.Delete(blob);
            AssertRefused("is missing");
            File.WriteAllBytes(blob, content);
        }
    }

    [Fact]
    public void Of_several_images_only_the_one_for_this_processor_is_taken()
    {
        AssertRefused("docker save");
        object[] manifests = [Image("amd64", Tar("a=x64")), Image("arm64", Tar("a=arm64")), new { digest = "a:0" }];
        WriteIndex(Json(new { manifests }));
        Assert.Equal([$"a={MachineRuntimes.Platform.Split('-')[1]}"], Flatten(_folder).Files.List());
        WriteIndex(Image("amd64", Tar("a=1")), Image("amd64", Tar("a=2")));
        AssertRefused("holds 2 images");
    }

    [ClientFact("type umoci skopeo"), Trait("speed", "slow")]
    public async Task Every_format_of_skopeo_gives_the_files_that_umoci_unpacks()
    {
        await Tool.RunAsync("sh", "-ec", $$"""
            cd {{_folder}}; umoci init --layout oci; umoci new --image oci:v
            umoci unpack --rootless --image oci:v b
            layer() { (cd b/rootfs; eval "$1"); umoci repack --refresh-bundle --image oci:v b; }
            layer 'mkdir srv gone; echo 1 > srv/a; ln srv/a b; ln -s /srv/a c; touch gone/x é$(seq -s- 60)'
            layer 'rm -r gone b; echo 2 > srv/d'
            umoci config --image oci:v --config.entrypoint run --config.cmd 'a b' --config.env A=b=c \
                --config.workingdir /srv --config.exposedports 3000/tcp --config.exposedports 53/udp
            copy='skopeo --insecure-policy copy -q'
            $copy oci:oci:v docker-archive:docker.tar:app:v; gzip -k docker.tar
            $copy oci:oci:v oci-archive:oci.tar
            $copy --dest-compress-format zstd docker-archive:docker.tar oci:zstd:v
            $copy --dest-compress-format zstd:chunked docker-archive:docker.tar oci:chunked:v
            """);
        var (files, config) = Flatten($"{_folder}/oci");
        Assert.Equal(("run", "a b", "b=c", "/srv", 3000), (config.Entrypoint.Single(), config.Cmd.Single(),
            config.Environment["A"], config.WorkingDirectory, config.Port));
        foreach (var name in (string[])["docker.tar", "docker.tar.gz", "oci.tar", "zstd", "chunked"])
            Assert.Equal(files.Hash, Flatten($"{_folder}/{name}").Files.Hash);
        File.WriteAllBytes($"{_folder}/ours.tar", files.Bytes);
        await Tool.RunAsync("sh", "-ec", $"cd {_folder}; umoci unpack --rootless --image oci:v theirs; "
            + "mkdir ours; tar xf ours.tar -C ours; diff -r --no-dereference ours theirs/rootfs");
    }

    static (TestArchive Files, ImageConfig Config) Flatten(string source)
    {
        var tar = new MemoryStream();
        var config = ImageReader.Flatten(source, tar, ports => ports.SingleOrDefault(), default);
        return (new(tar.ToArray()), config);
    }

    List<(string Key, TestArchive Files)> Split(params string[] layers)
        => Split(Array.ConvertAll(layers, layer => Tar(layer.Split(','))));

    List<(string Key, TestArchive Files)> Split(TestArchive[] layers)
    {
        WriteIndex(Image("amd64", layers));
        var parts = new List<(string, TestArchive)>();
        ImageReader.Split(new(_folder), part =>
        {
            var tar = new MemoryStream();
            part.Write(tar);
            parts.Add((part.Key, new(tar.ToArray())));
        }, default);
        return parts;
    }

    void AssertRefused(string reason)
        => Assert.Contains(reason, Assert.Throws<Refusal>(() => Flatten(_folder)).Message);

    void WriteIndex(params object[] manifests)
        => File.WriteAllText($"{_folder}/index.json", JsonSerializer.Serialize(new { manifests }));

    object Image(string architecture, params TestArchive[] layers)
    {
        var rootfs = new { diff_ids = layers.Select(layer => $"sha256:{layer.Hash}") };
        var config = Json(new { os = "linux", architecture, rootfs, config = new { User = _user } });
        return Json(new { config, layers = layers.Select(layer => Blob(layer.Gzip())) });
    }

    object Json(object document) => Blob(new(JsonSerializer.SerializeToUtf8Bytes(document)));

    object Blob(TestArchive content)
    {
        Directory.CreateDirectory($"{_folder}/blobs/sha256");
        File.WriteAllBytes($"{_folder}/blobs/sha256/{content.Hash}", content.Bytes);
        return new { digest = $"sha256:{content.Hash}" };
    }
}
