using System.Diagnostics;
using System.Globalization;

namespace QuilActors.Shared.JournalTck;

/// <summary>A temporary PostgreSQL server for tests and benchmarks. It runs Debian's binaries on a new data directory
/// and by default listens only on a Unix socket in a private folder. Disposing stops and deletes it.</summary>
public sealed class PostgresServer : IDisposable
{
    const string Programs = "/usr/lib/postgresql";

    /// <summary>The superuser, which has no password.</summary>
    public const string User = "quil";

    const int Port = 5432;
    static readonly TimeSpan StartMax = TimeSpan.FromMinutes(2);

    readonly string _programs;
    readonly string? _runAs;
    IReadOnlyList<string> _on = [];

    PostgresServer(string folder, string programs, string? runAs)
    {
        Folder = folder;
        _programs = programs;
        _runAs = runAs;
    }

    /// <summary>The folder of the Unix socket.</summary>
    public string Folder { get; }

    /// <summary>The Npgsql connection string for the default database.</summary>
    public string ConnectionString
        => $"Host={Folder};Port={Port.ToString(CultureInfo.InvariantCulture)};Username={User};Database=postgres";

    string Data => Path.Combine(Folder, "data");

    /// <summary>The skip reason, or null if PostgreSQL is installed.</summary>
    public static string? WhyNot() => InstalledIn() is null
        ? $"PostgreSQL is not installed in {Programs} (apt-get install postgresql)"
        : null;

    /// <summary>Creates and starts a server.</summary>
    /// <param name="why">The reason if the server did not start.</param>
    /// <param name="on">A command prefix that runs the server on another machine, where it also listens on TCP.</param>
    /// <returns>Null when it cannot be started here.</returns>
    public static PostgresServer? TryStart(out string why, IReadOnlyList<string>? on = null)
    {
        why = WhyNot() ?? "";
        if (why.Length > 0)
            return null;
        // PostgreSQL refuses to run as root.
        var runAs = Environment.UserName == "root" ? "postgres" : null;
        var folder = Directory.CreateTempSubdirectory("quil-pg").FullName;
        var server = new PostgresServer(folder, InstalledIn()!, runAs) { _on = on ?? [] };
        why = server.Start();
        if (why.Length == 0)
            return server;
        server.Dispose();
        return null;
    }

    /// <summary>Shuts the server down cleanly. <see cref="GoOn"/> starts it again.</summary>
    public void Stop() => Require(Run("pg_ctl", "stop", "-D", Data, "-m", "fast", "-w", "-s"));

    /// <summary>Starts it again on the same data.</summary>
    public void GoOn() => Require(Launch());

    /// <summary>Starts a copy that follows this server by streaming replication.</summary>
    public PostgresServer StartStandby()
    {
        var standby = new PostgresServer(Directory.CreateTempSubdirectory("quil-pg").FullName, _programs, _runAs);
        if (_runAs is not null)
            Execute("chown", [_runAs, standby.Folder]);
        Require(Run("pg_basebackup", "-h", Folder, "-U", User, "-D", standby.Data, "-R", "-c", "fast"));
        standby.GoOn();
        return standby;
    }

    /// <summary>Makes each commit wait until any one standby has it on disk.</summary>
    public void RequireOneStandby()
    {
        File.AppendAllText(Path.Combine(Data, "postgresql.conf"), "synchronous_standby_names = 'ANY 1 (*)'\n");
        Require(Run("pg_ctl", "reload", "-D", Data, "-s"));
    }

    static void Require(string trouble)
    {
        if (trouble.Length > 0)
            throw new InvalidOperationException(trouble);
    }

    /// <inheritdoc />
    public void Dispose()
    {
        if (Directory.Exists(Data))
            Run("pg_ctl", "stop", "-D", Data, "-m", "immediate", "-s");
        Directory.Delete(Folder, recursive: true);
    }

    static string? InstalledIn() => Directory.Exists(Programs)
        ? Directory.GetDirectories(Programs).Select(static version => Path.Combine(version, "bin"))
            .Where(static bin => File.Exists(Path.Combine(bin, "initdb"))).Order(StringComparer.Ordinal).LastOrDefault()
        : null;

    string Start()
    {
        if (_runAs is not null)
            Execute("chown", [_runAs, Folder]);
        var made = Run("initdb", "-D", Data, "-U", User, "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        if (made.Length == 0 && _on.Count > 0)
            File.AppendAllText(Path.Combine(Data, "pg_hba.conf"), "host all all samenet trust\n");
        return made.Length > 0 ? made : Launch();
    }

    string Launch()
    {
        var options = $"-k {Folder} -p {Port} -c listen_addresses={(_on.Count > 0 ? "0.0.0.0" : "")} "
            + "-c max_connections=200 -c shared_buffers=256MB";
        return Run("pg_ctl", "start", "-D", Data, "-w", "-s", "-l", Path.Combine(Folder, "log"), "-o", options);
    }

    string Run(string program, params string[] arguments)
    {
        var path = Path.Combine(_programs, program);
        string[] command = _runAs is null
            ? [.. _on, path, .. arguments]
            : [.. _on, "runuser", "-u", _runAs, "--", path, .. arguments];
        return Execute(command[0], command[1..]);
    }

    // Returns the error, or an empty string. Output goes to a file, because the server would keep a pipe open.
    string Execute(string program, string[] arguments)
    {
        var errors = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var start = new ProcessStartInfo("/bin/sh") { WorkingDirectory = Folder };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add("errors=$1; shift; exec \"$@\" >\"$errors\" 2>&1 </dev/null");
        foreach (var one in (string[])["sh", errors, program, .. arguments])
            start.ArgumentList.Add(one);
        try
        {
            using var process = Process.Start(start)!;
            if (!process.WaitForExit(StartMax))
            {
                process.Kill(entireProcessTree: true);
                return $"{program} did not end within {StartMax.TotalSeconds:0} s";
            }
            return process.ExitCode == 0
                ? ""
                : $"{program} ended with {process.ExitCode}: {File.ReadAllText(errors).ReplaceLineEndings(" ").Trim()}";
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            return $"{program}: {e.Message}";
        }
        finally
        {
            File.Delete(errors);
        }
    }
}
