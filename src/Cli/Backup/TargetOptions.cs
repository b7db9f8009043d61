using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Cli.Backup;

/// <summary>Reads the target of scheduled backups. Its credentials never come from the command line.</summary>
sealed partial class TargetOptions(CliContext context)
{
    const string IdVariable = "AWS_ACCESS_KEY_ID", SecretVariable = "AWS_SECRET_ACCESS_KEY";
    const string TokenVariable = "AWS_SESSION_TOKEN";
    const string Hint = $"set {IdVariable} and {SecretVariable}, or write both as NAME=VALUE into a --credentials-file";
    const int FileBytesMax = 16 << 10;

    readonly Option<string> _file = new("--credentials-file")
    {
        Description = $"a file that sets the bucket's {IdVariable} and {SecretVariable}, or - for standard input; "
            + "by default they come from the environment or the terminal",
        HelpName = "file",
    };

    readonly Option<string> _region = new("--region")
    { Description = "the bucket's region, if its server does not name it", HelpName = "name" };

    public Option[] All => [_file, _region];

    /// <summary>A line of a shell script, a .env file or an AWS credentials file.</summary>
    [GeneratedRegex("""^\s*(?:export\s+)?(\w+)[ \t]*[=:][ \t]*(["']?)(.*?)\2\s*$""", RegexOptions.Multiline)]
    static partial Regex Assignment { get; }

    /// <exception cref="CliException">One of the options was given.</exception>
    public static void Refuse(ParseResult parsed, string reason, params Option[] options)
    {
        if (Array.Find(options, option => parsed.GetResult(option) is { Implicit: false }) is { } given)
            throw new CliException(ExitCode.Usage, "Usage", $"{given.Name} {reason}", "leave it out");
    }

    /// <param name="isRemote">A folder is on another machine, so its path is taken as it is.</param>
    public async Task<BackupTarget> ReadAsync(
        ParseResult parsed, string location, bool isRemote, CancellationToken cancel)
    {
        if (!BackupTarget.IsUrl(location))
        {
            Refuse(parsed, "applies only to a bucket, whose URL begins with https://", All);
            return new(isRemote ? location : BackupCommand.FullPath(location));
        }
        location = location.Trim().TrimEnd('/');
        if (BackupTarget.FindFault(location) is { } malformed)
            throw new CliException(ExitCode.Usage, "Usage", malformed, $"for the credentials, {Hint}");
        var find = parsed.GetValue(_file) is { } file ? await ReadFileAsync(file, cancel) : FindOrAsk;
        if (find(TokenVariable) is [_, ..])
        {
            throw new CliException(ExitCode.Usage, "Usage", $"{TokenVariable} is set, but temporary credentials expire",
                "unset it, and use a permanent access key");
        }
        var target = new BackupTarget(location, find(IdVariable), find(SecretVariable), parsed.GetValue(_region));
        return target.FindFault() is { } fault ? throw new CliException(ExitCode.Usage, "Usage", fault, Hint) : target;
    }

    string? FindOrAsk(string variable)
    {
        if (context.Environment(variable)?.Trim() is [_, ..] value)
            return value;
        var subject = variable == IdVariable ? "access key id" : "secret access key";
        return variable != TokenVariable && HiddenInput.IsTerminal(context)
            ? HiddenInput.Read(context, $"the bucket's {subject} (not shown): ", subject) : null;
    }

    async Task<Func<string, string?>> ReadFileAsync(string file, CancellationToken cancel)
    {
        // The message leaves the name out, because the secret itself may have been given in its place.
        if (file != "-" && !File.Exists(file))
            throw new CliException(ExitCode.NotFound, "NoFile", "--credentials-file does not name a file", Hint);
        var text = file == "-" ? await context.ReadInputAsync(FileBytesMax, cancel)
            : await NamedFile.ReadTextAsync(file, FileBytesMax, cancel);
        var values = Assignment.Matches(text).ToLookup(
            static line => line.Groups[1].Value.ToUpperInvariant(), static line => line.Groups[3].Value);
        return values[IdVariable].Count() <= 1 ? name => values[name].FirstOrDefault() : throw new CliException(
            ExitCode.Usage, "Usage", $"{file} has several access keys", "copy the bucket's into a file of its own");
    }
}
