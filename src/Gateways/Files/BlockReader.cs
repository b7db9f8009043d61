using Akka.Streams.Dsl;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;

namespace QuilActors.Gateways.Files;

/// <summary>A piece of a block that a range needs.</summary>
readonly record struct BlockSlice(uint Number, int Start, int Length);

/// <summary>Reads a range of an object, a few blocks ahead.</summary>
sealed class BlockReader(FilesClient files)
{
    /// <summary>The blocks of a range, in order. Each part of a multipart object begins a new block.</summary>
    public static IEnumerable<BlockSlice> Slices(ObjectInfo info, ulong start, ulong length)
    {
        const ulong Block = FilesLimits.BlockBytes;
        var end = start + length;
        (uint first, ulong partStart) = (0, 0);
        foreach (var partSize in info.PartSizes ?? [info.Size])
        {
            var blocks = (uint)((partSize + Block - 1) / Block);
            if (partStart + partSize > start && partStart < end)
            {
                var from = start > partStart ? (start - partStart) / Block : 0;
                for (var i = from; i < blocks && partStart + i * Block < end; i++)
                {
                    var blockStart = partStart + i * Block;
                    var blockEnd = Math.Min(blockStart + Block, partStart + partSize);
                    var (cutStart, cutEnd) = (Math.Max(blockStart, start), Math.Min(blockEnd, end));
                    yield return new BlockSlice(
                        first + (uint)i, (int)(cutStart - blockStart), (int)(cutEnd - cutStart));
                }
            }
            first += blocks;
            partStart += partSize;
        }
    }

    /// <summary>Writes the range to the output.</summary>
    public async Task CopyAsync(
        ObjectInfo info, ulong start, ulong length, Stream output, CancellationToken cancellation)
    {
        var slices = Slices(info, start, length);
        if (!slices.Skip(1).Any())
        {
            // One block has nothing to overlap with, and starting a stream would cost more than reading it.
            foreach (var slice in slices)
                await WriteAsync((slice, ReadAsync(info, slice, 0, cancellation)), output, cancellation);
            return;
        }
        var (first, following) = (slices.First(), slices.Count() - 1);
        var pipeline = new BlockPipeline(files.System);
        await files.ReadAhead.DownloadAsync(ahead => pipeline.RunAsync(Source.From(slices)
            .TakeWhile(_ => !pipeline.HasFailed)
            .SelectAsync(ahead, slice => ReadAheadAsync(info, slice, slice == first ? following : 0, cancellation))
            .SelectAsync(1, async next
                => !pipeline.HasFailed && await pipeline.TryAsync(WriteAsync(next, output, cancellation)))));
    }

    Task<BlockRead> ReadAsync(ObjectInfo info, BlockSlice slice, int following, CancellationToken cancellation)
        => files.AskAsync(new ReadBlock(info, slice.Number) { Following = following }, cancellation);

    /// <summary>Does not throw: a failed read counts only after the blocks before it are written.</summary>
    async Task<(BlockSlice Slice, Task<BlockRead> Read)> ReadAheadAsync(
        ObjectInfo info, BlockSlice slice, int following, CancellationToken cancellation)
    {
        var read = files.ReadAhead.ReadAsync(() => ReadAsync(info, slice, following, cancellation), cancellation);
        await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (slice, read);
    }

    static async Task WriteAsync(
        (BlockSlice Slice, Task<BlockRead> Read) next, Stream output, CancellationToken cancellation)
    {
        var block = await next.Read;
        if (block.Plaintext.Length < next.Slice.Start + next.Slice.Length)
            throw new FilesException(FilesError.Integrity, $"block {next.Slice.Number} is too short");
        await output.WriteAsync(block.Plaintext.Slice(next.Slice.Start, next.Slice.Length), cancellation);
        block.Lent?.GiveBack();
    }
}
