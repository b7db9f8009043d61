using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using QuilActors.Gateways.Certificates;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Certificates;

/// <summary>What a node serves after a restart. The subject of an ACME certificate is <see cref="Issued"/>.</summary>
public sealed class StoredCertificateTests : IAsyncLifetime
{
    const string Shop = "shop.test", Issued = "CN=issued";

    readonly string _home = Directory.CreateTempSubdirectory("quil-tls-").FullName;
    readonly MemoryTable _table = new();
    readonly List<string> _warnings = [];
    ServerCertificates _node = null!;

    string Folder => Path.Combine(_home, "certificates");

    string StoredFile => Assert.Single(Directory.GetFiles(Folder));

    public async Task InitializeAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (from, until) = (_table.GetUtcNow(), _table.GetUtcNow().AddDays(90));
        using var leaf = new CertificateRequest(Issued, key, HashAlgorithmName.SHA256).CreateSelfSigned(from, until);
        (await _table.AskAsync(CertificateCalls.Complete(new(Shop, "order"), new(leaf.ExportCertificatePem(),
            key.ExportPkcs8PrivateKey(), "ca", from.ToUnixTimeMilliseconds(), until.ToUnixTimeMilliseconds())))).Open();
        await RestartAsync(_table);
    }

    public async Task DisposeAsync()
    {
        await _node.Shared!.DisposeAsync();
        Directory.Delete(_home, recursive: true);
    }

    [Fact]
    public async Task Without_a_majority_the_stored_certificate_is_served_and_an_unknown_name_is_refused()
    {
        Assert.NotEqual(Issued, await SubjectAsync("new.test"));
        await RestartAsync(table: null);
        Assert.Equal(Issued, await SubjectAsync(Shop));
        await Assert.ThrowsAsync<AuthenticationException>(() => SubjectAsync("new.test"));
        foreach (var local in (string[])["", "localhost", "shop.localhost", "s3.internal"])
            Assert.NotEqual(Issued, await SubjectAsync(local));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task The_file_is_private_and_needs_the_key_of_its_node()
    {
        await RestartAsync(table: null, seed: 2);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(StoredFile));
        Assert.DoesNotContain(Shop, await File.ReadAllTextAsync(StoredFile));
        await Assert.ThrowsAsync<AuthenticationException>(() => SubjectAsync(Shop));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [Trait("wrong-bit", "Copies of certificates")]
    public async Task A_damaged_file_is_not_served_and_is_replaced(int position)
    {
        await RestartAsync(table: null);
        var bytes = await File.ReadAllBytesAsync(StoredFile);
        bytes[position] ^= 1;
        await File.WriteAllBytesAsync(StoredFile, bytes);
        await RestartAsync(table: null);
        await Assert.ThrowsAsync<AuthenticationException>(() => SubjectAsync(Shop));
        Assert.Contains(StoredFile, Assert.Single(_warnings));
        await RestartAsync(_table);
        await RestartAsync(table: null);
        Assert.Equal(Issued, await SubjectAsync(Shop));
    }

    [Fact]
    public async Task An_expired_certificate_is_not_served_and_the_local_authority_does_not_replace_it()
    {
        _table.Skip(TimeSpan.FromDays(91));
        await Assert.ThrowsAsync<AuthenticationException>(() => SubjectAsync(Shop));
        await RestartAsync(table: null);
        await Assert.ThrowsAsync<AuthenticationException>(() => SubjectAsync(Shop));
    }

    [Fact]
    public async Task A_copy_that_a_restored_table_lacks_is_served_and_is_deleted_30_days_after_its_end()
    {
        var restored = new MemoryTable();
        await RestartAsync(restored);
        Assert.Equal(Issued, await SubjectAsync(Shop));
        restored.Skip(TimeSpan.FromDays(121));
        await RestartAsync(restored);
        await RestartAsync(table: null);
        Assert.Empty(Directory.GetFiles(Folder));
    }

    [Fact]
    public async Task A_folder_that_cannot_be_written_is_reported_and_the_certificate_is_served()
    {
        await RestartAsync(table: null);
        Directory.Delete(Folder, recursive: true);
        await File.WriteAllTextAsync(Folder, "");
        await RestartAsync(_table);
        Assert.Equal(Issued, await SubjectAsync(Shop));
        await RestartAsync(table: null);
        Assert.Contains("cannot be stored", Assert.Single(_warnings));
    }

    async Task<string> SubjectAsync(string host)
        => (await _node.SelectAsync(host, new(canceled: true))).ServerCertificateContext!.TargetCertificate.Subject;

    /// <param name="table">Null if there is no majority.</param>
    async Task RestartAsync(MemoryTable? table, byte seed = 1)
    {
        await (_node?.Shared!.DisposeAsync() ?? default);
        _node = ServerCertificates.Of(SettingsLoader.Read(SettingsLoader.LoadTree([],
        [
            $"quil.node.cluster-key-file=\"{_home}/cluster.key\"", "quil.gateway.tls.listen=\"127.0.0.1:8603\"",
            "quil.gateway.tls.names=[\"s3.internal\"]",
        ], static _ => null)))!;
        var shared = _node.Shared = new(
            (revision, cancel) => table?.Client.AskAsync(CertificateCalls.Watch(revision), cancel)
                ?? Task.FromResult(Answer.Unavailable("no majority")),
            new CertificateFolder(Folder, new([seed]), _warnings.Add), _table);
        Assert.True(table is null || await shared.WaitAsync(() => shared.IsLoaded, Hang.Limit, default));
    }
}
