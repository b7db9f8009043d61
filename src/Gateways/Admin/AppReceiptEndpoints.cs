using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin route that verifies the receipt of an app's call.</summary>
sealed class AppReceiptEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-receipts";

    public IReadOnlyList<PaletteCommand> Commands
        => [context.AppRoute("quil app verify", HttpMethods.Post, "app-calls/{call}/verify", VerifyAsync)];

    static async Task VerifyAsync(HttpContext http, AppPlatform platform)
    {
        var call = $"{http.Request.RouteValues["call"]}";
        var view = await platform.Client.VerifyAsync(call, http.RequestAborted)
            ?? throw new AdminException(404, AdminErrors.NotFound, $"there is no receipt for the call {call}",
                "receipts need `receipts = on` in app.conf, and expire after a day");
        await AdminReply.JsonAsync(http, view, AppReceiptJson.Default.AppVerificationView);
    }
}
