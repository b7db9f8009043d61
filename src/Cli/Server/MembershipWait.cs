namespace QuilActors.Cli.Server;

/// <summary>Follows a change of the members, which goes on while the node starts or is busy.</summary>
static class MembershipWait
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <param name="failuresMax">How often in a row the node may be unavailable.</param>
    /// <param name="poll">Returns what the change waits for, or null at its end.</param>
    public static async Task FollowAsync(
        CliContext context, ParseResult parsed, int failuresMax, Func<Task<string?>> poll, CancellationToken cancel)
    {
        var (told, failures) = ("", 0);
        while (true)
        {
            try
            {
                if (await poll() is not { } step)
                    return;
                if (step != told)
                    context.Say(parsed, step);
                (told, failures) = (step, 0);
            }
            catch (CliException e)
                when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout && failures < failuresMax)
            {
                failures++;
            }
            await Task.Delay(PollInterval, cancel);
        }
    }
}
