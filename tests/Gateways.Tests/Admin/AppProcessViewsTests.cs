using QuilActors.Gateways.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Tests.Admin;

public sealed class AppProcessViewsTests
{
    [Theory]
    [InlineData(0, "running", "ready ready")]
    [InlineData(1, "degraded", "unreachable ready")]
    [InlineData(2, "down", "unreachable unreachable")]
    public void An_instance_on_an_unreachable_machine_is_not_ready(int lost, string state, string instances)
    {
        var live = new Generation(1, 1, HasLog: false);
        Bytes32?[] machines = [.. Enumerable.Range(1, 2).Select(one => new Bytes32([(byte)one, .. new byte[31]]))];
        var plan = new ProcessPlan
        {
            Live = live,
            Instances =
            [
                .. machines.Select((key, at)
                    => new AppInstance(at, live, "web", at + 1) { Member = key, Status = new(InstanceState.Ready) }),
            ],
        };
        bool IsLost(Bytes32? key) => machines.Take(lost).Contains(key);

        var formation = AppProcessViews.FormationOf(plan, IsLost);
        var views = plan.Instances.Select(one => AppProcessViews.ViewOf(new(one, null, null, null), IsLost));

        Assert.Equal((state, 2 - lost, 2), (formation.State, formation.Ready, formation.Wanted));
        Assert.Equal(instances, string.Join(' ', views.Select(one => one.State)));
    }
}
