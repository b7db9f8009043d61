using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs the <see cref="MaintenanceSteps"/> of a rollout, on a stack whose services have not started.</summary>
sealed class MaintenanceRun(InstanceScope scope, LocalInstance instance, RunningStack stack)
{
    /// <exception cref="Refusal">A step has failed.</exception>
    public async Task RunAsync(Maintenance maintenance, Action throwIfInterrupted)
    {
        var (ports, changes, next) = (scope.Ports.Processes!.Value, instance.App.Changes, stack.Specs.App);
        var live = instance.App.Current ?? throw ProcessCalls.PlanChanged();
        foreach (var step in MaintenanceSteps.Of(maintenance, live.Manifest, next.Manifest))
        {
            await ports.UnpackAsync(step);
            var spec = stack.Specs.SpecOf(stack.Specs.Resolve(step) with { IsInternal = true });
            await using var sandbox = await SandboxRun.StartAsync(
                ports, stack.Place(spec, new(step.Name)), port: 0, stack.PassGateAsync, changes, instance.Output, Log);
            await changes.UntilAsync(() =>
            {
                throwIfInterrupted();
                return sandbox.Exit is not null;
            });
            if (sandbox.Exit is { IsSuccess: false } exit)
            {
                throw new Refusal("MaintenanceFailed",
                    $"the script in {step.Reference} {exit.Message}, so the data is as it was before");
            }
        }

        void Log(string line) => scope.Log(next, $"[{Maintenance.Source}] {line}");
    }
}
