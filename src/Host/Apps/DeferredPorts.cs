using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Apps;

/// <summary>Forwards to implementations that do not exist when the actors start: the runner is created for the first
/// app, and the platform is built on those actors.</summary>
sealed class DeferredPorts(Lazy<IGuestRunner> runner, Task<AppPlatform> platform)
    : IGuestRunner, IAppBindings, IAppObjects, IAppArchives, IInstanceLinks, IProcessEvents
{
    public Task<GuestResult> RunAsync(GuestCall call, IGuestHost host) => runner.Value.RunAsync(call, host);

    public Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
        => runner.Value.LoadAsync(program, files, cancel);

    public Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
        => runner.Value.StripTypesAsync(path, source, cancel);

    public async Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel)
        => await (await platform).Bindings.CallAsync(call, cancel);

    public async Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
        => await (await platform).Archives.ReadAsync(file, read, cancel);

    public async Task<IInstanceLink> StartAsync(
        IProcessSandbox sandbox, ProcessSpec spec, int port, Func<Task>? gate, CancellationToken cancel)
        => await (await platform).Links.StartAsync(sandbox, spec, port, gate, cancel);

    public async Task<GuestResult> SendAsync(
        DeployedApp app, GuestMessage message, TimeSpan timeout, CancellationToken cancel)
        => await (await platform).Events.SendAsync(app, message, timeout, cancel);

    public async Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null)
        => await (await platform).Objects.GetAsync(user, bucket, key, bytesMax, cancel, allocate);

    public async Task<ReadOnlyMemory<byte>> GetRangeAsync(
        AccessKeyOwner user, string bucket, string key, int from, int length, CancellationToken cancel)
        => await (await platform).Objects.GetRangeAsync(user, bucket, key, from, length, cancel);

    public async Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel)
        => await (await platform).Objects.PutAsync(user, bucket, key, content, onlyIfAbsent, cancel);

    public async Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
        => await (await platform).Objects.ListAsync(user, bucket, prefix, after, cancel);

    public async Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => await (await platform).Objects.DeleteAsync(user, bucket, key, cancel);
}
