namespace QuilActors.Cli.Doctor;

/// <summary><c>quil doctor</c>: diagnoses problems and suggests fixes. Exits with code 1 if it finds a fault.</summary>
static class DoctorCommand
{
    public static Command Build(CliContext context)
        => Verb.Plain("doctor", "Diagnose problems and suggest fixes", async (parsed, cancel) =>
        {
            var findings = new List<Finding>();
            var home = context.HomeOf(parsed);
            var network = await NetworkChecks.Run(home, context.Environment, cancel);
            // A clock comparison between nodes is more reliable than the local check.
            findings.AddRange(MachineChecks.Run(home).Where(
                machine => machine.Health != Health.Ok || network.All(found => found.Check != machine.Check)));
            findings.Add(await MachineChecks.AppsAsync());
            findings.AddRange(await MachineChecks.ProcessesAsync(
                NetworkChecks.FindBuildSettings(home, context.Environment), cancel));
            findings.AddRange(network);
            context.Printer(parsed).List(findings, FindingJson.Default.Finding,
                new("CHECK", static f => f.Check), new("STATE", static f => f.Health.ToString().ToLowerInvariant()),
                new("FOUND", static f => f.Found), new("FIX", static f => f.Fix));
            var faults = findings.Count(static f => f.Health == Health.Fault);
            if (faults == 0)
                return ExitCode.Ok;
            context.Complain($"quil: {Units.Count(faults, "fault")} found");
            context.Complain("hint: follow the FIX column, then run quil doctor again");
            return ExitCode.Failed;
        });
}
