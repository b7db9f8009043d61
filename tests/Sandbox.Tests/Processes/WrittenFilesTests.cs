using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class WrittenFilesTests
{
    const string Script = """
        mkdir -p web/uploads/2026 lib/__pycache__ .cache /data/repos
        for file in web/uploads/2026/a lib/__pycache__/b .cache/c app.pid /data/app.db /data/repos/HEAD notes.db \
          .psql_history
        do echo x > $file; done
        chmod +x lib/code; rm web/index; ln -s /usr lib/link; echo ready; exec sleep 600
        """;

    [SandboxFact]
    public async Task Data_is_found_and_caches_shipped_files_and_the_database_are_not()
    {
        WrittenFolder[] expected =
        [
            new("/app", "/app/notes.db"), new("/app/web/uploads", "/app/web/uploads/2026/a"),
            new("/data", "/data/repos/HEAD"),
        ];
        foreach (var isIsolated in (bool[])[true, false])
        {
            await using var box = new TestSandbox { Configure = one => one with { IsIsolated = isIsolated } };
            var discarded = new TaskCompletionSource<IReadOnlyList<WrittenFolder>>(
                TaskCreationOptions.RunContinuationsAsynchronously);
            var app = await box.StartAsync(TestSandbox.Shell(Script) with
            {
                DataFolder = Directory.CreateDirectory($"{box.Folder}/data").FullName,
                OnDiscarded = discarded.SetResult,
            }, TestArchive.Tar("web/index=1", "lib/code=2"));
            await app.ExpectAsync("ready");

            Assert.Equal(expected, await app.Process.FindWrittenAsync([]));
            Assert.Equal([expected[2]], await app.Process.FindWrittenAsync(["/app/notes.db", "/app/web/uploads/2026"]));
            app.Process.Kill();
            Assert.Equal(expected, await discarded.Task.WaitAsync(Hang.Limit));
        }
    }

    [Fact]
    public void A_warning_has_one_line_for_all_folders()
    {
        var image = new ImageConfig([], [], new Dictionary<string, string>(), "/", null, "linux-x64")
        {
            Volumes = ["/srv", "/tmp", "/var/lib/notes"],
        };
        var warnings = DiscardedFiles.Warnings(
            new() { Image = image, ImageReference = "notes", Volumes = ["/srv"] }, [new("/app", "/app/a")]);
        Assert.Collection(warnings,
            text => Assert.Contains("""to /data and set `volume = ["/srv", "/var/lib/notes", "/data"]`""", text),
            text => Assert.Contains("VOLUME /var/lib/notes", text));
        Assert.EndsWith("set `volume = \"/app\"` in app.conf", Assert.Single(
            DiscardedFiles.Warnings(new() { Web = "serve", Volumes = ["/app/data"] }, [new("/app/public", "a")])));
    }
}
