using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class TcpPortTests
{
    static readonly AppProcess Ssh = Web with { Tcp = [new(2222, new("web", 22))] };

    readonly ProcessWorld _world = new();

    static Call DeployRival => AppCalls.Deploy(new() { Name = "rival", Process = Ssh });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_port_belongs_to_one_app_until_that_gives_it_up(bool isRemoved)
    {
        _world.Apply(Deploy(Ssh));
        _world.Apply(Deploy(Ssh));
        Assert.Matches("TCP port 2222 belongs to the app 'shop'", _world.Ask(DeployRival).Message);
        if (isRemoved)
            _world.Ask(AppCalls.Remove(Name, withData: false)).Open();
        else
            _world.Apply(Deploy(Web));
        Assert.False(_world.Ask(DeployRival).IsRefusal);
    }

    [Fact]
    public void Of_two_deploys_at_once_only_one_goes_live_with_the_port()
    {
        _world.Apply(Deploy(Web));
        _world.Ask(Deploy(Ssh)).Open();
        _world.Ask(DeployRival).Open();
        _world.Settle();
        var refusal = _world.Ask(ProcessCalls.Switch(Caller(_world.Plan.FirstCandidate()!), migration: null));
        Assert.Matches("belongs to the app 'rival'", refusal.Message);
        Assert.Equal(1, _world.App.Version);
    }

    [Fact]
    public async Task Connections_are_limited_for_each_port_and_node_and_forwards_have_their_own_room()
    {
        var (node, end, open) = (new TcpConnections(), new TaskCompletionSource(), new List<Task>());
        foreach (var port in Enumerable.Range(1, 5).Select(number => node.Add(new(Name, number))))
            open.AddRange(Enumerable.Range(0, 1_025).Select(_ => port.ServeAsync(() => end.Task)));
        open.AddRange(Enumerable.Range(0, 256).Select(_ => node.ForwardAsync(Name, () => end.Task)));
        await Assert.ThrowsAsync<Refusal>(() => node.ForwardAsync(Name, () => Task.CompletedTask));
        Assert.Equal([1_024, 1_024, 1_024, 1_024, 0, 256], node.Statuses.Select(one => one.Open));
        Assert.Equal([1, 1, 1, 1, 1_025, 0], node.Statuses.Select(one => one.Failed));

        end.SetResult();
        await Task.WhenAll(open);
        Assert.Equal([0, 0, 0, 0, 0], node.Statuses.Select(one => one.Open));
    }
}
