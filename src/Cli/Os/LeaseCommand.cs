namespace QuilActors.Cli.Os;

/// <summary><c>quil lease</c>.</summary>
sealed class LeaseCommand(CliContext context) : ServiceCommand(context, "lease")
{
    public Command Build()
    {
        var (name, token) = (Word("name", "lease name"), Word("token", "fencing token from `quil lease acquire`"));
        var ttl = Seconds("--ttl", "lease duration, 1s to 24h; a new lease defaults to 30s");
        var wait = Seconds("--wait", "how long to wait for the lease to become free, at most 20s");
        var owner = Text("--owner", "holder name shown to others; defaults to the host name");
        return Verb.Group("lease", "Manage leases: named locks that expire",
            Of("acquire", "Acquire a lease and print its fencing token; exit code 5 if it is held",
                async run => run.Show(await run.CallAsync("Acquire", new()
                {
                    ["Name"] = run.Get(name),
                    ["Owner"] = run.Get(owner) ?? Environment.MachineName,
                    ["TtlSeconds"] = run.Get(ttl),
                    ["WaitSeconds"] = run.Get(wait),
                }), "Token"), name, ttl, wait, owner),
            Of("renew", "Extend a lease; exit code 5 if it was lost", run => run.DoAsync("Renew",
                new() { ["Name"] = run.Get(name), ["Token"] = run.Get(token), ["TtlSeconds"] = run.Get(ttl) },
                "renewed"), name, token, ttl),
            Of("release", "Release a lease", run => run.DoAsync(
                "Release", new() { ["Name"] = run.Get(name), ["Token"] = run.Get(token) }, "released"), name, token),
            Of("ls", "List held leases", run => run.ListAsync("List", "Leases", Column("LEASE", "Name"),
                Column("OWNER", "Owner"), Column("TOKEN", "Token", true), Column("SECONDS", "SecondsLeft", true))));
    }
}
