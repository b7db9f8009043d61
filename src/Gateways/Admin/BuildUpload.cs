using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The body of <see cref="AppProcessRoutes.Deploy"/>: a build, and then its files.</summary>
static class BuildUpload
{
    const int BoundaryCharsMax = 70, PartBufferBytes = 64 << 10;

    public static async Task<ProcessBuild> ReadBuildAsync(HttpContext http, Stream json)
        => await AdminRequest.ReadJsonAsync(
            json, AppProcessRoutes.Check.Request, AppProcessRoutes.RequestBytesMax, http.RequestAborted) is { } build
            && build.IsComplete() ? build
                : throw AdminException.BadRequest("a build is a JSON object with name and process, and without nulls");

    /// <param name="use">Gets the build, and a function that yields each further part, and then null.</param>
    public static async Task<AppUpdate> ReadAsync(
        HttpContext http, Func<ProcessBuild, Func<Task<UploadPart?>>, Task<AppUpdate>> use)
    {
        var malformed = AdminException.BadRequest("the body must be multipart/form-data that begins with `build`");
        var boundary = HeaderUtilities.RemoveQuotes(http.Request.GetTypedHeaders().ContentType?.Boundary ?? "");
        if (boundary.Length is 0 or > BoundaryCharsMax)
            throw malformed;
        var parts = new MultipartReader(boundary.Value!, http.Request.Body, PartBufferBytes);
        try
        {
            return await NextAsync() is { Name: AppProcessRoutes.BuildPart } first
                ? await use(await ReadBuildAsync(http, first.Content), NextAsync) : throw malformed;
        }
        catch (Exception refused) when (refused is Refusal or AdminException { Status: 409 })
        {
            // A client that is still sending would see a broken connection instead of the cause.
            await http.Request.Body.DrainAsync(http.RequestAborted);
            throw;
        }

        async Task<UploadPart?> NextAsync()
        {
            try
            {
                return await parts.ReadNextSectionAsync(http.RequestAborted) is { } part
                    ? new($"{part.GetContentDispositionHeader()?.Name}".Trim('"'), part.Body) : null;
            }
            catch (Exception fault) when (fault is IOException or InvalidDataException)
            {
                throw malformed;
            }
        }
    }
}
