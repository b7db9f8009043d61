using System.Text;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>Lays out a task's files and standard streams, and collects its output.</summary>
sealed class TaskFiles
{
    readonly CallContext _call;
    readonly MemoryFileSystem _files;
    readonly MemoryNode _output, _errors;

    public TaskFiles(CallContext call)
    {
        (_call, _files) = (call, new(call.Charge));
        (_output, _errors) = (_files.NewNode(NodeType.Stream), _files.NewNode(NodeType.Stream));
    }

    public string Log => EndOf(_errors);

    public string Printed => EndOf(_output);

    /// <exception cref="GuestFault">There are too many folders.</exception>
    public void Mount(WasiTask task, Linker linker)
    {
        _files.Add(WasiTask.OutputFolder, NodeType.Folder);
        _files.Add(WasiTask.TemporaryFolder, NodeType.Folder);
        _files.Add(WasiTask.InputPath, NodeType.File, task.Input);
        foreach (var file in task.Shared)
            _files.Add(file.Path, NodeType.File, file.Content);
        var table = new DescriptorTable(_files);
        table.Add(new(_files.NewNode(NodeType.File, task.Input), OpenNode.ReadRight | OpenNode.SeekRights));
        table.Add(new(_output, OpenNode.WriteRight));
        table.Add(new(_errors, OpenNode.WriteRight));
        table.Add(new(_files.Root, OpenNode.AllRights) { IsPreopened = true });
        new FileImports(linker, _call, _files, table).Define();
    }

    /// <summary>The result of a program that has succeeded, without its fuel and log.</summary>
    public WasiResult Collect()
    {
        List<TaskFile> files = [];
        var folder = _files.Root.Entries.GetValueOrDefault(WasiTask.OutputFolder);
        if (folder is { IsFolder: false })
            return WasiResult.Failure(WasiOutcome.BadOutput, "/out must stay a folder; write to /out/NAME");
        if (folder is not null)
            Collect(folder, "", files);
        if (!_output.Content.IsEmpty || files.Count == 0)
            files.Add(new(WasiResult.StandardOutput, _output.Content));
        if (files.Count > TaskLimits.OutputFilesMax || TaskFile.BytesOf(files) > TaskLimits.DataBytesMax)
        {
            return WasiResult.Failure(WasiOutcome.OutputTooLarge,
                $"the output exceeds {TaskLimits.DataBytesMax >> 20} MiB or {TaskLimits.OutputFilesMax} files");
        }
        return TaskFile.FindBadPath(files) is not { } bad ? new(WasiOutcome.Ok, 0, 0, files)
            : WasiResult.Failure(WasiOutcome.BadOutput, $"a path in /out may have {TaskFile.PathBytesMax} bytes, no "
                + $"backslashes or control characters, and not the name of standard output: {bad}");
    }

    static string EndOf(MemoryNode stream)
        => Encoding.UTF8.GetString(stream.Content.Span[^Math.Min(stream.Content.Length, TaskLimits.LogBytesMax)..]);

    /// <summary>A folder whose path is too long counts as a file, which bounds the recursion and fails the task.
    /// </summary>
    static void Collect(MemoryNode folder, string prefix, List<TaskFile> files)
    {
        foreach (var (name, node) in folder.Entries)
        {
            if (node.IsFolder && prefix.Length < TaskFile.PathBytesMax)
                Collect(node, $"{prefix}{name}/", files);
            else
                files.Add(new(prefix + name, node.Content));
        }
    }
}
