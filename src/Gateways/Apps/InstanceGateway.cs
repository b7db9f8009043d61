using Microsoft.Extensions.Logging;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Takes requests, connections and SQL to the instances of process apps, and serves those that members route
/// here. Members and hosts each have one. Thread-safe.</summary>
sealed class InstanceGateway : IAsyncDisposable
{
    readonly Lazy<ProcessProxy> _proxy;
    readonly SqlSessions _sessions;

    /// <param name="members">It becomes the owner.</param>
    public InstanceGateway(
        AppDirectory directory, Func<ValueTask<IProcessRouter>> routerAsync, MemberHttp members, AppHosts hosts,
        StartSql startSql)
    {
        Network = new(directory, routerAsync, members);
        (_proxy, _sessions) = (new(() => new(Network, hosts)), new(startSql));
        members.Map(SqlRouter.Service, http => Sql.ServeMemberAsync(http))
            .Map(AppTunnels.Service, http => Tunnels.ServeMemberAsync(http))
            .Map(RoutedRequest.Service, http => Proxy.ServeMemberAsync(http));
    }

    public ProcessNetwork Network { get; }

    public ProcessProxy Proxy => _proxy.Value;

    public AppTunnels Tunnels => new(Network, TimeProvider.System);

    public LinkTunnels Links => new(Network, TimeProvider.System);

    public SqlRouter Sql => new(Network, _sessions);

    /// <summary>A host only serves what members have routed to it.</summary>
    /// <param name="openTunnel">Reaches the <see cref="HostTunnels"/> of any member.</param>
    public static InstanceGateway OfHost(
        AppDirectory directory, IProcessRouter router, OpenMemberStream openTunnel, StartSql startSql,
        ILoggerFactory logs)
        => new(directory, () => new(router), new(openTunnel, TimeProvider.System, logs), new(null), startSql);

    /// <inheritdoc cref="MemberHttp.ServeAsync"/>
    public Task ServeAsync(Stream stream, CancellationToken cancel) => Network.Members.ServeAsync(stream, cancel);

    public async ValueTask DisposeAsync()
    {
        await _sessions.DisposeAsync();
        await Network.Members.DisposeAsync();
        if (_proxy.IsValueCreated)
            _proxy.Value.Dispose();
    }
}
