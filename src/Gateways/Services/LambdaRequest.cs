using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Services;

/// <summary>An authenticated request to the Lambda API.</summary>
sealed class LambdaRequest(AwsRequest request, LambdaRoute route, AccessKeyOwner user, byte[] body)
{
    public const string TooLarge = "RequestTooLargeException", Throttled = "TooManyRequestsException";

    public HttpContext Http => request.Http;

    public LambdaRoute Route => route;

    public AccessKeyOwner User => user;

    public byte[] Body => body;

    /// <summary>The parameters from body, query and path. The body of an invocation is its payload instead.</summary>
    public Input Input { get; } = Merge(request, route, route.Action == LambdaRoute.Invoke ? [] : body);

    /// <summary>Not the gateway's response timeout, because compiling and running have longer limits.</summary>
    public CancellationToken Aborted => Http.RequestAborted;

    /// <summary>The ARN of the event source mapping that it is about. Policies may name that or its function.</summary>
    public string? Mapping { get; set; }

    /// <param name="implied">See <see cref="PolicyRequest.ImpliedResource"/>.</param>
    public void Authorize(string action, string resource, RequestKeys? keys = null, string? implied = null)
    {
        var asked = new PolicyRequest(user.Requester, "lambda:" + action, resource, keys?.For("lambda:" + action));
        if (!PolicyEngine.JudgeOwn(asked with { Mapping = Mapping, ImpliedResource = implied }).IsAllowed)
            throw new Refusal(Refusal.Denied, Policy.Denial(user.User, asked.Action, Mapping ?? resource));
    }

    /// <summary>For the new target of a mapping, which a right on the mapping does not cover.</summary>
    public void AuthorizeTarget(string resource)
    {
        if (user.Denial("lambda:" + route.Action, resource) is { } denial)
            throw new Refusal(Refusal.Denied, denial);
    }

    /// <summary>For a secondary action, which needs no Allow of its own.</summary>
    public void RequireNotDenied(string action, string resource)
    {
        if (user.Judge("lambda:" + action, resource) == PolicyDecision.Deny)
            throw new Refusal(Refusal.Denied, Policy.Denial(user.User, "lambda:" + action, resource));
    }

    public async Task RespondAsync(int status, ReadOnlyMemory<byte> json = default)
    {
        Http.Response.StatusCode = status;
        if (status == StatusCodes.Status204NoContent)
            return;
        (Http.Response.ContentType, Http.Response.ContentLength) = ("application/json", json.Length);
        await Http.Response.Body.WriteAsync(json, Aborted);
    }

    static Input Merge(AwsRequest request, LambdaRoute route, byte[] body)
    {
        var fields = RestParameters.Read(request, body);
        foreach (var (name, value) in route.PathParameters(request))
            fields[name] = value;
        return Input.Parse(Answer.Utf8(fields));
    }
}
