namespace QuilActors.Sandbox;

/// <summary>Error numbers of WASI preview 1.</summary>
static class Errno
{
    public const int Success = 0, BadDescriptor = 8, Exists = 20, IllegalBytes = 25, Invalid = 28, IsFolder = 31,
        TooManyFiles = 33, NameTooLong = 37, NoEntry = 44, NotImplemented = 52, NotFolder = 54, NotEmpty = 55,
        NotSocket = 57, NotSupported = 58, NotSeekable = 70, NotCapable = 76;
}

/// <summary>Makes an imported function return an <see cref="Errno"/>.</summary>
sealed class WasiError(int errno) : Exception
{
    public int Number => errno;

    public static void ThrowIf(bool condition, int errno)
    {
        if (condition)
            throw new WasiError(errno);
    }
}
