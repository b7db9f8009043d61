using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>Intel's ISA-L, the reference for the pieces and the speed of the Reed-Solomon code.</summary>
static class IsaL
{
    public const string Missing = "ISA-L is not installed; install the package libisal2";

    static readonly nint Library = NativeLibrary.TryLoad("libisal.so.2", out var handle) ? handle : 0;

    delegate void GenerateMatrix([Out] byte[] matrix, int rows, int columns);

    delegate void InitTables(int columns, int rows, byte[] matrix, [Out] byte[] tables);

    delegate void EncodeData(int length, int columns, int rows, byte[] tables, nint[] data, nint[] parity);

    public static bool IsInstalled => Library != 0;

    /// <summary>Buffers that the garbage collector does not move.</summary>
    public static byte[][] Buffers(int count, int length)
        => [.. Enumerable.Range(0, count).Select(_ => GC.AllocateArray<byte>(length, pinned: true))];

    /// <summary>Prepares the tables and returns the encoding itself. Both arguments are from <see cref="Buffers"/>.
    /// </summary>
    public static Action Encoder(byte[][] data, byte[][] parity)
    {
        var (k, rows) = (data.Length, parity.Length);
        var (matrix, tables) = (new byte[(k + rows) * k], new byte[32 * k * rows]);
        Function<GenerateMatrix>("gf_gen_cauchy1_matrix")(matrix, k + rows, k);
        Function<InitTables>("ec_init_tables")(k, rows, matrix[(k * k)..], tables);
        var encode = Function<EncodeData>("ec_encode_data");
        return () => encode(data[0].Length, k, rows, tables, Addresses(data), Addresses(parity));
    }

    static nint[] Addresses(byte[][] buffers)
        => Array.ConvertAll(buffers, static buffer => Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0));

    static T Function<T>(string name)
        => Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(Library, name));
}
