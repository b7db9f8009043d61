using System.Text;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>A deterministic WASI preview 1 without files or sockets, and the two imports for host calls.</summary>
static class WasiImports
{
    public const string Wasi = "wasi_snapshot_preview1", Quil = "quil";

    public static Linker NewLinker(
        WasmEngine engine, Module module, IReadOnlyList<string> arguments, IReadOnlyList<string> environment)
    {
        var linker = new Linker(engine.Native) { AllowShadowing = true };
        DefineAsUnsupported(linker, module);
        DefineStrings(linker, "args", arguments);
        DefineStrings(linker, "environ", environment);
        WasiStreams.Define(linker, Wasi);
        WasiClock.Define(linker, Wasi);
        linker.DefineFunction<int, int, int>(Wasi, "random_get", GetRandom);
        linker.DefineFunction<int>(Wasi, "sched_yield", Yield);
        linker.DefineFunction<int>(Wasi, "proc_exit", Exit);
        linker.DefineFunction<int, int, int>(Quil, "ask", Ask);
        linker.DefineFunction<int>(Quil, "take", Take);
        return linker;
    }

    public static bool Provides(Import import)
        => import is FunctionImport and ({ ModuleName: Wasi } or { ModuleName: Quil, Name: "ask" or "take" });

    public static int GetRandom(Caller caller, int address, int length)
    {
        var call = CallContext.Enter(caller);
        call.FillRandom(call.At<byte>(address, length));
        return Errno.Success;
    }

    /// <summary>Standard libraries import much that a program never uses, so these fail only when called.</summary>
    static void DefineAsUnsupported(Linker linker, Module module)
    {
        foreach (var import in module.Imports.OfType<FunctionImport>())
        {
            if (import is not { ModuleName: Wasi, Results: [ValueKind.Int32] }
                || import.Parameters.Any(kind => kind is not (ValueKind.Int32 or ValueKind.Int64)))
                continue;
            var errno = import.Name is "fd_seek" or "fd_tell" ? Errno.NotSeekable
                : import.Name.StartsWith("fd_", StringComparison.Ordinal) ? Errno.BadDescriptor
                : Errno.NotImplemented;
            linker.DefineFunction(Wasi, import.Name, (caller, _, results) =>
            {
                CallContext.Enter(caller);
                results[0] = errno;
            }, import.Parameters, import.Results);
        }
    }

    static void DefineStrings(Linker linker, string prefix, IReadOnlyList<string> texts)
    {
        var strings = texts.Select(text => Encoding.UTF8.GetBytes(text + '\0')).ToArray();
        var bytes = strings.Sum(text => text.Length);
        linker.DefineFunction(Wasi, $"{prefix}_sizes_get", (Caller caller, int countAddress, int bytesAddress) =>
        {
            var call = CallContext.Enter(caller);
            call.At<int>(countAddress)[0] = strings.Length;
            call.At<int>(bytesAddress)[0] = bytes;
            return Errno.Success;
        });
        linker.DefineFunction(Wasi, $"{prefix}_get", (Caller caller, int pointersAddress, int address) =>
        {
            var call = CallContext.Enter(caller);
            call.Charge(bytes);
            var pointers = call.At<int>(pointersAddress, strings.Length);
            foreach (var (index, text) in strings.Index())
            {
                pointers[index] = address;
                text.CopyTo(call.At<byte>(address, text.Length));
                address += text.Length;
            }
            return Errno.Success;
        });
    }

    static int Yield(Caller caller)
    {
        CallContext.Enter(caller);
        return Errno.Success;
    }

    static void Exit(Caller caller, int code)
    {
        CallContext.Enter(caller).ExitCode = code;
        throw new GuestFault(CallOutcome.Ok, "the program exited");
    }

    static int Ask(Caller caller, int address, int length)
    {
        var call = CallContext.Enter(caller);
        call.LastResponse = call.Ask(call.At<byte>(address, length));
        return call.LastResponse.Bytes.Length;
    }

    static void Take(Caller caller, int address)
    {
        var call = CallContext.Enter(caller);
        var response = call.LastResponse.Bytes.Span;
        call.Charge(response.Length);
        response.CopyTo(call.At<byte>(address, response.Length));
    }
}
