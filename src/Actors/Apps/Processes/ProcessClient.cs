using System.Text.Json;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Reaches the instances of an app on any member or host.</summary>
sealed class ProcessClient(AppScope scope, LocalApps apps, AppMembers members, AppPeerChannel channel) : IAppProcesses
{
    static readonly TimeSpan MeasureMax = TimeSpan.FromSeconds(2), AnswerMax = TimeSpan.FromSeconds(60);
    static readonly TimeSpan Recheck = TimeSpan.FromSeconds(1), SearchMax = TimeSpan.FromSeconds(5);

    public async Task<IReadOnlyList<InstanceInfo>> ListAsync(DeployedApp app) => await Task.WhenAll(
        from instance in app.Plan?.Instances.OrderBy(one => !one.IsWeb).ThenBy(one => one.Type, StringComparer.Ordinal)
            .ThenBy(one => one.Number).ToList() ?? []
        select DescribeAsync(app, instance));

    public async Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(
        DeployedApp app, IReadOnlyList<string>? ignored = null)
    {
        var found = await Task.WhenAll(
            from instance in app.Plan?.Instances ?? []
            where instance is { IsOneOff: false, Goal: InstanceGoal.Run, Member: { } member }
                && instance.Generation == app.Plan!.Live && members.IsConnected(member)
            select FindAsync(instance));
        return [.. found.SelectMany(static folders => folders)];

        async Task<IEnumerable<WrittenFolder>> FindAsync(AppInstance instance)
        {
            var request = new InstanceRequest(instance.Id, InstanceOperation.Measure)
            { FindsWritten = true, Ignored = ignored ?? app.Manifest.Process?.Scratch };
            var response = await AskAsync(app, instance.Member!.Value, request, SearchMax);
            return (response?.Written ?? []).Select(folder => folder with { Instance = instance.Id });
        }
    }

    public Task<ProcessExit> RunAsync(
        string app, IReadOnlyList<string> command, bool isExclusive, ProcessConsole console, CancellationToken cancel,
        string? service = null) => UseOneOffAsync(app, isExclusive, detaches: false,
            (client, _) => client.RunAsync(command, service, console, cancel), cancel);

    public Task<(string Instance, ProcessExit? Exit)> DetachAsync(
        string app, DetachedCommand command, bool isExclusive, CancellationToken cancel) => UseOneOffAsync(
            app, isExclusive, detaches: true,
            async (client, name) => (name, await client.DetachAsync(command, cancel)), cancel);

    public async Task<InstanceInfo> RestartAsync(DeployedApp app, string service)
    {
        if (app.Plan is { Rollout: not null })
            throw new Refusal(AppCalls.Conflict, $"'{app.Name}' is rolling out a version; wait for that");
        if (app.Plan?.IsDisabled(service) == true)
        {
            throw new Refusal(AppCalls.Conflict,
                $"{service} is disabled; `quil app enable {app.Name} --service {service}` starts it");
        }
        if (app.Plan?.Primary() is not { Member: { } member } primary)
            throw new Refusal(AppCalls.Conflict, $"'{app.Name}' is not running; see `quil app ps {app.Name}`");
        var request = new InstanceRequest(primary.Id, InstanceOperation.RestartService) { Service = service };
        return await AskAsync(app, member, request, SearchMax) is { Services: { } services }
            ? new(primary, members.NameOf(member), null, null) { Services = services }
            : throw new Refusal(Refusal.Unavailable, $"{members.NameOf(member)} did not confirm it; try again");
    }

    /// <summary>Until it is prepared, its member may still decline it.</summary>
    static (DeployedApp, Bytes32)? FindPrepared(LocalApp local, OneOffTicket ticket)
    {
        var app = local.Current ?? throw new Refusal(Refusal.Unavailable, "this node does not have the app; try again");
        if (app.Revision < ticket.Revision)
            return null;
        var instance = app.Plan!.Find(ticket.Instance.Id) ?? throw new Refusal(Refusal.Unavailable,
            $"the command did not start. {InstancePlacement.Problem(app.Plan, ticket.Instance.Generation)}");
        return instance is { Member: { } member, State: not InstanceState.Pending } ? (app, member) : null;
    }

    /// <param name="detaches">Whether the instance stays if its use succeeds.</param>
    /// <param name="use">Also gets the instance's name.</param>
    async Task<T> UseOneOffAsync<T>(
        string app, bool isExclusive, bool detaches, Func<OneOffClient, string, Task<T>> use, CancellationToken cancel)
    {
        var ticket = ProcessCalls.Read<OneOffTicket>(
            await scope.AskTableAsync(ProcessCalls.AddOneOff(app, isExclusive), cancel));
        var (local, id, stays) = (apps.Of(app, ticket.Serial), ticket.Instance.Id, false);
        (DeployedApp App, Bytes32 Member)? placed = null;
        try
        {
            while (!await local.Changes.UntilAsync(() => (placed = FindPrepared(local, ticket)) is not null, Recheck))
                cancel.ThrowIfCancellationRequested();
            var result = await use(new(id, Ask), ticket.Instance.Name);
            stays = detaches;
            return result;
        }
        finally
        {
            if (!stays && (placed is null || await Ask(new(id, InstanceOperation.Leave)) is null))
                await scope.AskTableAsync(ProcessCalls.StopOneOff(app, id), CancellationToken.None);
        }

        Task<InstanceResponse?> Ask(InstanceRequest request)
            => AskAsync(placed!.Value.App, placed.Value.Member, request, AnswerMax);
    }

    async Task<InstanceInfo> DescribeAsync(DeployedApp app, AppInstance instance)
    {
        if (instance.Member is not { } member)
            return new(instance, null, null, InstancePlacement.Problem(app.Plan!, instance.Generation));
        if (!members.IsConnected(member))
        {
            var machine = members.Hosts?.NameOf(member) is null ? "member" : "host";
            return new(instance, members.NameOf(member), null, $"its {machine} is unreachable");
        }
        var response = await AskAsync(app, member, new(instance.Id, InstanceOperation.Measure), MeasureMax);
        return new(instance, members.NameOf(member), response?.Usage, instance.Status.Error)
        {
            Services = response?.Services,
        };
    }

    async Task<InstanceResponse?> AskAsync(DeployedApp app, Bytes32 member, InstanceRequest request, TimeSpan timeout)
    {
        // The id of the instance identifies it, whichever revision the member has reached.
        var message = new AppPeerMessage
        {
            Actor = new(app.Name, app.Serial, Revision: 0, ToAppChild.Processes),
            Payload = ProcessJson.Default.Encode(request),
        };
        if (members.Hosts is { } hosts && hosts.NameOf(member) is not null)
        {
            return await hosts.AskAsync(member, message, timeout) is { } payload
                ? HostAnswers.ReadResponse(payload.Span) : null;
        }
        return await channel.AskAsync(member, message, timeout) is { } response
            ? JsonSerializer.Deserialize(response.Payload.Span, ProcessJson.Default.InstanceResponse) : null;
    }
}
