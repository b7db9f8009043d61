using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Services;

/// <summary>An operation of Lambda's REST API, and the status of its success.</summary>
/// <param name="Path">Without the leading API date. A segment in braces is a parameter.</param>
sealed record LambdaRoute(string Method, string Path, string Action, int Status = 200)
{
    public const string Invoke = "Invoke";

    const string Function = "functions/{FunctionName}", Mappings = "event-source-mappings";

    static readonly LambdaRoute[] All =
    [
        new("POST", Function + "/invocations", Invoke),
        new("POST", "functions", "CreateFunction", 201),
        new("GET", "functions", "ListFunctions"),
        new("GET", Function, "GetFunction"),
        new("DELETE", Function, "DeleteFunction", 204),
        new("PUT", Function + "/code", "UpdateFunctionCode"),
        new("GET", Function + "/configuration", "GetFunctionConfiguration"),
        new("PUT", Function + "/configuration", "UpdateFunctionConfiguration"),
        new("POST", Function + "/versions", "PublishVersion", 201),
        new("GET", Function + "/versions", "ListVersionsByFunction"),
        new("POST", Function + "/aliases", "CreateAlias", 201),
        new("GET", Function + "/aliases", "ListAliases"),
        new("GET", Function + "/aliases/{Name}", "GetAlias"),
        new("PUT", Function + "/aliases/{Name}", "UpdateAlias"),
        new("DELETE", Function + "/aliases/{Name}", "DeleteAlias", 204),
        new("POST", Function + "/url", "CreateFunctionUrlConfig", 201),
        new("GET", Function + "/url", "GetFunctionUrlConfig"),
        new("PUT", Function + "/url", "UpdateFunctionUrlConfig"),
        new("DELETE", Function + "/url", "DeleteFunctionUrlConfig", 204),
        new("GET", Function + "/urls", "ListFunctionUrlConfigs"),
        new("POST", Function + "/policy", "AddPermission", 201),
        new("GET", Function + "/policy", "GetPolicy"),
        new("DELETE", Function + "/policy/{StatementId}", "RemovePermission", 204),
        new("GET", Function + "/code-signing-config", "GetFunctionCodeSigningConfig"),
        new("GET", Function + "/concurrency", "GetFunctionConcurrency"),
        new("GET", "tags/{FunctionName}", "ListTags"),
        new("POST", "tags/{FunctionName}", "TagResource", 204),
        new("DELETE", "tags/{FunctionName}", "UntagResource", 204),
        new("POST", Mappings, "CreateEventSourceMapping", 202),
        new("GET", Mappings, "ListEventSourceMappings"),
        new("GET", Mappings + "/{UUID}", "GetEventSourceMapping"),
        new("PUT", Mappings + "/{UUID}", "UpdateEventSourceMapping", 202),
        new("DELETE", Mappings + "/{UUID}", "DeleteEventSourceMapping", 202),
    ];

    readonly string[] _segments = Path.Split('/');

    /// <summary>Code arrives in base64, which adds a third.</summary>
    public int BodyBytesMax => Action switch
    {
        Invoke => AppLimits.MessageBytesMax,
        "CreateFunction" or "UpdateFunctionCode" => AppLimits.ZipBytesMax / 3 * 4 + (1 << 20),
        _ => 256 << 10,
    };

    /// <exception cref="Refusal">The operation is not supported.</exception>
    public static LambdaRoute Of(AwsRequest request)
    {
        var path = SegmentsOf(request);
        return Array.Find(All, route => route.Method == request.Method && route._segments.Length == path.Length
            && route._segments.Zip(path).All(pair => pair.First[0] == '{' || pair.First == pair.Second))
            ?? throw Refusal.UnknownAction($"{request.Method} {request.Signed.Path}");
    }

    public IEnumerable<KeyValuePair<string, string>> PathParameters(AwsRequest request)
        => from pair in _segments.Zip(SegmentsOf(request))
           where pair.First[0] == '{'
           select KeyValuePair.Create(pair.First[1..^1], Uri.UnescapeDataString(pair.Second));

    static string[] SegmentsOf(AwsRequest request)
        => [.. request.Signed.Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Skip(1)];
}
