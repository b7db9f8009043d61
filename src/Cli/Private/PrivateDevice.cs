using QuilActors.Client.Private;
using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Private;

/// <summary>Opens the device of a command line, which is a folder in the user's home.</summary>
static class PrivateDevice
{
    /// <summary>Tells the grant command which key to presign.</summary>
    public const string KeyVariable = "QUIL_SPACE_KEY";

    public static Task<PrivateClient> OpenAsync(CliContext context, ParseResult parsed, CancellationToken cancel)
        => PrivateClient.OpenAsync(FolderOf(context, parsed), null, OptionsOf(context, parsed), cancel);

    public static string FolderOf(CliContext context, ParseResult parsed)
        => (parsed.GetValue(context.Options.Endpoint) ?? parsed.GetValue(context.Options.Node)
            ?? parsed.GetValue(context.Options.Context)) is [_, ..] and not ContextFile.Local
            ? throw new CliException(ExitCode.Usage, "Usage", "a private space is opened on this device, not on a node",
                "leave out --endpoint, --node and --context; --home chooses another device")
            : Path.Combine(context.ContextsHomeOf(parsed), UserKeys.DeviceName);

    public static PrivateOptions OptionsOf(CliContext context, ParseResult parsed, string? grantCommand = null) => new()
    {
        Passphrase = KeyLock.Current.IsExplicit ? context.Options.Passphrase.Ask(context, parsed)?.Preferred : null,
        AskPassphrase = () => context.Options.Passphrase.Ask(context, parsed)?.Spellings ?? [],
        Grant = grantCommand is null ? null : (key, cancel) => GrantAsync(grantCommand, key, cancel),
        OnNotice = notice => context.Complain($"quil: {Plain.Line(notice)}"),
        Timeout = context.TimeoutOf(parsed),
    };

    public static CliException Translate(PrivateException e) => new(e.Error switch
    {
        PrivateError.Unavailable or PrivateError.Limited or PrivateError.Behind or PrivateError.Trimmed
            => ExitCode.Unavailable,
        PrivateError.OutcomeUnknown => ExitCode.Timeout,
        PrivateError.NotFound or PrivateError.Deleted => ExitCode.NotFound,
        PrivateError.Denied or PrivateError.Removed or PrivateError.Locked => ExitCode.Denied,
        PrivateError.Conflict or PrivateError.Full => ExitCode.Conflict,
        PrivateError.Invalid or PrivateError.Forked or PrivateError.Damaged => ExitCode.Integrity,
        _ => ExitCode.Usage,
    }, e.Error.ToString(), Plain.Line(e.Message), e.Error == PrivateError.Locked ? KeyLock.Hint : e.Hint);

    static async Task<Uri> GrantAsync(string command, string key, CancellationToken cancel)
    {
        var start = PassphraseOptions.ShellOf(command);
        start.Environment[KeyVariable] = key;
        var (exitCode, output, _) = await Programs.RunAsync(start, cancel, input: null);
        return exitCode == 0 && Uri.TryCreate(output.Trim(), UriKind.Absolute, out var url) && !url.IsFile ? url
            : throw new CliException(ExitCode.Failed, "NoGrant",
                $"the grant command has given no URL, and has ended with exit code {exitCode}",
                $"it must print a presigned URL for a PUT of the key in {KeyVariable}, and succeed");
    }
}
