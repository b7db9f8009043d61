using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>PCAS-L, a planted-clique key. The public key, salt || x, defines an implicit graph: u &lt; v are adjacent
/// if a(u,v) = SHAKE128(salt || le32 u || le32 v) and x share an odd number of set bits. x is chosen so that k secret
/// vertices form a clique. The only proof is to reveal them, so a key is single-use.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class PcasSuite
{
    public const int CliqueBytesMax = 100;
    const int SaltBytes = 32;

    /// <summary>The encoded size of a vertex in a secret key, in every suite.</summary>
    const int VertexBits = 20;

    readonly int _rowBytes;

    PcasSuite(byte id, string name, int vertices, int cliqueVertices, int rowBits)
        => (Id, Name, Vertices, CliqueVertices, _rowBytes) = (id, name, vertices, cliqueVertices, rowBits / 8);

    public static PcasSuite Standard { get; } = new(1, "pcas-l/1", 1 << 20, 40, 960);

    /// <summary>Small enough to write the graph down, and to find its clique.</summary>
    public static PcasSuite Dev { get; } = new(0x81, "pcas-l/dev INSECURE", 1 << 11, 32, 640);

    /// <summary>As in <see cref="IdentityRecord.PcasSuite"/>.</summary>
    public byte Id { get; }

    public string Name { get; }

    /// <summary>n, a power of two.</summary>
    public int Vertices { get; }

    /// <summary>k.</summary>
    public int CliqueVertices { get; }

    public static PcasSuite? Find(byte id) => id == Standard.Id ? Standard : id == Dev.Id ? Dev : null;

    /// <summary>Whether the clique is the secret of the record's recovery key.</summary>
    public static bool IsCliqueOf(IdentityRecord record, ReadOnlySpan<byte> clique)
        => Find(record.PcasSuite)?.Verify(record.PcasKey.Span, clique) == true;

    public (byte[] PublicKey, byte[] Clique) Create(Entropy entropy)
    {
        var drawn = new SortedSet<int>();
        while (drawn.Count < CliqueVertices)
            drawn.Add(BinaryPrimitives.ReadInt32LittleEndian(entropy(sizeof(int))) & (Vertices - 1));
        int[] vertices = [.. drawn];
        // With at least 144 spare bits, a retry is practically impossible.
        while (true)
        {
            var (salt, x) = (entropy(SaltBytes), entropy(_rowBytes));
            if (TryPlant(salt, vertices, x))
                return ([.. salt, .. x], Pack(vertices));
        }
    }

    /// <summary>Whether the bytes encode k ascending vertices that form a clique.</summary>
    public bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> clique)
    {
        if (publicKey.Length != SaltBytes + _rowBytes || clique.Length != CliqueVertices * VertexBits / 8)
            return false;
        var vertices = Unpack(clique);
        foreach (var (u, v) in PairsOf(vertices))
        {
            if (u >= v || v >= Vertices || !HasEdge(publicKey, u, v))
                return false;
        }
        return true;
    }

    /// <param name="u">Less than <paramref name="v"/>.</param>
    internal bool HasEdge(ReadOnlySpan<byte> publicKey, int u, int v)
    {
        Span<byte> row = stackalloc byte[_rowBytes];
        FillRow(publicKey[..SaltBytes], u, v, row);
        return IsOdd(row, publicKey[SaltBytes..]);
    }

    internal static byte[] Pack(ReadOnlySpan<int> vertices)
    {
        var bytes = new byte[vertices.Length * VertexBits / 8];
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            var value = vertices[bit / VertexBits] >> (VertexBits - 1 - bit % VertexBits) & 1;
            bytes[bit / 8] |= (byte)(value << (7 - bit % 8));
        }
        return bytes;
    }

    internal static int[] Unpack(ReadOnlySpan<byte> clique)
    {
        var vertices = new int[8 * clique.Length / VertexBits];
        for (var bit = 0; bit < VertexBits * vertices.Length; bit++)
            vertices[bit / VertexBits] = vertices[bit / VertexBits] << 1 | clique[bit / 8] >> (7 - bit % 8) & 1;
        return vertices;
    }

    /// <summary>Gaussian elimination over GF(2). Only the pivot bits of a random <paramref name="x"/> change, so the
    /// result is uniform over all solutions.</summary>
    bool TryPlant(byte[] salt, int[] vertices, byte[] x)
    {
        var equations = new List<Equation>();
        foreach (var (u, v) in PairsOf(vertices))
        {
            var (row, isOdd) = (new byte[_rowBytes], true);
            FillRow(salt, u, v, row);
            foreach (var earlier in equations)
            {
                if ((row[earlier.PivotByte] & earlier.PivotMask) == 0)
                    continue;
                Add(row, earlier.Row);
                isOdd ^= earlier.IsOdd;
            }
            var first = row.AsSpan().IndexOfAnyExcept((byte)0);
            if (first < 0)
                return false;
            equations.Add(new Equation(row, isOdd, first, (byte)(row[first] & -row[first])));
        }
        // No row contains an earlier row's pivot, so flipping that bit keeps the later equations satisfied.
        foreach (var equation in Enumerable.Reverse(equations))
        {
            if (IsOdd(equation.Row, x) != equation.IsOdd)
                x[equation.PivotByte] ^= equation.PivotMask;
            CryptographicOperations.ZeroMemory(equation.Row);
        }
        return true;
    }

    static IEnumerable<(int U, int V)> PairsOf(int[] vertices)
        => vertices.SelectMany((u, i) => vertices.Skip(i + 1).Select(v => (u, v)));

    static void FillRow(ReadOnlySpan<byte> salt, int u, int v, Span<byte> row)
    {
        Span<byte> input = stackalloc byte[SaltBytes + 2 * sizeof(int)];
        salt.CopyTo(input);
        BinaryPrimitives.WriteInt32LittleEndian(input[SaltBytes..], u);
        BinaryPrimitives.WriteInt32LittleEndian(input[(SaltBytes + sizeof(int))..], v);
        Shake.Hash128(input, row);
    }

    static void Add(Span<byte> row, ReadOnlySpan<byte> other)
    {
        var sum = MemoryMarshal.Cast<byte, ulong>(row);
        var words = MemoryMarshal.Cast<byte, ulong>(other);
        for (var i = 0; i < sum.Length; i++)
            sum[i] ^= words[i];
    }

    static bool IsOdd(ReadOnlySpan<byte> row, ReadOnlySpan<byte> x)
    {
        var common = 0UL;
        for (var i = 0; i < row.Length; i += sizeof(ulong))
            common ^= MemoryMarshal.Read<ulong>(row[i..]) & MemoryMarshal.Read<ulong>(x[i..]);
        return BitOperations.PopCount(common) % 2 == 1;
    }

    sealed record Equation(byte[] Row, bool IsOdd, int PivotByte, byte PivotMask);
}
