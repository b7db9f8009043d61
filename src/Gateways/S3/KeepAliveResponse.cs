using System.Text;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.S3;

/// <summary>Keeps the response to a long operation alive by sending whitespace until it is done. As in S3, a later
/// error then appears in the body.</summary>
/// <param name="every">The keep-alive interval.</param>
/// <param name="time">Measures it.</param>
sealed class KeepAliveResponse(TimeSpan every, TimeProvider time)
{
    static readonly byte[] _space = " "u8.ToArray();

    /// <param name="request">The request to answer.</param>
    /// <param name="work">Produces the response document.</param>
    public async Task SendAsync(S3Request request, Func<Task<byte[]>> work)
    {
        var (running, response) = (work(), request.Http.Response);
        while (!await EndsSoonAsync(running))
        {
            if (!response.HasStarted)
            {
                response.ContentType = S3Xml.ContentType;
                await response.Body.WriteAsync(Encoding.UTF8.GetBytes(S3Xml.Declaration), request.Aborted);
            }
            await response.Body.WriteAsync(_space, request.Aborted);
            await response.Body.FlushAsync(request.Aborted);
        }
        if (!response.HasStarted)
        {
            await S3Xml.SendAsync(request.Http, await running);
            return;
        }
        var document = await ResultAsync(request, running);
        await response.Body.WriteAsync(document.AsMemory(S3Xml.Declaration.Length), request.Aborted);
    }

    async Task<bool> EndsSoonAsync(Task running)
    {
        using var ended = new CancellationTokenSource();
        var first = await Task.WhenAny(running, Task.Delay(every, time, ended.Token));
        await ended.CancelAsync();
        return first == running;
    }

    static async Task<byte[]> ResultAsync(S3Request request, Task<byte[]> running)
    {
        try
        {
            return await running;
        }
        catch (Exception exception) when (S3Error.From(exception) is { } error)
        {
            AuditedRequest.Of(request.Http).Error = error.Code;
            return S3Xml.Error(request.Http, error);
        }
    }
}
