using System.Diagnostics;
using System.Text;
using System.Text.Unicode;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Shell;

/// <summary>Where the passphrase of key files comes from: an option, else a variable, else the terminal.</summary>
/// <param name="name">Names the options and the variables, such as <c>new passphrase</c>.</param>
sealed class PassphraseOptions(string name)
{
    const int BytesMax = 4_096;

    readonly string _variable = "QUIL_" + name.ToUpperInvariant().Replace(' ', '_');

    readonly Option<string?> _file = new($"--{name.Replace(' ', '-')}-file")
    { Description = $"file with the {name} of the key files", HelpName = "path", Recursive = true };

    readonly Option<string?> _command = new($"--{name.Replace(' ', '-')}-command")
    { Description = $"shell command that prints the {name}", HelpName = "command", Recursive = true };

    public Option[] All => [_file, _command];

    /// <param name="isNew">A typed passphrase is asked for twice.</param>
    public KeyLock LockOf(CliContext context, ParseResult parsed, bool isNew = false)
    {
        var isExplicit = (parsed.GetValue(_file) ?? parsed.GetValue(_command)) is not null;
        var source = isExplicit ? $"the {name}" : VariableIn(context);
        return new(() => Ask(context, parsed, isNew))
        {
            IsExplicit = isExplicit,
            OnNewLock = path => UserKeys.FollowNode(context, parsed, path),
            // `quil up` warns for its nodes.
            OnPlain = source is null || parsed.GetValue(StopSignals.ExitWithParent) ? null : path
                => context.Complain($"quil: {path} is not locked, although {source} is given\n"
                    + "hint: stop the nodes, and run `quil encryption lock`"),
        };
    }

    /// <summary>Null if none is given or typed.</summary>
    public Passphrase? Ask(CliContext context, ParseResult parsed, bool isNew = false)
        => Read(context, parsed) ?? Prompt(context, isNew);

    /// <summary>Runs a command in the system's shell, for its output.</summary>
    public static ProcessStartInfo ShellOf(string command)
    {
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"{command}\"")
            : new ProcessStartInfo("/bin/sh", ["-c", command]);
        start.RedirectStandardOutput = true;
        return start;
    }

    /// <summary>Whether an option or a variable names a passphrase.</summary>
    public bool IsGiven(CliContext context, ParseResult parsed)
        => (parsed.GetValue(_file) ?? parsed.GetValue(_command) ?? VariableIn(context)) is not null;

    /// <summary>The name of the variable that is set; null for none.</summary>
    public string? VariableIn(CliContext context) => Array.Find(
        [_variable, _variable + "_FILE", _variable + "_COMMAND"], one => context.Environment(one) is [_, ..]);

    Passphrase? Read(CliContext context, ParseResult line) => (line.GetValue(_file), line.GetValue(_command)) switch
    {
        (not null, not null)
            => throw new SetupException($"{_file.Name} and {_command.Name} exclude each other", "give one of them"),
        ({ } file, _) => FromFile(file),
        (_, { } command) => FromCommand(command),
        _ when context.Environment(_variable)?.Trim() is [_, ..] passphrase => passphrase,
        _ when context.Environment(_variable + "_FILE") is [_, ..] file => FromFile(file),
        _ when context.Environment(_variable + "_COMMAND") is [_, ..] command => FromCommand(command),
        _ => null,
    };

    string? Prompt(CliContext context, bool isNew)
    {
        if (!HiddenInput.IsTerminal(context)
            || HiddenInput.Read(context, $"{name} of the key files: ", name) is not [_, ..] typed)
        {
            return !isNew ? null : throw new SetupException($"no {name} was given",
                $"type it at a terminal, use {_file.Name} or {_command.Name}, or set {_variable}");
        }
        return !isNew || HiddenInput.Read(context, "once more: ", name) == typed
            ? typed : throw new SetupException("the two passphrases differ", "try again");
    }

    static Passphrase FromFile(string path)
    {
        try
        {
            using var file = File.OpenRead(Hocon.HomePath.Expand(path, Directory.GetCurrentDirectory()));
            return Decode(ReadBounded(file), $"the passphrase file {path}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new SetupException($"the passphrase file {path} cannot be read: {e.Message}",
                "name a file that has the passphrase and that this user may read");
        }
    }

    /// <summary>The command keeps the terminal, since it may ask for a PIN.</summary>
    static Passphrase FromCommand(string command)
    {
        using var process = Process.Start(ShellOf(command))!;
        var output = ReadBounded(process.StandardOutput.BaseStream);
        process.StandardOutput.Close();
        process.WaitForExit();
        return process.ExitCode == 0 ? Decode(output, "the output of the passphrase command")
            : throw new SetupException($"the passphrase command ended with exit code {process.ExitCode}",
                "it must print the passphrase and succeed");
    }

    static byte[] ReadBounded(Stream stream)
    {
        var bytes = new byte[BytesMax + 1];
        return bytes[..stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
    }

    /// <summary>Text counts without the white space around it, so that it can also be typed.</summary>
    static Passphrase Decode(byte[] bytes, string source)
    {
        var passphrase = Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes).TrimStart('\ufeff').Trim()
            : Convert.ToHexStringLower(bytes);
        if (passphrase.Length == 0 || bytes.Length > BytesMax)
        {
            throw new SetupException(
                $"{source} must have 1 to {BytesMax} bytes", "give a passphrase, or 32 random bytes");
        }
        return Utf16TextOf(bytes) is [_, ..] text ? new(text, former: passphrase) : new(passphrase);
    }

    /// <summary>Windows PowerShell writes UTF-16 with a byte order mark. Null for other bytes.</summary>
    static string? Utf16TextOf(byte[] bytes)
    {
        if (bytes is not ([0xff, 0xfe, ..] or [0xfe, 0xff, ..]))
            return null;
        var text = (bytes[0] == 0xff ? Encoding.Unicode : Encoding.BigEndianUnicode).GetString(bytes.AsSpan(2));
        return text.AsSpan().ContainsAny('\0', '\ufffd') ? null : text.Trim();
    }
}
