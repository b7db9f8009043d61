using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Linux;

/// <summary>The error convention of libc: a negative result, with the cause in <c>errno</c>.</summary>
static class SystemCall
{
    public const string Library = "libc";

    const int Interrupted = 4;

    /// <exception cref="IOException">The call failed. Its <c>HResult</c> is the error number.</exception>
    public static int Check(long result, string action)
        => result >= 0 ? (int)result : throw Failure(Marshal.GetLastPInvokeError(), action);

    public static bool WasInterrupted(long result) => result < 0 && Marshal.GetLastPInvokeError() == Interrupted;

    public static IOException Failure(int error, string action)
        => new($"cannot {action}: {Marshal.GetPInvokeErrorMessage(error)}", error);
}
