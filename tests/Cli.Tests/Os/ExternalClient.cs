using System.Diagnostics;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Os;

/// <summary>Runs a third-party client with a network's root key, and asserts that it succeeds.</summary>
static class ExternalClient
{
    public static async Task RunAsync(
        DevnetLayout layout, string program, string[] arguments, Func<Process, Task>? meanwhile = null)
    {
        var key = AccessKey.Read(layout.AccessKeyFile);
        var start = new ProcessStartInfo(program, arguments)
        { RedirectStandardError = true, RedirectStandardOutput = true };
        foreach (var name in start.Environment.Keys.Where(name => name.Split('_')[0] == "AWS").ToList())
            start.Environment.Remove(name);
        foreach (var (name, value) in ((string, string)[])[
            ("AWS_ACCESS_KEY_ID", key.AccessKeyId), ("AWS_SECRET_ACCESS_KEY", key.SecretAccessKey),
            ("AWS_DEFAULT_REGION", "us-east-1"), ("AWS_EC2_METADATA_DISABLED", "true"), ("AWS_PAGER", ""),
            ("AWS_CONFIG_FILE", "/dev/null"), ("no_proxy", "127.0.0.1"), ("LC_ALL", "C.UTF-8")])
            start.Environment[name] = value;
        using var client = Process.Start(start)!;
        // Longer than one step of a script may take, so that the script can say which it was.
        using var limit = new CancellationTokenSource(RunningNetwork.Patience * (Tier.IsSoak ? 10 : 2));
        await using var late = limit.Token.Register(() => client.Kill(entireProcessTree: true));
        var errors = client.StandardError.ReadToEndAsync();
        await (meanwhile?.Invoke(client) ?? client.StandardOutput.ReadToEndAsync());
        await client.WaitForExitAsync();
        Assert.True(client.ExitCode == 0,
            $"{program} {(limit.IsCancellationRequested ? "took too long" : "failed")}: {await errors}");
    }
}
