using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The only file descriptors: the event, the output and the log.</summary>
static class WasiStreams
{
    const int StandardInput = 0, StandardOutput = 1, StandardError = 2;
    const int VectorsMax = 1_024, VectorFuel = 200;
    const long ReadRight = 1 << 1, WriteRight = 1 << 6;

    public static void Define(Linker linker, string module)
    {
        linker.DefineFunction<int, int, int, int, int>(module, "fd_read", Read);
        linker.DefineFunction<int, int, int, int, int>(module, "fd_write", Write);
        linker.DefineFunction<int, int, int>(module, "fd_fdstat_get", GetDescriptorStatus);
        linker.DefineFunction<int, int, int>(module, "fd_filestat_get", GetFileStatus);
        linker.DefineFunction(module, "fd_close", (Caller caller, int file) => Ignore(caller, file));
        linker.DefineFunction(module, "fd_sync", (Caller caller, int file) => Ignore(caller, file));
        linker.DefineFunction(module, "fd_fdstat_set_flags", (Caller caller, int file, int _) => Ignore(caller, file));
    }

    static int Read(Caller caller, int file, int vectors, int count, int resultAddress)
    {
        var (call, total) = (CallContext.Enter(caller), 0);
        if (file != StandardInput)
            return Errno.BadDescriptor;
        foreach (var vector in Vectors(call, vectors, count))
        {
            var buffer = call.At<byte>(vector.Address, vector.Length);
            var length = Math.Min(buffer.Length, call.UnreadInput.Length);
            call.UnreadInput.Span[..length].CopyTo(buffer);
            call.UnreadInput = call.UnreadInput[length..];
            total += length;
        }
        call.At<int>(resultAddress)[0] = total;
        return Errno.Success;
    }

    static int Write(Caller caller, int file, int vectors, int count, int resultAddress)
    {
        var (call, total) = (CallContext.Enter(caller), 0);
        if (file is not (StandardOutput or StandardError))
            return Errno.BadDescriptor;
        foreach (var vector in Vectors(call, vectors, count))
        {
            var bytes = call.At<byte>(vector.Address, vector.Length);
            if (file == StandardOutput)
                call.WriteOutput(bytes);
            else
                call.WriteLog(bytes);
            total += bytes.Length;
        }
        call.At<int>(resultAddress)[0] = total;
        return Errno.Success;
    }

    /// <summary>Further vectors are ignored, which the guest sees as a short read or write.</summary>
    public static Span<IoVector> Vectors(CallContext call, int address, int count)
    {
        var vectors = call.At<IoVector>(address, Math.Min(count, VectorsMax));
        call.Charge(VectorFuel * vectors.Length);
        return vectors;
    }

    static int GetDescriptorStatus(Caller caller, int file, int address)
    {
        // File type and flags, rights, and inherited rights.
        ReadOnlySpan<long> status = [0, file == StandardInput ? ReadRight : WriteRight, 0];
        status.CopyTo(CallContext.Enter(caller).At<long>(address, status.Length));
        return Check(file);
    }

    static int GetFileStatus(Caller caller, int file, int address)
    {
        const int StatusBytes = 64;
        CallContext.Enter(caller).At<byte>(address, StatusBytes).Clear();
        return Check(file);
    }

    static int Ignore(Caller caller, int file)
    {
        CallContext.Enter(caller);
        return Check(file);
    }

    static int Check(int file) => file is >= StandardInput and <= StandardError ? Errno.Success : Errno.BadDescriptor;

    public readonly record struct IoVector(int Address, int Length);
}
