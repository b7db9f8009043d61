namespace QuilActors.Gateways.Http;

/// <summary>A declared route with the code that serves it. It is also the metadata of the route's endpoint.</summary>
sealed record AdminHandler(AdminRoute Route, RequestDelegate Handle)
{
    /// <summary>Null for probes, sessions and other routes outside the palettes.</summary>
    public string? Palette { get; init; }

    /// <summary>Throws if the node lacks the feature. It runs before the check of <c>--allow-write</c>, which would not
    /// help then.</summary>
    public Action? RequireFeature { get; init; }

    /// <summary>What the request's route needs. A request without a declared right needs an administrator.</summary>
    public static AdminRight RightOf(HttpContext http)
        => Of(http)?.Route.Right ?? http.GetEndpoint()?.Metadata.GetMetadata<AdminRight>() ?? AdminRight.Admin;

    public static AdminHandler? Of(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<AdminHandler>();
}

/// <summary>Binds handlers to routes. The compiler checks their results against the declarations.</summary>
static class AdminHandlers
{
    public static AdminHandler Handle<T>(this AdminRoute<T> route, Func<HttpContext, Task<T>> handle) => new(
        route, async http => await AdminReply.JsonAsync(http, await handle(http), route.Response, route.Statuses[0]));

    public static AdminHandler Handle<T>(this AdminRoute<T> route, Func<HttpContext, T> handle)
        => new(route, http => AdminReply.JsonAsync(http, handle(http), route.Response, route.Statuses[0]));

    /// <summary>For a handler that writes the response itself: a stream, no body, or one of several types.</summary>
    public static AdminHandler HandleRaw(this AdminRoute route, RequestDelegate handle) => new(route, handle);
}
