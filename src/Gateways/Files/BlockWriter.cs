using Akka.Streams.Dsl;
using Akka.Util;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Files;

/// <summary>Reads into the buffer as much as there is; 0 at the end.</summary>
delegate ValueTask<int> ReadBody(Memory<byte> buffer, CancellationToken cancellation);

/// <summary>What is known of a body at its end.</summary>
/// <param name="Md5">16 bytes.</param>
sealed record BodyEnd(byte[] Md5)
{
    /// <inheritdoc cref="CompleteUpload.Notes"/>
    public IReadOnlyDictionary<string, string> Notes { get; init; } = FilesLimits.NoNotes;

    /// <inheritdoc cref="CompletePart.Checksum"/>
    public string Checksum { get; init; } = "";

    /// <summary>What is stored of it under a data key.</summary>
    internal BodyEnd Under(DataKey? key) => key is { HidesDigests: true } ? new BodyEnd(key.ETagOf(Md5)) : this;
}

/// <summary>Splits a body into blocks and stores a few at a time. A failed upload is aborted, so nothing of it
/// remains.</summary>
sealed class BlockWriter(FilesClient files, BlockBuffers buffers, TimeProvider time)
{
    /// <summary>The keep-alive interval while a block arrives slowly.</summary>
    public static readonly TimeSpan KeepEvery = TimeSpan.FromMinutes(1);

    /// <summary>The timeout for an abort; short, since a client may be waiting for the error.</summary>
    static readonly TimeSpan AbandonMax = TimeSpan.FromSeconds(3);

    static readonly TimeSpan RoomPoll = TimeSpan.FromMilliseconds(250);

    /// <summary>Blocks in flight per upload, without those of the <see cref="WriteWindow"/>. It is below the object
    /// store's limit, so that an aborted attempt still in flight does not make the next one Busy.</summary>
    const int InFlightMax = FilesLimits.BlocksInFlightMax / 2;

    /// <summary>Stores an object.</summary>
    /// <param name="begin">Describes the object.</param>
    /// <param name="read">Its content.</param>
    /// <param name="end">Called after the content has been read.</param>
    /// <param name="cancellation">The client went away.</param>
    public async Task<ObjectStored> PutAsync(
        BeginUpload begin, ReadBody read, Func<BodyEnd> end, CancellationToken cancellation)
    {
        var id = await BeginAsync(begin, begun => begun.UploadId, cancellation);
        return await RunAsync(id, read, size =>
        {
            var it = end().Under(begin.DataKey);
            return new CompleteUpload(id, it.Md5, size) { Notes = it.Notes };
        }, cancellation);
    }

    /// <summary>The same for content of a known length, which takes one request if it is small.</summary>
    internal async Task<ObjectStored> PutAsync(
        BeginUpload begin, ulong? length, ReadBody read, Func<BodyEnd> end, CancellationToken cancellation)
    {
        // A program's own object store knows only the public messages.
        if (length is not <= PutSmallObject.BytesMax || files.System is null)
            return await PutAsync(begin, read, end, cancellation);
        // The spare byte lets the last read find the end, which verifies the body.
        var (content, size) = (new byte[length.Value + 1], 0);
        while (await read(content.AsMemory(size), cancellation) is > 0 and var count)
        {
            if ((size += count) == content.Length)
                throw new FilesException(FilesError.InvalidBlock, $"the content is longer than {length} bytes");
        }
        var ended = end();
        var stored = ended.Under(begin.DataKey);
        var put = new PutSmallObject(begin, content.AsMemory(0, size), stored.Md5, stored.Notes);
        return (await files.AskAsync(put, cancellation)).Stored
            ?? await PutAsync(begin, new MemoryStream(content, 0, size).ReadAsync, () => ended, cancellation);
    }

    /// <summary>Stores a part of a multipart upload.</summary>
    public async Task<PartStored> PutPartAsync(
        BeginPart begin, ReadBody read, Func<BodyEnd> end, CancellationToken cancellation)
    {
        var id = await BeginAsync(begin, begun => begun.PartUploadId, cancellation);
        return await RunAsync(id, read, size =>
        {
            var it = end().Under(begin.DataKey);
            return new CompletePart(id, it.Md5, size) { Checksum = it.Checksum };
        }, cancellation);
    }

    /// <summary>The request itself is not cancelled, since an upload whose id never arrives could not be
    /// aborted.</summary>
    async Task<Bytes32> BeginAsync<T>(IFilesRequest<T> begin, Func<T, Bytes32> idOf, CancellationToken cancellation)
        where T : class
    {
        var begun = files.AskAsync(begin, CancellationToken.None);
        try
        {
            return idOf(await begun.WaitAsync(cancellation));
        }
        catch (OperationCanceledException)
        {
            files.Work.Run(AbandonLateAsync);
            throw;
        }

        async Task AbandonLateAsync()
        {
            await ((Task)begun.WaitAsync(files.Work.Stopping)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (begun.IsCompletedSuccessfully)
                await AbandonAsync(idOf(await begun));
        }
    }

    async Task<T> RunAsync<T>(
        Bytes32 uploadId, ReadBody read, Func<ulong, IFilesRequest<T>> complete, CancellationToken cancellation)
        where T : class
    {
        try
        {
            var size = await WriteAsync(uploadId, read, cancellation);
            return await files.AskAsync(complete(size), cancellation);
        }
        catch
        {
            await AbandonAsync(uploadId);
            throw;
        }
    }

    async Task<ulong> WriteAsync(Bytes32 uploadId, ReadBody read, CancellationToken cancellation)
    {
        ulong size = 0;
        if (await NextAsync() is not { } first)
            return 0;
        if (first.Length < FilesLimits.BlockBytes)
        {
            // The body has ended, and starting a stream would cost more than storing its only block.
            try
            {
                await StoreAsync(uploadId, 0, first, cancellation);
                return size;
            }
            finally
            {
                Leave(first);
            }
        }
        var pipeline = new BlockPipeline(files.System);
        using var answers = new SemaphoreSlim(0);
        var answered = 0;
        await pipeline.RunAsync(Source.UnfoldAsync(0u, async number =>
            {
                for (; number - answered >= InFlightMax + files.WriteWindow.Extra; answered++)
                    await answers.WaitAsync(CancellationToken.None);
                var next = number == 0 ? Task.FromResult<BodyBlock?>(first) : pipeline.HasFailed ? null : NextAsync();
                return next is not null && await pipeline.TryAsync(next) && await next is { } block
                    ? Option<(uint, (uint Number, BodyBlock Block))>.Create((number + 1, (number, block)))
                    : Option<(uint, (uint Number, BodyBlock Block))>.None;
            })
            .SelectAsyncUnordered(InFlightMax + WriteWindow.ExtraMax, async next =>
            {
                var sent = time.GetTimestamp();
                files.WriteWindow.OnSent();
                // A failure is recorded before its place is free, so that no further block is read.
                var isStored = await pipeline.TryAsync(StoreAsync(uploadId, next.Number, next.Block, cancellation));
                files.WriteWindow.OnAnswered(isStored ? time.GetElapsedTime(sent) : null);
                Leave(next.Block);
                answers.Release();
                return isStored;
            }));
        return size;

        // Null at the end of the body. A block that is returned holds a place in the buffers until it is stored.
        async Task<BodyBlock?> NextAsync()
        {
            var block = new BodyBlock();
            try
            {
                await FillAsync(uploadId, block, read, cancellation);
                if (block.Length == 0)
                {
                    block.GiveBack();
                    return null;
                }
                size += (uint)block.Length;
                if (size > FilesLimits.ObjectBytesMax)
                    throw new FilesException(FilesError.TooLarge, "the object or part is over 5 GiB");
                block.IsExtra = files.WriteWindow.TryBorrow();
                if (!block.IsExtra)
                    await buffers.EnterAsync(cancellation);
                return block;
            }
            finally
            {
                buffers.EndTurn(block);
            }
        }
    }

    void Leave(BodyBlock block)
    {
        if (block.IsExtra) files.WriteWindow.GiveBack();
        else buffers.Leave();
    }

    /// <summary>Aborts even if the client is gone. If that fails or times out, the idle timeout cleans up.</summary>
    async Task AbandonAsync(Bytes32 uploadId)
    {
        using var limit = new CancellationTokenSource(AbandonMax, time);
        try
        {
            await files.AskAsync(new AbortUpload(uploadId), limit.Token);
        }
        catch (Exception exception) when (
            exception is FilesException or TimeoutException or OperationCanceledException)
        {
            return;
        }
    }

    async Task FillAsync(Bytes32 uploadId, BodyBlock block, ReadBody read, CancellationToken cancellation)
    {
        var kept = time.GetTimestamp();
        while (block.Length < FilesLimits.BlockBytes)
        {
            if (block.Room.IsEmpty)
                await buffers.GrowAsync(block, cancellation);
            var count = await read(block.Room, cancellation);
            if (count == 0)
                return;
            block.Add(count);
            if (time.GetElapsedTime(kept) < KeepEvery)
                continue;
            await files.AskAsync(new KeepUpload(uploadId), cancellation);
            kept = time.GetTimestamp();
        }
    }

    async Task StoreAsync(Bytes32 uploadId, uint number, BodyBlock block, CancellationToken cancellation)
    {
        var store = new StoreBlock(uploadId, number, block.Bytes) { Lent = block.Lent, MayDeferVertex = true };
        while (!await TryStoreAsync(store, cancellation))
        {
            await Task.Delay(RoomPoll, time, cancellation);
            store = store with { IsRepeated = true };
        }
        // Without an answer the actor may still read the buffer.
        block.GiveBack();
    }

    /// <returns>False while striping frees space. The block keeps its place, so the body is not read on.</returns>
    async Task<bool> TryStoreAsync(StoreBlock store, CancellationToken cancellation)
    {
        try
        {
            await files.AskAsync(store, cancellation);
            return true;
        }
        catch (FilesException failed) when (failed.Code == FilesFailed.AwaitsRoom.Code)
        {
            return false;
        }
    }
}
