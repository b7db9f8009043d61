using System.Security.Cryptography;
using System.Text;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Key;

/// <summary>Reads and writes an identity backup file. Its passphrase is never sent to a node.</summary>
sealed class BackupFile(CliContext context)
{
    const int BytesMax = 64 << 10;
    const string Variable = "QUIL_PASSPHRASE";
    const string Remedy = "name a file that `quil key backup` wrote";

    readonly Argument<string> _file = new("file") { Description = "identity backup file" };
    readonly Option<string?> _passphraseFile = new("--passphrase-file")
    {
        Description = $"read the passphrase from this file [default: ${Variable}, or a prompt]",
        HelpName = "FILE",
    };

    public Symbol[] Parameters => [_file, _passphraseFile];

    public string PathOf(ParseResult parsed) => parsed.GetValue(_file) is { Length: > 0 } path ? Path.GetFullPath(path)
        : throw new CliException(ExitCode.Usage, "NoFile", "the file name is empty", "give the path of the backup");

    /// <summary>Never overwrites a file, since it may be the only copy of another identity.</summary>
    public void Write(ParseResult parsed, HeldIdentity identity)
    {
        var path = NamedFile.RequireFolder(PathOf(parsed), "name a new file in an existing folder");
        if (File.Exists(path))
            throw new CliException(ExitCode.Conflict, "Exists", $"{path} already exists", "name a new file");
        var passphrase = new Passphrase(ReadPassphrase(parsed, isNew: true));
        var backup = IdentityBackup.Of(identity, passphrase.Preferred, RandomNumberGenerator.GetBytes);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var isMade = false;
        try
        {
            using var file = new FileStream(path, options);
            isMade = true;
            file.Write(Encoding.ASCII.GetBytes(backup.ToString()));
            file.Flush(flushToDisk: true);
            SecretFile.SyncName(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (isMade)
                File.Delete(path);
            throw new CliException(
                ExitCode.Failed, "NotWritten", $"{path} cannot be written: {e.Message}", "choose another path");
        }
    }

    public async Task<HeldIdentity> OpenAsync(ParseResult parsed, CancellationToken cancel)
    {
        var path = NamedFile.Require(PathOf(parsed), Remedy);
        var bytes = new FileInfo(path).Length > BytesMax ? [] : await NamedFile.ReadAsync(path, BytesMax, cancel);
        if (!IdentityBackup.TryParse(TextFile.Read(bytes), out var backup, out var fault))
            throw new CliException(ExitCode.Integrity, "BadBackup", $"{path} is not a usable backup: {fault}", Remedy);
        return new Passphrase(ReadPassphrase(parsed, isNew: false)).Open(backup.Open)
            ?? throw new CliException(ExitCode.Denied, "WrongPassphrase", $"the passphrase does not open {path}",
                "the file is intact; give the passphrase that it was written with");
    }

    string ReadPassphrase(ParseResult parsed, bool isNew)
    {
        if (parsed.GetValue(_passphraseFile) is { } file)
            return PassphraseFile.ReadLines(file)[0];
        if (context.Environment(Variable)?.Trim() is { Length: > 0 } given)
            return given;
        if (!HiddenInput.IsTerminal(context) || Typed("passphrase of the backup: ") is not { Length: > 0 } typed)
        {
            throw new CliException(ExitCode.Usage, "NoPassphrase", "a backup needs a passphrase",
                $"type one at a terminal, use --passphrase-file, or set {Variable}");
        }
        return !isNew || Typed("once more: ") == typed ? typed
            : throw new CliException(ExitCode.Usage, "NoPassphrase", "the two passphrases differ", "try again");
    }

    string Typed(string prompt) => HiddenInput.Read(context, prompt, "passphrase");
}
