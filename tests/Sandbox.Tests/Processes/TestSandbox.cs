using System.Threading.Channels;
using QuilActors.Protocols.Files;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

/// <summary>A real sandbox in a temporary folder.</summary>
public sealed class TestSandbox : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>Its name has the character that separates the options of a mount.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("quil-sandbox,a-").FullName;

    internal Func<SandboxSettings, SandboxSettings> Configure { get; set; } = settings => settings;

    internal OutboundAccess? Outbound { get; init; }

    internal TimeProvider Time { get; set; } = TimeProvider.System;

    internal DiskFaults DiskFaults { get; } = new();

    internal ProcessSandbox Sandbox
        => field ??= new(Configure(new($"{Folder}/processes")), Outbound) { Time = Time, DiskFaults = DiskFaults };

    public Task InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await Sandbox.DisposeAsync();
        FileTree.Delete(Folder);
    }

    internal static ProcessSpec Shell(string script) => new([], AppProcess.Shell(script));

    internal async Task<TestProcess> StartAsync(ProcessSpec spec, params TestArchive[] archives)
    {
        var lines = Channel.CreateUnbounded<string>();
        foreach (var archive in archives)
        {
            await (spec.Container is null ? Sandbox.UnpackAsync(archive.File, archive, default)
                : Sandbox.UnpackImageAsync(archive.File, archive, default));
        }
        spec = spec with
        {
            Archives = [.. archives.Select(archive => archive.Hash)],
            OnOutput = line => lines.Writer.TryWrite(line),
        };
        return new(await Sandbox.StartAsync(spec, default).WaitAsync(Hang.Limit), lines);
    }

    /// <summary>Asserts that the command succeeds, and returns its output.</summary>
    internal async Task<List<string>> RunAsync(ProcessSpec spec, params TestArchive[] archives)
    {
        var app = await StartAsync(spec, archives);
        var (exit, lines) = (await app.Exited, app.TakeLines());
        Assert.True(exit.IsSuccess, $"{exit}\n{string.Join('\n', lines)}");
        return lines;
    }
}

sealed record TestProcess(ISandboxedProcess Process, ChannelReader<string> Lines)
{
    public Task<ProcessExit> Exited => Process.Exited.WaitAsync(Hang.Limit);

    public async Task ExpectAsync(string line)
        => Assert.Equal(line, await Lines.ReadAsync().AsTask().WaitAsync(Hang.Limit));

    public List<string> TakeLines()
    {
        var lines = new List<string>();
        while (Lines.TryRead(out var line))
            lines.Add(line);
        return lines;
    }
}
