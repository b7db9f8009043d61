using System.Globalization;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace QuilActors.Sandbox;

/// <summary>Runs a process without namespaces, if the operator asks for that. It gets other paths and ports than in a
/// sandbox, so they are replaced in its command and in the variables that the platform sets.</summary>
/// <param name="portOf">The machine's port for a port of the spec.</param>
[SupportedOSPlatform("linux")]
sealed partial class UnsandboxedPlan(SandboxSettings settings, SandboxFolder folder, Func<int, int> portOf)
{
    static readonly string[] PathVariables =
    [
        "PATH", "HOME", "DATABASE_PATH", "DATABASE_URL", "LAMBDA_TASK_ROOT", "LAMBDA_RUNTIME_DIR", "NODE_PATH",
        "PYTHONPATH", "LD_LIBRARY_PATH",
    ];

    ProcessSpec Spec => folder.Spec;

    public LaunchPlan Build()
    {
        if (Spec.IsImage)
            throw new Refusal(Refusal.Unavailable, "an image needs the sandbox; set quil.apps.sandbox = on");
        folder.RelocateScripts(Relocate(Spec.MountPoint));
        var variables = folder.Variables();
        variables.TryAdd("TMPDIR", Relocate("/tmp"));
        // The leader of a session makes a terminal its own by opening it.
        var session = Spec.Terminal is null ? "" : ": </dev/stdin; ";
        return new()
        {
            Folder = folder.Root,
            IsIsolated = false,
            Layers = folder.Layers,
            Command = [.. AppProcess.Shell($"""{session}cd "$0" && exec "$@" """),
                Relocate(Spec.WorkingDirectory ?? Spec.MountPoint), .. Spec.Command.Select(RelocateAll)],
            Terminal = Spec.Terminal,
            Environment = [.. variables.Select(pair => $"{pair.Key}={Adapt(pair.Key, pair.Value)}")],
            Writable = [Relocate(Spec.MountPoint), Relocate("/tmp"), Relocate(ProcessSpec.DataPath)],
            WritablePaths = [Spec.MountPoint, "/tmp", ProcessSpec.DataPath],
            MemoryBytes = Spec.Limits.MemoryBytes,
            DiskBytes = settings.DiskBytesFor(Spec),
            Threads = Spec.Limits.Threads,
        };
    }

    string Adapt(string name, string value) => name == "PORT" ? MapPort(value)
        : PathVariables.Contains(name) ? RelocateAll(value)
        : LoopbackPort.Replace(value, port => IsOwnPort(port.Value) ? MapPort(port.Value) : port.Value);

    bool IsOwnPort(string port)
        => port == Spec.Environment.GetValueOrDefault("PORT") || Spec.Listeners.Any(one => $"{one}" == port);

    string MapPort(string port) => $"{portOf(int.Parse(port, CultureInfo.InvariantCulture))}";

    string RelocateAll(string text) => AbsolutePath.Replace(text, path => Relocate(path.Value));

    string Relocate(string path) => path switch
    {
        "/tmp" => Path.Join(folder.Root, SandboxFolder.Temporary),
        _ when FileTree.Contains(Spec.MountPoint, path)
            => Path.Join(folder.Root, LaunchPlan.Changes, path[Spec.MountPoint.Length..]),
        _ when FileTree.Contains(ProcessSpec.DataPath, path)
            => (Spec.DataFolder ?? Path.Join(folder.Root, SandboxFolder.Data)) + path[ProcessSpec.DataPath.Length..],
        _ when path == SandboxFolder.CommandsPath || Spec.Files.ContainsKey(path)
            => Path.Join(folder.Root, SandboxFolder.Generated, path),
        _ => path,
    };

    [GeneratedRegex(@"(?<=^|[\s:='""]|:///)(/[\w.-]+)+")]
    static partial Regex AbsolutePath { get; }

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)\d+")]
    static partial Regex LoopbackPort { get; }
}
