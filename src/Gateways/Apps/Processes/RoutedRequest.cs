using QuilActors.Actors.Apps;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>What requests need to reach the instances of process apps.</summary>
sealed record ProcessNetwork(AppDirectory Directory, Func<ValueTask<IProcessRouter>> RouterAsync, MemberHttp Members);

/// <summary>Sends one request to a web instance on this node or another, and tries again only if no app has seen it.
/// The instance stays in use until this is disposed.</summary>
sealed class RoutedRequest(ProcessNetwork network, DeployedApp app) : HttpMessageHandler
{
    /// <summary>The <see cref="MemberHttp"/> service, and its header with the app's name, serial and target.</summary>
    public const string Service = "app", AppHeader = "x-quil-app";

    /// <summary>Carries <see cref="Instance"/> to another machine.</summary>
    public const string InstanceHeader = "x-quil-instance";

    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(60);

    IInstanceUse? _use;
    HttpResponseMessage? _response;

    /// <summary>Null for where the app's URL leads.</summary>
    public ServicePort? Target { get; init; }

    /// <summary>Null if any instance may take it.</summary>
    public Affinity? Affinity { get; init; }

    /// <summary>The number of the instance that its affinity has chosen, here or on the member that routed it.
    /// </summary>
    public int? Instance { get; set; }

    /// <summary>Whether another member has routed it here. It is never forwarded twice.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>Whether the node itself sends it. It may then reach a trigger's path, and has its own time limit.
    /// </summary>
    public bool IsEvent { get; init; }

    /// <summary>How long the app may take to begin its response. <c>limits.time</c> can only raise it.</summary>
    public TimeSpan TimeLimit => app.Manifest.Limits.Time is var own && own > ResponseTimeout ? own : ResponseTimeout;

    /// <summary>Null unless a client has sent it to this node.</summary>
    public RequestNotes? Notes { get; set; }

    /// <summary>Null if the app has responded.</summary>
    public ProcessFailure? Failure { get; private set; }

    /// <summary>A streaming call may wait long for its first message, and its client sets the deadline.</summary>
    public bool IsGrpc { get; init; }

    TimeSpan OwnTimeout => IsEvent || IsGrpc ? Timeout.InfiniteTimeSpan : TimeLimit;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (ProcessRoute? route = null; ;)
        {
            route = await RouteAsync(route, cancellationToken);
            (_use, Instance, Failure) = (route.Local, route.Instance, null);
            Notes?.Server = route.Member;
            try
            {
                _response = await (_use is null
                    ? ForwardAsync(route.Member, request, cancellationToken)
                    : SendHereAsync((InstanceLink)_use.Link, request, cancellationToken));
                if (IsGrpc)
                    Grpc.ReportBreaks(_response, () => Notes?.LateError = nameof(CallOutcome.RunnerLost));
                return _response;
            }
            catch (Exception e) when (e is ProcessFailure or HttpRequestException or TimeoutException)
            {
                Failure = ProcessFailure.Of(e);
                if (IsForwarded || !Failure.IsUnsent)
                    throw Failure;
                Interlocked.Exchange(ref _use, null)?.Dispose();
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        _response?.Dispose();
        Interlocked.Exchange(ref _use, null)?.Dispose();
        base.Dispose(disposing);
    }

    async ValueTask<ProcessRoute> RouteAsync(ProcessRoute? failed, CancellationToken cancel)
    {
        try
        {
            var router = await network.RouterAsync();
            return !IsForwarded ? await router.RouteAsync(app, failed, cancel, Target?.Service, Affinity)
                : router.TryEnter(app, Target?.Service, Instance) is { } local ? new ProcessRoute(local, default)
                : throw new Refusal(Refusal.Unavailable, "the member has no ready instance");
        }
        catch (Exception e) when (e is Refusal or OperationCanceledException)
        {
            var cause = e is Refusal ? e.Message : "no instance became ready in time";
            throw Failure = new ProcessFailure(
                e is Refusal { Code: Refusal.OverLimit } ? CallOutcome.TooManyRequests : CallOutcome.Unavailable,
                Failure is null ? cause : $"{cause} (the last attempt: {Failure.Message})");
        }
        finally
        {
            Notes?.EndWait();
        }
    }

    async Task<HttpResponseMessage> SendHereAsync(
        InstanceLink link, HttpRequestMessage request, CancellationToken cancel)
    {
        // A deploy may have added the trigger since the request was admitted.
        if (!IsEvent && network.Directory.Find(app.Name) is { } live
            && TriggerPaths.IsReserved(live.Manifest, request.Method.Method, request.RequestUri!.PathAndQuery))
            return new HttpResponseMessage(System.Net.HttpStatusCode.Forbidden);
        return WithoutNodeHeaders(await link.SendAsync(Target?.Port, request, OwnTimeout, cancel));
    }

    async Task<HttpResponseMessage> ForwardAsync(Bytes32 member, HttpRequestMessage request, CancellationToken cancel)
    {
        request.Headers.TryAddWithoutValidation(AppHeader, $"{app.Name} {app.Serial} {Target}".TrimEnd());
        if (Instance is not null)
            request.Headers.TryAddWithoutValidation(InstanceHeader, $"{Instance}");
        // A body that can be read only once waits until the member has connected to its instance.
        if (Http1Client.IsStreamed(request))
            request.Headers.ExpectContinue = true;
        try
        {
            var response = await network.Members.SendAsync(member, Service, request, OwnTimeout, cancel);
            if (ProcessFailure.In(response) is not { } failure)
                return WithoutNodeHeaders(response);
            response.Dispose();
            throw failure;
        }
        finally
        {
            request.Headers.Remove(AppHeader);
            if (Instance is not null)
                request.Headers.Remove(InstanceHeader);
            request.Headers.ExpectContinue = null;
        }
    }

    /// <summary>A host's response is trusted no more than an app's.</summary>
    static HttpResponseMessage WithoutNodeHeaders(HttpResponseMessage response)
    {
        while (NodeHeaderIn(response) is { } name)
            response.Headers.Remove(name);
        return response;
    }

    static string? NodeHeaderIn(HttpResponseMessage response)
    {
        foreach (var (name, _) in response.Headers.NonValidated)
        {
            if (ProxyHeaders.IsOfNode(name))
                return name;
        }
        return null;
    }
}
