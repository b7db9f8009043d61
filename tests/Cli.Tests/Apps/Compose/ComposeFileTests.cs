using System.Formats.Tar;
using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Which files leave the user's machine, and where mounts lie in the volume.</summary>
public sealed class ComposeFileTests : ComposeTest
{
    [Theory]
    [InlineData("db:/x/", "Volume volumes/db 0")]
    [InlineData("{ type: volume, source: db, target: /x, volume: { subpath: a } }", "Volume volumes/db/a 0")]
    [InlineData("./conf:/x:ro", "Project  1")]
    [InlineData("./conf/a.ini:/x", "Bind project/conf/a.ini 1")]
    [InlineData("./absent:/x", "Bind project/absent 0")]
    [InlineData("./local/db:/x", "Bind project/local/db 0")]
    [InlineData("../absent:/x", "Bind parent/absent 0")]
    [InlineData("/srv/quil-absent:/x", "Bind host/srv/quil-absent 0")]
    public void A_mount_has_a_place_in_the_volume_or_is_shipped(string written, string expected)
    {
        Write("shop/conf/a.ini|a", "shop/conf/.env|A=1", "shop/local/db/PG_VERSION|17", "shop/.quilignore|local/");
        var plan = Plan(App("volumes:", $"- {written}") + "volumes: { db: }");
        var (mount, _, files) = Assert.Single(plan.Compose!.Services[0].Mounts);
        Assert.Equal(("/x", expected), (mount.Path, $"{mount.Kind} {mount.Source} {files?.Count ?? 0}"));
    }

    [Fact]
    public void A_folder_that_everyone_may_write_stays_so()
    {
        const UnixFileMode Everyone = (UnixFileMode)0b111_111_111;
        var storage = Directory.CreateDirectory($"{Shop}/storage");
        if (!OperatingSystem.IsWindows())
            storage.UnixFileMode = Everyone;
        var files = Plan(App("volumes: ['./storage:/x']")).Compose!.Services[0].Mounts[0].Files!;
        TarPacker.Pack(files.Source, files.Entries, $"{Folder}/a.tgz", CancellationToken.None);
        using var tar = new TarReader(new GZipStream(File.OpenRead($"{Folder}/a.tgz"), CompressionMode.Decompress));
        Assert.Equal(Everyone, tar.GetNextEntry()!.Mode);
    }

    [Fact]
    public void A_reader_sees_what_another_service_writes()
    {
        Write("shop/site/static/a.css|a");
        var stack = Stack(App("volumes: ['./site/static:/x:ro']") + "  b: { image: b, volumes: ['./site:/y'] }");
        Assert.True(stack.Find("app")!.Mounts is [{ Kind: MountKind.Bind, IsReadOnly: true }]);
    }

    [Theory]
    [InlineData("/", "system path")]
    [InlineData("/srv/../etc/ssl", "system path")]
    [InlineData("/proc", "system path")]
    [InlineData("./pg", "database server")]
    [InlineData("nfs", "volume drivers")]
    public void Some_sources_are_refused(string source, string reason)
    {
        Write("shop/pg/PG_VERSION|17");
        Assert.Contains(reason, Refused(App($"volumes: ['{source}:/x']") + "volumes: { nfs: { driver: nfs } }"));
    }

    [Theory]
    [InlineData("volumes: ['PLACE:/x']")]
    [InlineData("volumes: ['PLACE/key:/x:ro']")]
    [InlineData("env_file: PLACE/key")]
    [InlineData("build: PLACE")]
    [InlineData("build: { dockerfile: PLACE/Dockerfile }")]
    [InlineData("extends: { file: PLACE/base.yaml, service: app }")]
    [InlineData("secrets: [key]\nsecrets: { key: { file: PLACE/key } }")]
    [InlineData("configs: [key]\nconfigs: { key: { file: PLACE/key } }")]
    public void Files_outside_the_project_need_the_flag(string line)
    {
        Write("shop2/key|A=1", "shop2/Dockerfile", $"shop2/base.yaml|{App()}", "shop/compose.yaml");
        Directory.CreateSymbolicLink($"{Shop}/link", "../shop2");
        string[] files = [App(line.Replace("PLACE", "../shop2")), App(line.Replace("PLACE", "./link"))];
        Assert.All(files, yaml => Assert.Contains("--allow-path", Refused(yaml)));
        Flags = Flags with { AllowedPaths = [$"{Shop}2"] };
        Assert.All(files, yaml => Assert.Single(Stack(yaml).Services));
    }

    [Fact]
    public void Neither_an_inner_link_nor_an_absolute_folder_uploads_anything()
    {
        Write("other/key|secret", "shop/conf/empty");
        File.CreateSymbolicLink($"{Shop}/conf/key", $"{Folder}/other/key");
        var plan = Plan(App($"volumes: ['./conf:/x', '{Folder}/other:/y']"));
        Assert.Equal([0, null], plan.Compose!.Services[0].Mounts.Select(one => one.Files?.Bytes));
        Assert.Equal(2, plan.Warnings().Count);
    }

    [Fact]
    public void Secrets_and_configs_become_files()
    {
        Write("shop/key|a", "shop/.env|B=b");
        var stack = Stack(App("secrets: [a, { source: b, target: c, uid: '7', mode: 0400 }]", "configs: [d]")
            + "secrets: { a: { file: key }, b: { environment: B } }\nconfigs: { d: { content: $B } }");
        Assert.Equal(["/run/secrets/a a 292 0", "/run/secrets/c b 256 7", "/d b 292 0"],
            stack.Services[0].Files.Select(one => $"{one.Path} {(char)one.Content.Single()} {one.Mode} {one.User}"));
    }
}
