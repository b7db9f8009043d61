using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>Files of shelves that count what is done with them.</summary>
sealed class MemoryAtomFiles
{
    public List<OneFile> Files { get; } = [];

    public long BytesRead => Files.Sum(static file => file.BytesRead);

    public IAtomOutput Create()
    {
        Files.Add(new OneFile(Files.Count + 1));
        return Files[^1];
    }

    public IAtomFile? Find(long number, long length)
        => Files.Find(file => (file.Number, file.Length) == (number, length));

    public sealed class OneFile(long number) : IAtomFile, IAtomOutput
    {
        public List<byte> Bytes { get; } = [];

        public long BytesRead { get; private set; }

        public long Number => number;

        public long Length => Bytes.Count;

        public IAtomFile File => this;

        public void Read(long offset, Span<byte> bytes)
        {
            CollectionsMarshal.AsSpan(Bytes).Slice((int)offset, bytes.Length).CopyTo(bytes);
            BytesRead += bytes.Length;
        }

        public InvalidDataException Damaged() => new($"file {number} is damaged");

        public long Append(ReadOnlySpan<byte> bytes)
        {
            Bytes.AddRange(bytes);
            return Length - bytes.Length;
        }

        public void Complete()
        {
        }
    }
}
