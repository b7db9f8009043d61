using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>A shared library that extends QuickJS, linked by the WebAssembly dynamic linking convention.</summary>
sealed class SideModule
{
    const int FirstSectionSizeOffset = 9, MemoryInfoSubsection = 1;

    readonly Module _module;
    readonly int _memoryBytes, _tableSlots;

    public SideModule(Module module, byte[] file)
    {
        _module = module;
        using var reader = new BinaryReader(new MemoryStream(file) { Position = FirstSectionSizeOffset });
        _ = reader.Read7BitEncodedInt();
        if (reader.ReadString() != "dylink.0" || reader.ReadByte() != MemoryInfoSubsection)
            throw new InvalidDataException($"{module.Name} does not start with a dylink.0 section");
        _ = reader.Read7BitEncodedInt();
        _memoryBytes = reader.Read7BitEncodedInt();
        _ = reader.Read7BitEncodedInt(); // The alignment, which malloc satisfies.
        _tableSlots = reader.Read7BitEncodedInt();
    }

    /// <summary>Links and initializes the library. Returns the address of its data.</summary>
    public int Install(Store store, QuickJs js)
    {
        var address = js.Copy(new byte[_memoryBytes]);
        var instance = Link(store, js, address);
        instance.GetAction("__wasm_apply_data_relocs")?.Invoke();
        instance.GetAction("__wasm_call_ctors")?.Invoke();
        var name = Path.GetFileNameWithoutExtension(_module.Name).Replace('-', '_');
        var initialize = instance.GetFunction<int, int, int>($"qjs_ext_{name}_init")!;
        return initialize(js.Invoke("qjs_get_context_ptr"), js.Invoke("qjs_get_runtime_ptr")) == 0
            ? address
            : throw GuestFault.OutOfMemory;
    }

    /// <summary>A memory image holds table indexes, so every instance must link the libraries in the same order.
    /// </summary>
    public Instance Link(Store store, QuickJs js, int address)
    {
        var firstSlot = (int)js.Table.Grow((uint)_tableSlots, null);
        Instance? instance = null;
        object Resolve(Import import) => (import.ModuleName, import.Name) switch
        {
            ("env", "memory") => js.Memory,
            ("env", "__indirect_function_table") => js.Table,
            ("env", "__stack_pointer") => js.StackPointer,
            ("env", "__memory_base") => new Global(store, ValueKind.Int32, address, Mutability.Immutable),
            ("env", "__table_base") => new Global(store, ValueKind.Int32, firstSlot, Mutability.Immutable),
            ("GOT.func" or "GOT.mem", var name)
                => new Global(store, ValueKind.Int32, AddToTable(js, name), Mutability.Mutable),
            (WasiImports.Wasi, "random_get") => Function.FromCallback<int, int, int>(store, WasiImports.GetRandom),
            _ => js.FindExport(import.Name) ?? BindLazily(store, (FunctionImport)import, () => instance!),
        };
        return instance = new(store, _module, [.. _module.Imports.Select(Resolve)]);
    }

    static int AddToTable(QuickJs js, string name)
        => js.FindExport(name) is { } function ? (int)js.Table.Grow(1, function) : 0;

    /// <summary>A library imports its own weak symbols, and a few that nobody defines.</summary>
    static Function BindLazily(Store store, FunctionImport import, Func<Instance> library)
    {
        Function? target = null;
        return Function.FromCallback(store, (caller, arguments, results) =>
        {
            CallContext.Enter(caller);
            target ??= library().GetFunction(import.Name)
                ?? throw new GuestFault(CallOutcome.Trap, $"the JavaScript engine lacks {import.Name}");
            if (target.Invoke(arguments) is int result)
                results[0] = result;
        }, import.Parameters, import.Results);
    }
}
