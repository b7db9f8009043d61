using System.Text;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.BackupTargets;
using QuilActors.Host.Setup;
using QuilActors.Storage.Ports;

namespace QuilActors.Cli.Tests.Accounts;

/// <summary>The network's own S3 gateway stands in for another provider.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class BackupTargetTests(RunningNetwork network)
{
    AccessKey Key => AccessKey.Read(network.Layout.AccessKeyFile);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_store_writes_reads_lists_and_deletes(bool isBucket)
    {
        using var store = BackupStores.Open(isBucket
            ? new($"{await MakeBucketAsync("backup-store")}/my site+ü", Key.AccessKeyId, Key.SecretAccessKey)
            : new(Path.Combine(network.Home, "backup-store")), CancellationToken.None);
        Assert.Empty(await store.ListAsync("packs/"));
        await store.PutAsync("packs/a/1", [1, 2, 3]);
        Assert.Equal(new byte[] { 1, 2, 3 }, await store.GetAsync("packs/a/1"));
        Assert.Equal(new byte[] { 1, 2 }, await store.GetAsync("packs/a/1", bytesMax: 2));
        var file = Assert.Single(await store.ListAsync("packs/"));
        Assert.Equal((new TargetFile("packs/a/1", 3, file.Tag), isBucket), (file, file.Tag != ""));
        await store.DeleteAsync(file.Name);
        await store.DeleteAsync(file.Name);
        Assert.Null(await store.GetAsync(file.Name));
    }

    [Fact]
    public async Task Credentials_are_read_however_they_were_saved_and_are_never_printed()
    {
        var (url, file) = (await MakeBucketAsync("backup-keys"), Path.Combine(network.Home, "backup-credentials"));
        var (id, secret) = (Key.AccessKeyId, Key.SecretAccessKey);
        await File.WriteAllTextAsync(
            file, $"[default]\r\naws_access_key_id = {id}\r\naws_secret_access_key = {secret}\r\n", Encoding.Unicode);
        await FailsAsync(ExitCode.NotFound, "has no backups", "ls", url);
        await FailsAsync(ExitCode.Usage, "own access key", "schedule", url);
        await FailsAsync(ExitCode.Usage, "must not contain credentials", "ls", url.Replace("//", $"//{id}:{secret}@"));
        await File.WriteAllTextAsync(file, $"export AWS_ACCESS_KEY_ID='{id}'\nAWS_SECRET_ACCESS_KEY=\"{secret}x\"");
        await FailsAsync(ExitCode.Unavailable, "SignatureDoesNotMatch", "ls", url);

        async Task FailsAsync(int code, string cause, string verb, string target)
        {
            var (exit, output, error) = await network.RunAsync("", "backup", verb, target, "--credentials-file", file);
            Assert.True(exit == code && error.Contains(cause, StringComparison.Ordinal), $"{exit}: {error}");
            Assert.DoesNotContain(secret, output + error, StringComparison.Ordinal);
        }
    }

    async Task<string> MakeBucketAsync(string name)
    {
        await network.MustAsync("fs", "mb", name);
        return $"{network.Layout.Nodes[0].GatewayUrl}/{name}";
    }
}
