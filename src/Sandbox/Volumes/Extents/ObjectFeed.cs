using System.Text;
using System.Threading.Channels;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The node's side of <see cref="ObjectFetcher"/>. Each request is a line with a key. The answers come in the
/// same order, each as a length or a failure, and a chunk.</summary>
static class ObjectFeed
{
    public const int Damaged = -1, Unavailable = -2, OutOfReach = -3;

    /// <summary>Ends with the helper. That bounds the open requests.</summary>
    public static async Task RunAsync(Stream socket, Func<string, Task<ReadOnlyMemory<byte>>> read)
    {
        var answers = Channel.CreateUnbounded<Task<(int, ReadOnlyMemory<byte>)>>();
        await using (socket)
            await Task.WhenAll(ReceiveAsync(), SendAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ReceiveAsync()
        {
            using var keys = new StreamReader(socket, Encoding.Latin1, leaveOpen: true);
            try
            {
                while (await keys.ReadLineAsync() is { } key)
                    answers.Writer.TryWrite(ReadAsync(key));
            }
            finally
            {
                answers.Writer.Complete();
            }
        }

        async Task SendAsync()
        {
            await foreach (var answer in answers.Reader.ReadAllAsync())
            {
                var (length, chunk) = await answer;
                await socket.WriteAsync(BitConverter.GetBytes(length));
                await socket.WriteAsync(chunk);
            }
        }

        async Task<(int, ReadOnlyMemory<byte>)> ReadAsync(string key)
        {
            try
            {
                var chunk = await read(key);
                return chunk.Length <= RecordChunk.BytesMax ? (chunk.Length, chunk) : (Damaged, default);
            }
            catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
            {
                return (damage.MayBeTemporary ? OutOfReach : Damaged, default);
            }
            catch (Exception)
            {
                return (Unavailable, default);
            }
        }
    }
}
