using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Checks that a module is a WASI command, without the minutes that compiling it can take.</summary>
static class CommandModule
{
    const string Wasi = "wasi_snapshot_preview1";
    const byte ImportSection = 2, ExportSection = 7, StartSection = 8, TagSection = 13;
    const byte FunctionKind = 0, MemoryKind = 2;
    const int HeaderBytes = 8, NameBytesShown = 80;

    /// <param name="name">What the error message calls it.</param>
    /// <exception cref="Refusal">It is not a command, or is too large.</exception>
    public static void Check(string name, ReadOnlySpan<byte> module)
    {
        if (ProblemOf(module) is { } problem)
        {
            throw new Refusal(IGuestRunner.InvalidCode, $"{name} is not a WASI command: {problem}; "
                + "use a program with a main function, built for WASI preview 1 (wasm32-wasip1)");
        }
        if (module.Length > TaskLimits.ModuleBytesMax)
        {
            throw new Refusal(IGuestRunner.InvalidCode, $"{name} has more than {TaskLimits.ModuleBytesMax >> 20} MiB; "
                + "strip its debug information, or pass its data with --with");
        }
    }

    static string? ProblemOf(ReadOnlySpan<byte> module)
    {
        if (module.Length < HeaderBytes || !module.StartsWith("\0asm"u8))
            return "it is not a WebAssembly module";
        if (module[4..] is [_, _, 1, 0, ..])
            return "it is a component";
        var reader = new CanonicalReader(module[HeaderBytes..]);
        string? imports = null, feature = null, exports = ExportProblem([]);
        while (reader.Remaining > 0)
        {
            var kind = reader.U8();
            var section = reader.Raw(ReadNumber(ref reader));
            if (kind == ImportSection)
                imports = ImportProblem(section);
            else if (kind == ExportSection)
                exports = ExportProblem(section);
            else if (kind == StartSection)
                feature = "it has a start section, which would run before _start";
            else if (kind == TagSection)
                feature = "it uses WebAssembly exceptions, which tasks do not have";
        }
        if (reader.Failed)
            return "it is incomplete or damaged";
        return imports is not null && exports is not null ? $"{imports}, and {exports}" : imports ?? exports ?? feature;
    }

    static string? ImportProblem(ReadOnlySpan<byte> section)
    {
        var reader = new CanonicalReader(section);
        for (var left = ReadNumber(ref reader); left > 0 && !reader.Failed; left--)
        {
            var (module, name, kind) = (ReadName(ref reader), ReadName(ref reader), reader.U8());
            if (module != Wasi || kind != FunctionKind)
                return $"it imports '{FailureText.Of(name)}' from '{FailureText.Of(module)}', which tasks do not have";
            ReadNumber(ref reader);
        }
        return null;
    }

    static string? ExportProblem(ReadOnlySpan<byte> section)
    {
        var reader = new CanonicalReader(section);
        var (hasStart, hasMemory) = (false, false);
        for (var left = ReadNumber(ref reader); left > 0 && !reader.Failed; left--)
        {
            var export = (ReadName(ref reader), reader.U8());
            hasStart |= export is ("_start", FunctionKind);
            hasMemory |= export is ("memory", MemoryKind);
            ReadNumber(ref reader);
        }
        return !hasStart ? "it does not export _start" : !hasMemory ? "it does not export its memory" : null;
    }

    static string ReadName(ref CanonicalReader reader)
    {
        var bytes = reader.Raw(ReadNumber(ref reader));
        return Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, NameBytesShown)]);
    }

    /// <summary>Reads an unsigned LEB128 of up to five bytes, which linkers often pad.</summary>
    static int ReadNumber(ref CanonicalReader reader)
    {
        var number = 0L;
        for (var shift = 0; shift < 35; shift += 7)
        {
            var next = reader.U8();
            number |= (long)(next & 0x7f) << shift;
            if (next < 0x80)
                return int.CreateSaturating(number);
        }
        reader.Fail();
        return 0;
    }
}
