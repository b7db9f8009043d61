using System.Net;
using Microsoft.AspNetCore.WebUtilities;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>What a browser shows for an <see cref="AppHttpError"/>.</summary>
static class ErrorPage
{
    /// <summary>The code of the error in maintenance mode.</summary>
    public const string Maintenance = "Maintenance";

    /// <summary>Browsers ask for HTML first when they navigate. Some libraries list it after their own types.</summary>
    public static bool IsWanted(HttpRequest request)
        => request.Headers.Accept.ToString().StartsWith("text/html", StringComparison.OrdinalIgnoreCase);

    /// <param name="message">It is shown only if the request is at fault, since the others advise the operator.</param>
    public static string Of(int status, string code, string message, string requestId, DeployedApp? app)
    {
        var isOutage = status is >= 500 or 429;
        if (isOutage && app?.Pages?.GetValueOrDefault(code == Maintenance ? AppPages.Maintenance : AppPages.Error)
            is { } own)
            return own;
        var (title, text) = code == Maintenance ? ("Down for maintenance", "This site will be back soon.")
            : isOutage ? ("Temporarily unavailable", "This site cannot respond right now. Please try again later.")
            : (ReasonPhrases.GetReasonPhrase(status), $"The cause: {message.TrimEnd('.')}.");
        return $$"""
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>{{title}}</title>
            <style>body { font: 1.1rem/1.5 system-ui, sans-serif; max-width: 34rem; margin: 20vh auto 0; padding: 1rem }
            </style>
            <h1>{{title}}</h1>
            <p>{{WebUtility.HtmlEncode(text)}}</p>
            <p><small>{{status}} {{WebUtility.HtmlEncode($"{code}, request {requestId}")}}</small></p>
            </html>

            """;
    }
}
