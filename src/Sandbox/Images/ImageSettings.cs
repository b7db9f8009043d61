using static QuilActors.Sandbox.ImageJson;

namespace QuilActors.Sandbox;

/// <summary>Turns an image's configuration into that of a manifest.</summary>
static class ImageSettings
{
    /// <summary>For an image that runs as under Docker.</summary>
    public static ImageConfig WithOwners(Configuration image) => Common(image) with
    {
        HasOwners = true,
        User = image.Run.User is "" ? null : image.Run.User,
        Ports = PortsOf(image.Run) is [_, ..] ports ? ports : null,
        Health = image.Run.Healthcheck is { } check ? HealthOf(check, image.Run.Shell) : null,
        StopSignal = image.Run.StopSignal is "" ? null : image.Run.StopSignal,
    };

    /// <summary>For an image that one user runs and owns.</summary>
    /// <param name="users">Its <c>/etc/passwd</c>.</param>
    public static ImageConfig ForOneUser(Configuration image, string users, Func<int[], int?> choosePort)
    {
        var config = Common(image);
        var environment = config.Environment.ToDictionary();
        // The image runs as another user than it names, but may have installed packages in that one's home.
        var user = image.Run.User?.Split(':')[0] is { Length: > 0 } named ? named : "0";
        foreach (var line in users.Split('\n'))
        {
            if (line.Split(':') is [var name, _, var id, _, _, var home, _] && (user == name || user == id))
                environment.TryAdd("HOME", home);
        }
        return config with { Environment = environment, Port = choosePort(PortsOf(image.Run)) };
    }

    static ImageConfig Common(Configuration image)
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
