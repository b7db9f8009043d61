using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The limits of a <see cref="WasiTask"/>.</summary>
static class TaskLimits
{
    /// <summary>For the object and the shared files together, and for standard output and <c>/out</c> together.
    /// </summary>
    public const int DataBytesMax = 64 << 20;

    /// <summary>For all that a task has written and not deleted, including temporary files and error output.</summary>
    public const int WrittenBytesMax = 2 * DataBytesMax;

    /// <summary>For an encoded task or result.</summary>
    public const int EncodedBytesMax = DataBytesMax + (4 << 20);

    public const int ModuleBytesMax = 128 << 20;

    public const int SharedFilesMax = 5_000, OutputFilesMax = 1_000, ArgumentBytesMax = 4 << 10;

    /// <summary>How much of the end of a standard stream is kept in a log.</summary>
    public const int LogBytesMax = 16 << 10;

    const int MemoryBytesMin = 1 << 20;

    /// <summary>Its fuel ends an endless loop within minutes.</summary>
    public static AppLimits Default { get; } = AppLimits.Highest with { Fuel = 200_000_000_000 };

    /// <summary>Why a task cannot have these settings; null if it can.</summary>
    public static string? ProblemOf(IReadOnlyList<string> arguments, long fuel, long memoryBytes)
    {
        var highest = AppLimits.Highest;
        if (fuel < 1 || fuel > highest.Fuel)
            return $"the fuel, {fuel}, must be from 1 to {highest.Fuel}";
        if (memoryBytes < MemoryBytesMin || memoryBytes > highest.MemoryBytes)
            return $"the memory, {memoryBytes} bytes, must be from 1 MiB to {highest.MemoryBytes >> 20} MiB";
        if (arguments.Any(static argument => argument is null || argument.Contains('\0')))
            return "each argument must be text without NUL characters";
        return arguments.Sum(static argument => Encoding.UTF8.GetByteCount(argument) + 1L) > ArgumentBytesMax
            ? $"the arguments exceed {ArgumentBytesMax >> 10} KiB; put them into a file, and pass it with --with"
            : null;
    }
}
