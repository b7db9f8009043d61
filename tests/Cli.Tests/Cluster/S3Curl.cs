using System.Diagnostics;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Cluster;

/// <summary>Sends signed S3 requests with curl, an independent client.</summary>
static class S3Curl
{
    /// <param name="on">A command prefix that runs curl on another machine, or empty.</param>
    /// <param name="key">The node's access key.</param>
    /// <param name="arguments">Further arguments for curl.</param>
    /// <returns>The response body, or null if the request failed.</returns>
    public static async Task<string?> RunAsync(IReadOnlyList<string> on, AccessKey key, params string[] arguments)
        => await SendAsync(on, key, arguments) is { ExitCode: 0 } result ? result.Body : null;

    /// <summary>Like <see cref="RunAsync"/>, but also returns why a request failed.</summary>
    public static async Task<CurlResult> SendAsync(IReadOnlyList<string> on, AccessKey key, string[] arguments)
    {
        string[] command =
        [
            .. on, "curl", "-sS", "--fail", "--max-time", "60",
            "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", $"{key.AccessKeyId}:{key.SecretAccessKey}",
            "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", .. arguments,
        ];
        using var curl = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var error = curl.StandardError.ReadToEndAsync();
        var body = await curl.StandardOutput.ReadToEndAsync();
        await curl.WaitForExitAsync();
        return new CurlResult(curl.ExitCode, body, (await error).Trim());
    }
}

sealed record CurlResult(int ExitCode, string Body, string Error)
{
    const int HttpError = 22, TimedOut = 28;

    /// <summary>The request timed out, or the server asked for a retry with status 503.</summary>
    public bool IsBusy
        => ExitCode == TimedOut || (ExitCode == HttpError && Error.Contains("error: 503", StringComparison.Ordinal));
}
