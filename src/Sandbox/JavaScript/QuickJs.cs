using System.Text;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The C interface of one QuickJS instance. A value is the address of a handle, which its receiver must
/// release.</summary>
sealed class QuickJs(Instance instance)
{
    // The far end of the C stack, which the stack limit keeps unused.
    const int ScratchAddress = 16;

    // Those that every call needs are bound with their types, which is much faster than Invoke.
    readonly Func<int, int> _allocate = instance.GetFunction<int, int>("wasm_malloc")!;
    readonly Action<int> _free = instance.GetAction<int>("wasm_free")!;
    readonly Action<int> _release = instance.GetAction<int>("qjs_free_value")!;
    readonly Action<int> _freeText = instance.GetAction<int>("qjs_free_cstring")!;
    readonly Func<int> _undefined = instance.GetFunction<int>("qjs_get_undefined")!;
    readonly Func<int> _runJob = instance.GetFunction<int>("qjs_execute_pending_job")!;
    readonly Func<int, int> _isException = instance.GetFunction<int, int>("qjs_is_exception")!;
    readonly Func<int, int> _isString = instance.GetFunction<int, int>("qjs_is_string")!;
    readonly Func<int, int, int> _getText = instance.GetFunction<int, int, int>("qjs_get_string_len")!;
    readonly Func<int, int, int> _getBuffer = instance.GetFunction<int, int, int>("qjs_get_array_buffer")!;
    readonly Func<int, int, int> _newBytes = instance.GetFunction<int, int, int>("qjs_new_uint8_array")!;
    readonly Func<int, int, int, int, int> _call = instance.GetFunction<int, int, int, int, int>("qjs_call")!;
    readonly Dictionary<string, Function?> _exports = [];

    public Memory Memory { get; } = instance.GetMemory("memory")!;

    public Table Table { get; } = instance.GetTable("__indirect_function_table")!;

    public Global StackPointer { get; } = instance.GetGlobal("__stack_pointer")!;

    public Function? FindExport(string name)
        => _exports.TryGetValue(name, out var known) ? known : _exports[name] = instance.GetFunction(name);

    public int Invoke(string name, params ReadOnlySpan<ValueBox> arguments)
        => FindExport(name)!.Invoke(arguments) as int? ?? 0;

    public int Allocate(int bytes) => NotNull(_allocate(bytes));

    public void Free(int address) => _free(address);

    public void Release(int value) => _release(value);

    /// <summary>Allocates a copy that ends with a zero byte.</summary>
    public int Copy(ReadOnlySpan<byte> bytes)
    {
        var address = Allocate(bytes.Length + 1);
        var copy = Memory.At<byte>(address, bytes.Length + 1);
        bytes.CopyTo(copy);
        copy[^1] = 0;
        return address;
    }

    public int Undefined() => NotNull(_undefined());

    public int NewBytes(ReadOnlySpan<byte> bytes) => WithCopy(bytes, _newBytes);

    public int NewString(ReadOnlySpan<byte> text)
        => WithCopy(text, (address, length) => Invoke("qjs_new_string", address, length));

    public int NewString(int zeroTerminated)
    {
        var length = Memory.At<byte>(zeroTerminated, (int)Memory.GetLength() - zeroTerminated).IndexOf((byte)0);
        return Check(Invoke("qjs_new_string", zeroTerminated, length));
    }

    public int Evaluate(byte[] bytecode)
        => WithCopy(bytecode, (address, length) => Invoke("qjs_eval_bytecode", address, length));

    /// <summary>Evaluates a string as a global script.</summary>
    public int Evaluate(int scriptValue, int pathValue)
    {
        using var script = Read(scriptValue);
        using var path = Read(pathValue);
        return NotNull(Invoke("qjs_eval", script.Address, script.Bytes.Length, path.Address, 0));
    }

    public int GetProperty(int target, string name)
        => Check(WithCopy(Encoding.UTF8.GetBytes(name), (key, _) => Invoke("qjs_get_prop_string", target, key)));

    /// <summary>The host function receives <paramref name="id"/> as its name.</summary>
    public void DefineHostFunction(int target, string name, byte id)
    {
        var function = Check(WithCopy([id], (address, length) => Invoke("qjs_new_host_function", address, length, 0)));
        WithCopy(Encoding.UTF8.GetBytes(name), (key, _) => Invoke("qjs_set_prop_string", target, key, function));
        Release(function);
    }

    /// <summary>Calls a function and releases the arguments.</summary>
    public int Call(int function, int self, params ReadOnlySpan<int> arguments)
    {
        if (!arguments.IsEmpty)
            arguments.CopyTo(Memory.At<int>(ScratchAddress, arguments.Length));
        var result = NotNull(_call(function, self, arguments.Length, ScratchAddress));
        foreach (var argument in arguments)
            Release(argument);
        return result;
    }

    public void RunPendingJobs()
    {
        while (_runJob() is not 0 and var status)
        {
            if (status < 0)
                throw TakeException();
        }
    }

    public bool IsException(int value) => _isException(NotNull(value)) != 0;

    public int Check(int value) => IsException(value) ? throw TakeException() : value;

    /// <summary>The content of an ArrayBuffer, or of a string as UTF-8. This runs no JavaScript.</summary>
    public Content Read(int value)
    {
        var isText = _isString(NotNull(value)) != 0;
        var address = (isText ? _getText : _getBuffer)(value, ScratchAddress);
        return address != 0 ? new(this, address, Memory.ReadInt32(ScratchAddress), isText) : throw TakeException();
    }

    /// <summary>The beginning of a string, for names and messages.</summary>
    public string ReadShortText(int value)
    {
        const int BytesMax = 4_096;
        using var content = Read(value);
        return Encoding.UTF8.GetString(content.Bytes[..Math.Min(content.Bytes.Length, BytesMax)]);
    }

    static int NotNull(int address) => address != 0 ? address : throw GuestFault.OutOfMemory;

    int WithCopy(ReadOnlySpan<byte> bytes, Func<int, int, int> use)
    {
        var address = Copy(bytes);
        var result = use(address, bytes.Length);
        Free(address);
        return NotNull(result);
    }

    /// <summary>For an exception that the prelude did not handle. The instance is discarded afterward.</summary>
    GuestFault TakeException()
    {
        const int CharsMax = 1_000;
        var address = _getText(NotNull(Invoke("qjs_get_exception")), ScratchAddress);
        var length = address == 0 ? 0 : Math.Min(Memory.ReadInt32(ScratchAddress), CharsMax);
        var text = Encoding.UTF8.GetString(Memory.At<byte>(address, length));
        return text == "InternalError: out of memory" ? GuestFault.OutOfMemory : new(CallOutcome.Exception, text);
    }

    public readonly ref struct Content(QuickJs js, int address, int length, bool isText)
    {
        public int Address => address;

        public ReadOnlySpan<byte> Bytes => js.Memory.At<byte>(address, length);

        public void Dispose()
        {
            if (isText)
                js._freeText(address);
        }
    }
}
