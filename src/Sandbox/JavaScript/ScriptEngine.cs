using System.Security.Cryptography;
using System.Text;
using QuilActors.Crypto.Web;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The compiled QuickJS, side modules and prelude of one runtime, shared by a runner's apps.</summary>
sealed class ScriptEngine
{
    static readonly string[] SideModuleNames = ["encoding", "url", "headers"];
    static readonly string[] FirstRuntimeModuleNames = [.. SideModuleNames, "crypto", "structured-clone"];

    readonly Module _module;
    readonly Linker _linker;

    /// <exception cref="Refusal">The engine is not part of this build, or could not be compiled.</exception>
    public ScriptEngine(WasmEngine wasm, CodeCache cache, bool isFirstRuntime)
    {
        var files = JavaScriptFiles.ReadCode();
        Module Load(string name) => cache.Load(wasm, name, files[name], isUserCode: false);
        (Wasm, HasHostCrypto) = (wasm, !isFirstRuntime);
        var host = HasHostCrypto
            ? JoinedHash.Of(wasm.Id.ToArray(), Encoding.UTF8.GetBytes(WebCrypto.Version)) : wasm.Id;
        Id = files.Keys.Order(StringComparer.Ordinal)
            .Aggregate(host, (id, name) => JoinedHash.Of(id.ToArray(), SHA256.HashData(files[name])));
        Bytecode = files.Where(file => Path.GetExtension(file.Key) == ".bin")
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file.Key), file => file.Value);
        _module = Load("quickjs.wasm");
        SideModules = [.. (isFirstRuntime ? FirstRuntimeModuleNames : SideModuleNames)
            .Select(name => new SideModule(Load($"{name}.so"), files[$"{name}.so"]))];
        _linker = WasiImports.NewLinker(wasm, _module, [], []);
        PreludeHost.Define(_linker);
    }

    public WasmEngine Wasm { get; }

    public bool HasHostCrypto { get; }

    public Bytes32 Id { get; }

    /// <summary>The prelude and its lazily loaded parts, by name.</summary>
    public IReadOnlyDictionary<string, byte[]> Bytecode { get; }

    public IReadOnlyList<SideModule> SideModules { get; }

    public QuickJs Instantiate(Store store) => new(_linker.Instantiate(store, _module));
}
