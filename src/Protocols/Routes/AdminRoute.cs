using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Routes;

/// <summary>The declaration of an admin route. Routing, the permission check, <c>quil palette ls</c>, the OpenAPI
/// document and the command line's client all read it. The derived types add JSON bodies.</summary>
record AdminRoute
{
    public const string Prefix = "/api/v1/";

    readonly JsonSerializerContext[] _json;

    /// <param name="line">The method and the path, which is below <see cref="Prefix"/> unless it begins with a slash.
    /// </param>
    /// <param name="json">The contexts that have the types of the bodies.</param>
    public AdminRoute(string line, string summary, params JsonSerializerContext[] json)
    {
        var words = line.Split(' ');
        (Method, Path, Summary, _json) = (words[0], words[1][0] == '/' ? words[1] : Prefix + words[1], summary, json);
        IsDataAccess = Method is "GET" or "HEAD";
    }

    public string Method { get; }

    /// <summary>A route template, such as <c>/api/v1/frames/{number}</c>.</summary>
    public string Path { get; }

    public string Summary { get; }

    public string Remark { get; init; } = "";

    /// <summary>The commands that use the route, such as <c>quil actor tree</c>.</summary>
    public string Commands { get; init; } = "";

    public AdminRight Right { get; init; } = AdminRight.Admin;

    /// <summary>It reads, or handles users' data, so the audit log does not record it as a change. This is the default
    /// for GET, which an administrator's exports override.</summary>
    public bool IsDataAccess { get; init; }

    public RouteParameter[] Parameters { get; init; } = [];

    /// <summary>The statuses of responses other than errors. The first is the usual one.</summary>
    public int[] Statuses { get; init; } = [200];

    /// <summary>Request bodies beside the one that a derived type names.</summary>
    public RouteBody[] Accepts { get; init; } = [];

    /// <summary>Response bodies beside those that a derived type names.</summary>
    public RouteBody[] Produces { get; init; } = [];

    /// <summary>A client waits for the response as long as the node is alive, instead of timing out.</summary>
    public bool IsLongRunning { get; init; }

    /// <summary>The values that a client has given to parameters, in its copy of the declaration. See
    /// <see cref="RouteArguments"/>.</summary>
    public (string Name, string Value)[] Arguments { get; init; } = [];

    public virtual IEnumerable<RouteBody> Requests => Accepts;

    public virtual IEnumerable<RouteBody> Responses => Produces;

    /// <summary>Resolved on use, because building the contracts of all routes would slow down every start.</summary>
    public JsonTypeInfo ContractOf(Type type)
    {
        var contract = _json.Select(json => json.GetTypeInfo(type)).FirstOrDefault(static one => one is not null);
        Invariant.Require(contract is not null, "a route names the JSON contexts of its bodies");
        return contract;
    }

    public sealed override string ToString() => $"{Method} {Path}";
}

/// <summary>A route that responds with one JSON value.</summary>
record AdminRoute<TResponse> : AdminRoute
{
    public AdminRoute(string line, string summary, params JsonSerializerContext[] json)
        : base(line, summary, json)
    {
    }

    public JsonTypeInfo<TResponse> Response => (JsonTypeInfo<TResponse>)ContractOf(typeof(TResponse));

    public override IEnumerable<RouteBody> Responses => [.. Produces, RouteBody.Json<TResponse>()];
}

/// <summary>A route that takes one JSON value, and responds with one.</summary>
sealed record AdminRoute<TRequest, TResponse> : AdminRoute<TResponse>
{
    public AdminRoute(string line, string summary, params JsonSerializerContext[] json)
        : base(line, summary, json)
    {
    }

    public int RequestBytesMax { get; init; } = 4 << 10;

    /// <summary>The JSON fields without which the handler refuses the request.</summary>
    public string[] RequiredFields { get; init; } = [];

    public JsonTypeInfo<TRequest> Request => (JsonTypeInfo<TRequest>)ContractOf(typeof(TRequest));

    public override IEnumerable<RouteBody> Requests
        => [.. Accepts, RouteBody.Json<TRequest>() with { RequiredFields = RequiredFields }];
}

/// <summary>A route that responds with a stream of JSON Lines.</summary>
record LinesRoute<TLine> : AdminRoute
{
    public LinesRoute(string line, string summary, params JsonSerializerContext[] json)
        : base(line, summary, json)
    {
    }

    public JsonTypeInfo<TLine> Line => (JsonTypeInfo<TLine>)ContractOf(typeof(TLine));

    public override IEnumerable<RouteBody> Responses => [.. Produces, RouteBody.Lines<TLine>()];
}

/// <summary>A route that responds with one JSON value, unless a parameter asks for a stream.</summary>
sealed record FeedRoute<TResponse, TLine> : LinesRoute<TLine>
{
    public FeedRoute(string line, string summary, params JsonSerializerContext[] json)
        : base(line, summary, json)
        => Produces = [RouteBody.Json<TResponse>()];

    public JsonTypeInfo<TResponse> Response => (JsonTypeInfo<TResponse>)ContractOf(typeof(TResponse));
}
