using System.Security.Cryptography;

namespace QuilActors.Sandbox;

/// <summary>A JavaScript app: the memory image after its top level, from which its instances are copied.</summary>
sealed class ScriptProgram : IGuestProgram
{
    readonly ScriptEngine _engine;
    readonly InstancePool _pool;
    readonly ProgramSource _source;
    readonly MemoryImage _image;

    /// <exception cref="Refusal">The top level or the warm-up request failed.</exception>
    public ScriptProgram(ScriptEngine engine, InstancePool pool, ProgramSource source)
    {
        (_engine, _pool, _source) = (engine, pool, source);
        using var instance = new ScriptInstance(engine, source, source.MemoryBytes);
        instance.Boot();
        var exports = new List<string>();
        foreach (var request in source.StartupEvents.Select(source.StartupCall))
        {
            var result = instance.Run(request, node: null);
            if (result.Outcome != CallOutcome.Ok)
                throw result.ToRefusal(source.Main, request.Limits);
            exports.AddRange(result.Output.ParseHead().Texts("exports"));
        }
        _image = instance.TakeImage();
        Description = new(engine.Id, new(SHA256.HashData(_image.Bytes)), exports);
        Bytes = _image.Bytes.Length + source.Files.Values.Sum(file => file.LongLength);
    }

    public LoadedProgram Description { get; }

    public long Bytes { get; }

    public GuestResult Run(CallRequest request, INodeChannel? node)
    {
        var key = new InstanceKey(this, request.IsFresh, request.Limits.MemoryBytes);
        var instance = (ScriptInstance?)_pool.Take(key);
        try
        {
            if (instance is null)
            {
                instance = new(_engine, _source, key.MemoryLimit);
                instance.Restore(_image);
            }
            var result = instance.Run(request, node);
            if (TryRecycle(instance, key, result.MemoryBytes))
                instance = null;
            return result;
        }
        finally
        {
            instance?.Dispose();
        }
    }

    bool TryRecycle(ScriptInstance instance, InstanceKey key, long memoryBytes)
    {
        // Memory cannot shrink, and its size is visible to the guest.
        if (!instance.IsReusable || (key.IsFresh && memoryBytes != _image.End))
            return false;
        if (key.IsFresh)
            instance.Reset(_image);
        _pool.Add(key, instance, memoryBytes);
        return true;
    }
}
