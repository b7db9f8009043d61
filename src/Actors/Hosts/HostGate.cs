using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>Does on a member what a host asks of the table and the object store, once <see cref="HostRights"/> has
/// admitted it. The host is the key that the handshake of its connection has proved. Thread-safe.</summary>
/// <param name="os">/user/os.</param>
sealed class HostGate(IActorRef os, IAppObjects objects, Func<int, byte[]> randomBytes)
{
    readonly TableClient _table = new(os);

    /// <summary>Returns a refusal instead of throwing it.</summary>
    public async Task<Answer> CallAsync(Bytes32 host, Call call, CancellationToken cancel)
    {
        if (call.Input.Length > HostedCalls.InputBytesMax)
            return Input.Wrong("the request", $"at most {HostedCalls.InputBytesMax} bytes").Answer;
        if (call is not { Service: HostedCalls.Service, Action: nameof(HostedCalls.StoreSegment) })
        {
            var (outcome, answer) = await _table.CallAsync(HostedCalls.Forward(host, call), cancel);
            return outcome == TableOutcome.Unknown ? answer with { Output = RequestExecutor.OutcomeUnknown.Output }
                : answer;
        }
        try
        {
            var permit = await AdmitUploadAsync(host, HostedCalls.AdmitSegment(host, call.Input), cancel);
            var isStored = permit is { Database: { } database, Lease: { } lease }
                && await new LogWriter(new(os, objects, cancel), lease, randomBytes).StoreSegmentAsync(database);
            return new(DatabaseJson.Default.Encode(isStored));
        }
        catch (Refusal refusal)
        {
            return refusal.Answer;
        }
    }

    /// <inheritdoc cref="IAppObjects.GetAsync"/>
    public async Task<AppObject?> GetAsync(
        Bytes32 host, string key, CancellationToken cancel, Func<int, byte[]>? allocate = null)
    {
        await AskAsync<UploadPermit>(HostedCalls.AdmitRead(host, key), cancel);
        return await objects.GetAsync(
            IAppObjects.Root, AppNames.Bucket, key, DatabaseLimits.ObjectBytesMax, cancel, allocate);
    }

    /// <param name="prefix">Must lie within one history.</param>
    public async Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        Bytes32 host, string prefix, string? after, CancellationToken cancel)
    {
        await AskAsync<UploadPermit>(HostedCalls.AdmitRead(host, prefix), cancel);
        return await objects.ListAsync(IAppObjects.Root, AppNames.Bucket, prefix, after, cancel);
    }

    /// <summary>A key that exists keeps its content, so that an upload can be repeated but never replaced.</summary>
    public async Task PutAsync(Bytes32 host, string key, ReadOnlyMemory<byte> content, CancellationToken cancel)
    {
        if (key.Contains($"/{SharedContent.ListFolder}", StringComparison.Ordinal)
            && !HostedObjects.IsList(content.Span))
            throw HostRights.Malformed("list of objects");
        await AdmitUploadAsync(host, HostedCalls.AdmitWrite(host, key, content.Length), cancel);
        await objects.PutAsync(IAppObjects.Root, AppNames.Bucket, key, content, onlyIfAbsent: true, cancel);
    }

    /// <returns>The file as the app's manifest has it.</returns>
    public Task<AppFile> FindArchiveAsync(Bytes32 host, string sha256, CancellationToken cancel)
        => AskAsync<AppFile>(HostedCalls.AdmitArchive(host, sha256), cancel);

    async Task<UploadPermit> AdmitUploadAsync(Bytes32 host, Call admission, CancellationToken cancel)
    {
        while (true)
        {
            var permit = await AskAsync<UploadPermit>(admission, cancel);
            if (permit.MustCount is not { } prefix)
                return permit;
            await AskAsync<UploadPermit>(HostedCalls.Count(host, prefix, await CountAsync(prefix, cancel)), cancel);
        }
    }

    async Task<long> CountAsync(string prefix, CancellationToken cancel)
    {
        var (bytes, after) = (0L, (string?)null);
        while (await objects.ListAsync(IAppObjects.Root, AppNames.Bucket, prefix, after, cancel) is [.., var last] page)
            (bytes, after) = (bytes + page.Sum(static one => HostUploadBudget.CostOf(one.Size)), last.Key);
        return bytes;
    }

    async Task<T> AskAsync<T>(Call call, CancellationToken cancel)
        => HostedCalls.Read<T>(await _table.AskAsync(call, cancel));
}
