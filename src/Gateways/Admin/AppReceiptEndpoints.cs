using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin route that verifies the receipt of an app's call.</summary>
sealed class AppReceiptEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-receipts";

    public IReadOnlyList<AdminHandler> Handlers => [AppCallRoutes.Verify.Handle(context, VerifyAsync)];

    static async Task<AppVerificationView> VerifyAsync(HttpContext http, AppPlatform platform)
    {
        var call = http.PathValue(AppCallRoutes.CallId);
        return await platform.Client.VerifyAsync(call, http.RequestAborted)
            ?? throw new AdminException(404, AdminErrors.NotFound, $"there is no receipt for the call {call}",
                "receipts need `receipts = on` in app.conf, and expire after a day");
    }
}
