using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using QuilActors.Host.Cluster;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Tests.Cluster;

/// <summary>The disk of another machine behaves as the own one does.</summary>
public sealed class HttpBlobsTests : IAsyncLifetime, IDisposable
{
    readonly string _root = Directory.CreateTempSubdirectory("quil-machine-").FullName;
    readonly HttpMessageInvoker _http = new(new SocketsHttpHandler());
    BlobFolder _folder = null!;
    WebApplication _machine = null!;
    HttpBlobs _blobs = null!;

    public async Task InitializeAsync()
    {
        _folder = new BlobFolder(_root);
        (_machine, _blobs) = await StartAsync(_folder);
    }

    public async Task DisposeAsync() => await _machine.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData((1 << 20) + 100)]
    public async Task A_blob_is_stored_read_listed_and_deleted(int length)
    {
        var (hash, data) = Blob(length);
        Assert.False(await _blobs.ContainsAsync(hash));
        await _blobs.PutAsync(hash, data);
        Assert.True(await _folder.ContainsAsync(hash));
        Assert.True(await _blobs.ContainsAsync(hash));
        Assert.Equal(data, await _blobs.GetAsync(hash));
        var whole = new byte[length];
        Assert.True(await _blobs.GetAsync(hash, whole));
        Assert.Equal(data, whole);
        var part = new byte[64];
        var from = length / 2;
        var read = await _blobs.ReadAsync(hash, from, part);
        Assert.Equal(Math.Min(part.Length, length - from), read);
        Assert.Equal(data[from..(from + read)], part[..read]);
        var listed = Assert.Single(await _blobs.ListAsync(hash.ToArray()[0]));
        Assert.Equal((hash, (long)length), (listed.Hash, listed.Length));
        Assert.Equal(1, (await _blobs.SpaceAsync()).Blobs);
        await _blobs.DeleteAsync(hash);
        Assert.False(await _folder.ContainsAsync(hash));
    }

    [Fact]
    public async Task A_blob_of_the_own_node_is_checked_when_it_is_read_and_not_before()
    {
        var ((hash, data), (other, _)) = (Blob(1000), Blob(2000));
        await _blobs.PutOwnAsync(hash, data);
        Assert.Equal(data, await _blobs.GetAsync(hash));
        await _blobs.PutOwnAsync(other, data);
        await FailsAsync(BlobFault.Integrity, new ValueTask(_blobs.GetAsync(other).AsTask()));
    }

    [Fact]
    public async Task A_note_is_kept_and_read()
    {
        await _blobs.KeepNoteAsync("trees-1", new byte[] { 1, 2 });
        Assert.Equal([1, 2], await _folder.NoteAsync("trees-1"));
        Assert.Equal([1, 2], await _blobs.NoteAsync("trees-1"));
        Assert.Null(await _blobs.NoteAsync("none"));
        await FailsAsync(BlobFault.Io, _blobs.KeepNoteAsync("../blobs", new byte[] { 1 }));
    }

    [Fact]
    public async Task What_is_not_there_is_told_so()
    {
        var (hash, _) = Blob(10);
        Assert.Null(await _blobs.GetAsync(hash));
        Assert.False(await _blobs.GetAsync(hash, new byte[10]));
        Assert.Equal(-1, await _blobs.ReadAsync(hash, 0, new byte[10]));
        await _blobs.DeleteAsync(hash);
        Assert.Empty(await _blobs.ListAsync(0));
    }

    [Fact]
    public async Task Faults_come_as_they_are()
    {
        var (hash, data) = Blob(10);
        await FailsAsync(BlobFault.Integrity, _blobs.PutAsync(hash, data.AsMemory(1)));
        await _blobs.PutAsync(hash, data);
        await FailsAsync(BlobFault.Integrity, _blobs.GetAsync(hash, new byte[11]));
        using var full = new BlobFolder(Path.Combine(_root, "full"), reserveBytes: long.MaxValue / 2);
        var (machine, blobs) = await StartAsync(full);
        await FailsAsync(BlobFault.DiskFull, blobs.PutAsync(hash, data));
        await machine.DisposeAsync();
        await FailsAsync(BlobFault.Io, blobs.PutAsync(hash, data));
        await FailsAsync(BlobFault.Io, blobs.GetAsync(hash, new byte[10]));
    }

    static async Task FailsAsync(BlobFault expected, ValueTask call)
        => Assert.Equal(expected, (await Assert.ThrowsAsync<BlobStoreException>(async () => await call)).Fault);

    static async Task FailsAsync(BlobFault expected, ValueTask<bool> call)
        => Assert.Equal(expected, (await Assert.ThrowsAsync<BlobStoreException>(async () => await call)).Fault);

    async Task<(WebApplication Machine, HttpBlobs Blobs)> StartAsync(IBlobStore store)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            static options => options.Listen(System.Net.IPAddress.Loopback, 0));
        var app = builder.Build();
        app.Run(new BlobServer(store).HandleAsync);
        await app.StartAsync();
        var address = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        return (app, new HttpBlobs(_http, new Uri(address.First()), TimeSpan.FromSeconds(30)));
    }

    static (Bytes32 Hash, byte[] Data) Blob(int length)
    {
        var data = RandomNumberGenerator.GetBytes(length);
        return (new Bytes32(SHA256.HashData(data)), data);
    }
}
