using System.IO.Pipelines;
using System.Runtime.ExceptionServices;

namespace QuilActors.Gateways.Apps;

/// <summary>Connects what writes a stream to what reads one.</summary>
static class StreamPipe
{
    /// <summary>It ends once both have ended, and throws the failure of the one that failed first.</summary>
    public static async Task RunAsync(Func<Stream, Task> write, Func<Stream, Task> read)
    {
        var pipe = new Pipe();
        Exception? first = null;
        await Task.WhenAll(
            EndAsync(() => write(pipe.Writer.AsStream(leaveOpen: true)), pipe.Writer.CompleteAsync),
            EndAsync(() => read(pipe.Reader.AsStream(leaveOpen: true)), pipe.Reader.CompleteAsync));
        if (first is not null)
            ExceptionDispatchInfo.Throw(first);

        async Task EndAsync(Func<Task> side, Func<Exception?, ValueTask> complete)
        {
            try
            {
                await side();
                await complete(null);
            }
            catch (Exception failure)
            {
                Interlocked.CompareExchange(ref first, failure, null);
                await complete(failure);
            }
        }
    }
}
