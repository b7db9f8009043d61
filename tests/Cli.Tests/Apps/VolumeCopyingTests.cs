using System.Runtime.Versioning;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Copies files out of a real helper process, which needs no mount.</summary>
[SupportedOSPlatform("linux")]
[Trait("speed", "slow")]
public sealed class VolumeCopyingTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-volume-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ProcessFact]
    public async Task The_archive_of_a_copy_outlasts_a_restore_and_can_be_imported()
    {
        await using var files = new VolumeFiles(_folder, () => throw new NotSupportedException(), () => 1 << 30);
        using var volume = files.Open(1);
        await volume.WriteFileAsync("data/note", new MemoryStream([1, 2, 3]));

        var path = await volume.SaveArchiveAsync();
        await volume.RestoreAsync(_ => Task.CompletedTask);
        await volume.ImportAsync("", new MemoryStream(await File.ReadAllBytesAsync(path)));

        Assert.Equal(3, await volume.SizeOfAsync("data/note"));
    }

    [ProcessFact]
    public async Task What_a_host_has_written_is_not_read_without_a_sandbox()
    {
        await using var files = new VolumeFiles(_folder, () => throw new NotSupportedException(), () => 1 << 30)
        {
            Sandbox = NoSandbox.SwitchedOff,
        };
        var copies = new DatabaseCopies(_folder, _ => 1 << 30, (_, _) => throw new NotSupportedException())
        {
            Volumes = new(files),
            Confined = new(new ConfinedDatabases(NoSandbox.SwitchedOff)),
        };
        using var volume = (TemporaryVolume)copies.CreateFor(HostedPlan(ImageKind.Volume));
        using var database = copies.CreateFor(HostedPlan(ImageKind.Database));

        await RefusesAsync(volume.Files.RestoreAsync(_ => Task.CompletedTask));
        await RefusesAsync(database.RestoreAsync(null!, HostedPlan(ImageKind.Database), null));

        static RestorePlan HostedPlan(ImageKind kind)
        {
            var row = new DatabaseRow("shop", 1, new(0, 0, new(4_096, 0, 0, kind))) { WasHosted = true };
            return new(row, row.SnapshotOf(ChunkObjects.None), RowBytes: 0);
        }

        static async Task RefusesAsync(Task restore) => Assert.Contains(
            "only in a sandbox", (await Assert.ThrowsAsync<Refusal>(() => restore)).Message, StringComparison.Ordinal);
    }

    [ProcessFact]
    public async Task A_database_is_copied_out_only_if_the_disk_has_room_for_it()
    {
        var spareBytes = 8_191;
        await using var files = new VolumeFiles(_folder, () => throw new NotSupportedException(), () => 1 << 30);
        var copies = new DatabaseCopies(_folder, _ => spareBytes, (_, _) => throw new NotSupportedException());
        using var volume = new TemporaryVolume(files.OpenTemporary());
        await volume.Files.WriteFileAsync(VolumeRules.DatabaseFile, new MemoryStream(new byte[8_192]));
        await using var file = copies.Create();

        var refusal = await Assert.ThrowsAsync<Refusal>(() => copies.ExtractAsync(volume, file, default));
        Assert.Equal((Refusal.OverLimit, 0), (refusal.Code, file.Length));

        spareBytes++;
        await copies.ExtractAsync(volume, file, default);
        Assert.Equal(8_192, file.Length);
    }
}
