using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The values that the host calls in the prelude. They are valid in every copy of a memory image.</summary>
sealed record PreludeHandles(int Self, int Dispatch, int Idle, int Resolve, int Source, int Rejected);

/// <summary>The host's side of the interface in js/README.md, for one call.</summary>
sealed class PreludeHost(QuickJs js, ScriptEngine engine, ProgramSource source, PreludeHandles? prelude)
{
    const int FunctionFuel = 8_000;

    bool _hasOutput, _isFinished;

    enum HostFunction : byte { Event = 1, Ask, Reply, Early, Done, Log, File, Part, Eval, Crypto }

    public static void Define(Linker linker)
    {
        linker.DefineFunction("env", "host_get_timezone_offset", (int _, int _) => 0);
        linker.DefineFunction("env", "host_interrupt", () => 0);
        linker.DefineFunction("env", "host_call", (Caller caller, int name, int _, int _, int count, int arguments)
            => Enter(caller, out var call).OnFunction(call, name, count, arguments));
        linker.DefineFunction("env", "host_module_normalize", (Caller caller, int importer, int specifier)
            => Enter(caller, out _).ResolveModule(importer, specifier));
        linker.DefineFunction("env", "host_module_load", (Caller caller, int name, int lengthAddress)
            => Enter(caller, out _).LoadModule(name, lengthAddress));
        linker.DefineFunction("env", "host_promise_rejection", (Caller caller, int promise, int reason, int isHandled)
            => Enter(caller, out _).OnRejection(promise, reason, isHandled != 0));
    }

    /// <summary>Defines the host functions and evaluates the prelude.</summary>
    public PreludeHandles Install()
    {
        var global = js.Check(js.Invoke("qjs_get_global"));
        foreach (var function in Enum.GetValues<HostFunction>())
        {
            if (function != HostFunction.Crypto || engine.HasHostCrypto)
                js.DefineHostFunction(global, $"__{function}".ToLowerInvariant(), (byte)function);
        }
        js.Release(js.Check(js.Evaluate(engine.Bytecode["prelude"])));
        js.RunPendingJobs();
        js.Invoke("qjs_set_module_loader", 1);
        js.Invoke("qjs_set_promise_rejection_handler", 1);
        var self = js.GetProperty(global, "__quil");
        int Method(string name) => js.GetProperty(self, name);
        return new(self, Method("dispatch"), Method("idle"), Method("resolve"), Method("source"), Method("rejected"));
    }

    /// <summary>The event loop. It leaves no job pending, which would otherwise run in the next call.</summary>
    public void Dispatch()
    {
        js.Release(js.Check(js.Call(prelude!.Dispatch, prelude.Self)));
        js.RunPendingJobs();
        while (!_isFinished)
        {
            var result = js.Check(js.Call(prelude.Idle, prelude.Self));
            if (!_isFinished && js.Invoke("qjs_get_bool", result) == 0)
                throw new GuestFault(CallOutcome.NeverAnswers, "the code waits for a promise that nothing can settle");
            js.Release(result);
            js.RunPendingJobs();
        }
    }

    static PreludeHost Enter(Caller caller, out CallContext call)
    {
        call = CallContext.Enter(caller, FunctionFuel);
        return (PreludeHost)call.Owner!;
    }

    int OnFunction(CallContext call, int name, int count, int address)
    {
        var function = (HostFunction)call.At<byte>(name)[0];
        var arguments = count == 0 ? [] : call.At<int>(address, count);
        switch (function)
        {
            case HostFunction.Event:
                return NewBytes(call, call.Request.Event.Bytes.Span);
            case HostFunction.Ask when arguments is [var head, var body]:
                return js.NewBytes(Ask(call, head, body).Bytes.Span);
            case HostFunction.Reply or HostFunction.Early when arguments is [var head, var body]:
                SetOutput(call, head, body, isEarly: function == HostFunction.Early);
                break;
            case HostFunction.Done:
                _isFinished = true;
                break;
            case HostFunction.Log when arguments is [var text]:
                using (var content = js.Read(text))
                    call.WriteLog(content.Bytes);
                break;
            case HostFunction.File when Find(source.Files, arguments) is { } file:
                return NewBytes(call, file);
            case HostFunction.Part when Find(engine.Bytecode, arguments) is { } part:
                return js.Evaluate(part);
            case HostFunction.Eval when arguments is [var script, var path]:
                return js.Evaluate(script, path);
            case HostFunction.Crypto when count <= GuestCrypto.ArgumentsMax:
                return new GuestCrypto(js, call).Run([.. arguments]);
        }
        return js.Undefined();
    }

    byte[]? Find(IReadOnlyDictionary<string, byte[]> files, ReadOnlySpan<int> arguments)
        => arguments is [var name] ? files.GetValueOrDefault(js.ReadShortText(name)) : null;

    int NewBytes(CallContext call, ReadOnlySpan<byte> bytes)
    {
        call.Charge(bytes.Length);
        return js.NewBytes(bytes);
    }

    GuestMessage Ask(CallContext call, int headValue, int bodyValue)
    {
        using var head = js.Read(headValue);
        using var body = js.Read(bodyValue);
        return call.Ask(head.Bytes, "\n"u8, body.Bytes);
    }

    void SetOutput(CallContext call, int headValue, int bodyValue, bool isEarly)
    {
        _isFinished |= !isEarly;
        if (_hasOutput)
            return;
        _hasOutput = true;
        using var head = js.Read(headValue);
        using var body = js.Read(bodyValue);
        call.WriteOutput(head.Bytes);
        call.WriteOutput("\n"u8);
        call.WriteOutput(body.Bytes);
        if (isEarly)
            call.SendEarlyOutput();
    }

    int ResolveModule(int importer, int specifier)
        => ToCString(js.Call(prelude!.Resolve, prelude.Self, js.NewString(importer), js.NewString(specifier))).Address;

    int LoadModule(int name, int lengthAddress)
    {
        var (address, length) = ToCString(js.Call(prelude!.Source, prelude.Self, js.NewString(name)));
        js.Memory.At<int>(lengthAddress)[0] = length;
        return address;
    }

    /// <summary>Releases the value. After an exception the address is zero, and the exception stays pending.</summary>
    (int Address, int Length) ToCString(int value)
    {
        var (address, length) = (0, 0);
        if (!js.IsException(value))
        {
            using var content = js.Read(value);
            (address, length) = (js.Copy(content.Bytes.ToArray()), content.Bytes.Length);
        }
        js.Release(value);
        return (address, length);
    }

    void OnRejection(int promise, int reason, bool isHandled)
    {
        var flag = js.Invoke(isHandled ? "qjs_get_true" : "qjs_get_false");
        var result = js.Call(prelude!.Rejected, prelude.Self, js.Check(promise), js.Check(reason), js.Check(flag));
        // Tracking fails when the stack is full, which must not replace the rejection itself.
        if (js.IsException(result))
            js.Release(js.Invoke("qjs_get_exception"));
        js.Release(result);
    }
}
