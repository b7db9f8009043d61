using System.Diagnostics;
using QuilActors.Crypto.Threads;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>Compiles a module in a process of its own, because a compilation cannot be interrupted.</summary>
static class Compiler
{
    const int InvalidModuleExit = 2, WeakMachineExit = 3;

    /// <summary>Memory. A module that is larger than an app's may take more, up to half of the machine's.</summary>
    const int GibibytesAtLeast = 4, MebibytesPerGibibyte = 4;

    /// <summary>Processor time. A slow machine needs up to two thirds of this rate.</summary>
    const int SecondsPerMebibyte = 15, SecondsAtLeast = 120;

    /// <summary>Elapsed time, which matters only on an overloaded machine.</summary>
    public static TimeSpan TimeMax => TimeSpan.FromMinutes(30);

    /// <summary>Returns the serialized native code.</summary>
    /// <exception cref="Refusal">The module is invalid or exceeds a limit, or the process failed.</exception>
    public static byte[] Compile(EngineOptions options, string name, byte[] module, bool isUserCode)
    {
        using var process = ChildProcess.Start(ChildProcess.CompileVerb, $"{options}", $"{isUserCode}");
        using var input = process.StandardInput.BaseStream;
        using var output = process.StandardOutput.BaseStream;
        using var code = new MemoryStream();
        string? reason = null;
        process.ErrorDataReceived += (_, line) => reason ??= line.Data;
        process.BeginErrorReadLine();
        input.Write(BitConverter.GetBytes(module.Length));
        input.Write(module);
        input.Flush();
        output.CopyTo(code);
        process.WaitForExit();
        return process.ExitCode switch
        {
            0 => code.ToArray(),
            InvalidModuleExit when isUserCode => throw new Refusal(IGuestRunner.InvalidCode, $"{name}: {reason}"),
            WeakMachineExit when isUserCode => throw new Refusal(IGuestRunner.InvalidCode, $"{name}: {reason}")
            { Reason = IGuestRunner.FaultOfNode },
            var exit => throw new Refusal(Refusal.Unavailable, $"compiling {name} failed: {reason} (exit code {exit})"),
        };
    }

    /// <summary>The main method of the compiler process.</summary>
    public static int Run(EngineOptions options, bool isUserCode)
    {
        using var input = new BinaryReader(Console.OpenStandardInput());
        var bytes = input.ReadBytes(input.ReadInt32());
        new Thread(() => EnforceLimits(bytes.Length)) { IsBackground = true }.Start();
        if (isUserCode)
            NativePriority.LowerCurrentThread();
        using var engine = new WasmEngine(options);
        try
        {
            using var module = Module.FromBytes(engine.Native, "module", bytes);
            using var output = Console.OpenStandardOutput();
            output.Write(module.Serialize());
            return 0;
        }
        catch (WasmtimeException fault)
        {
            var lines = fault.Message.Split('\n', StringSplitOptions.TrimEntries);
            Console.Error.WriteLine(string.Join(' ', lines.Where(line => line.Length > 0)));
            return InvalidModuleExit;
        }
    }

    public static string? ExceededLimit(TimeSpan processorTime, long memoryBytes, int moduleBytes)
    {
        var secondsMax = Math.Max(SecondsAtLeast, SecondsPerMebibyte * (moduleBytes >> 20));
        var gibibytesMax = moduleBytes <= AppLimits.CodeBytesMax ? GibibytesAtLeast
            : (moduleBytes >> 20) / MebibytesPerGibibyte;
        return processorTime.TotalSeconds > secondsMax ? $"{secondsMax} s of processor time"
            : memoryBytes > (long)gibibytesMax << 30 ? $"{gibibytesMax} GiB of memory"
            : null;
    }

    static void EnforceLimits(int moduleBytes)
    {
        var age = Stopwatch.StartNew();
        var parent = new Thread(ChildProcess.WaitForParent) { IsBackground = true };
        parent.Start();
        var affordable = Math.Max((long)GibibytesAtLeast << 30, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2);
        while (!parent.Join(TimeSpan.FromMilliseconds(200)))
        {
            if (ExceededLimit(Environment.CpuUsage.TotalTime, memoryBytes: 0, moduleBytes) is { } time)
                Exit(WeakMachineExit, $"compiling takes more than {time}; use a smaller module or a faster machine");
            if (ExceededLimit(TimeSpan.Zero, Environment.WorkingSet, moduleBytes) is { } limit)
                Exit(InvalidModuleExit, $"compiling takes more than {limit}; build a smaller, optimized module");
            if (moduleBytes > AppLimits.CodeBytesMax && Environment.WorkingSet > affordable)
                Exit(WeakMachineExit, "compiling takes more than half of this machine's memory; use a larger one");
            if (age.Elapsed > TimeMax)
                Exit(1, "the machine is too busy");
        }
        Environment.Exit(1);
    }

    static void Exit(int code, string reason)
    {
        Console.Error.WriteLine(reason);
        Environment.Exit(code);
    }
}
