using static QuilActors.Sandbox.ImageJson;

namespace QuilActors.Sandbox;

/// <summary>Turns an image's configuration into that of a manifest.</summary>
static class ImageSettings
{
    /// <summary>For an app's own image, which a node without subordinate ids runs with one user who owns all files.
    /// So that it can write the same files on any node, those of root go to its user.</summary>
    public static ImageConfig ForApp(Configuration image, ImageTree tree, Func<int[], int?> choosePort)
    {
        var config = Of(image) with { Port = choosePort(PortsOf(image.Run)) };
        try
        {
            var user = ImageUser.Resolve(config.User, tree.ReadText("etc/passwd"), tree.ReadText("etc/group"));
            tree.OwnerForRoot = user.Id;
            var environment = config.Environment.ToDictionary();
            // The image may run as another user than it names, but have installed packages in that one's home.
            if (user.Home != "/")
                environment.TryAdd("HOME", user.Home);
            return config with { Environment = environment };
        }
        catch (Refusal)
        {
            // No container has its user.
            return config with { HasOwners = null };
        }
    }

    public static ImageConfig Of(Configuration image)
    {
        var (run, environment) = (image.Run, new Dictionary<string, string>());
        foreach (var pair in Items(run.Env))
        {
            if (pair.Split('=', 2) is [{ Length: > 0 } name, var value])
                environment[name] = value;
        }
        return new(
            Items(run.Entrypoint), Items(run.Cmd), environment, "/" + run.WorkingDir?.Trim('/'), null, image.Platform)
        {
            HasOwners = true,
            User = run.User is "" ? null : run.User,
            Ports = PortsOf(run) is [_, ..] ports ? ports : null,
            Health = run.Healthcheck is { } check ? HealthOf(check, run.Shell) : null,
            StopSignal = run.StopSignal is "" ? null : run.StopSignal,
            Volumes = run.Volumes is { Count: > 0 } volumes
                ? [.. volumes.Keys.Select(path => "/" + path.Trim('/')).Order(StringComparer.Ordinal)] : null,
        };
    }

    static int[] PortsOf(Execution run) => [.. (run.ExposedPorts ?? []).Keys
        .Select(text => ushort.TryParse(text.Replace("/tcp", ""), out var port) ? port : 0).Except([0])];

    static HealthCheck HealthOf(Health check, string[]? shell) => new()
    {
        Command = Items(check.Test) switch
        {
            ["CMD", .. var words] => words,
            ["CMD-SHELL", .. var line] => [.. shell is [_, ..] ? Items(shell) : ["/bin/sh", "-c"], .. line],
            _ => [],
        },
        Interval = DurationOf(check.Interval),
        Timeout = DurationOf(check.Timeout),
        StartPeriod = DurationOf(check.StartPeriod),
        StartInterval = DurationOf(check.StartInterval),
        Retries = check.Retries > 0 ? check.Retries : null,
    };

    static TimeSpan? DurationOf(long nanoseconds)
        => nanoseconds > 0 ? TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick) : null;
}
