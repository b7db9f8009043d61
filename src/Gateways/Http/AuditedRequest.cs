using QuilActors.Actors.Audit;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Http;

/// <summary>A request feature that collects the audit record of an HTTP request. Gateways fill it in as they learn who
/// asks for what. The record of a change is stored before the response starts.</summary>
sealed class AuditedRequest(HttpContext http, AuditTrail? trail, string id)
{
    const string Aborted = "Aborted";

    string _kind = AuditKinds.Data, _resource = "";
    string? _recordedResult;

    public string Id => id;

    public string Action { get; private set; } = "Unknown";

    /// <summary>As in <see cref="Call.User"/>. Set it only once the signature has been verified.</summary>
    public string? User { get; set; }

    public string? AccessKeyId { get; set; }

    /// <summary>The JSON of the request, from which <see cref="AuditNames"/> picks.</summary>
    public ReadOnlyMemory<byte> Input { get; set; }

    /// <summary>The same for the response.</summary>
    public ReadOnlyMemory<byte> Output { get; set; }

    /// <summary>The error's code. Messages are not recorded, because they may quote the request.</summary>
    public string? Error { get; set; }

    /// <summary>For a denial whose status is neither 401 nor 403.</summary>
    public bool IsDenied { get; set; }

    public bool IsChange => _kind == AuditKinds.Change;

    string Principal => http.Features.Get<AdminCaller>()?.Name ?? AuditNames.PrincipalOf(User);

    /// <param name="trail">Null records nothing.</param>
    public static AuditedRequest Begin(HttpContext http, AuditTrail? trail, string id)
    {
        var request = new AuditedRequest(http, trail, id);
        http.Features.Set(request);
        return request;
    }

    public static AuditedRequest Of(HttpContext http) => http.Features.Get<AuditedRequest>() ?? Begin(http, null, "");

    /// <param name="kind">The log if it succeeds; by default that of the operation with this name.</param>
    public void Describe(string action, string resource = "", string? kind = null)
    {
        (Action, _resource, _kind) = (action, resource, kind ?? AuditKinds.Of(action));
        if (IsChange && trail is not null)
            http.Response.OnStarting(FinishAsync);
    }

    /// <summary>Adds <c>field=value</c> pairs that are neither in the URL nor in <see cref="Input"/>.</summary>
    public void Note(string fields) => _resource = $"{_resource} {fields}".TrimStart();

    /// <summary>Records a request for data as a change, because it overrides a protection.</summary>
    public void NoteOverride(string field)
    {
        if (!IsChange)
            Describe(Action, $"{_resource} {field}", AuditKinds.Change);
    }

    /// <summary>Records one of the items of a request that have results of their own.</summary>
    public void AddItem(string resource, string result)
        => trail?.Add(RecordOf(AuditKinds.After(_kind, result), Action, resource, result));

    /// <summary>Records the request. It gets a second record only if it fails after its response has started.</summary>
    public Task FinishAsync()
    {
        if (trail is null || (_recordedResult is not null && (Error is null || Error == _recordedResult)))
            return Task.CompletedTask;
        var status = http.Response.StatusCode;
        _recordedResult = Error ?? (status >= 400 ? $"{status}"
            : http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted ? Aborted : AuditRecord.Ok);
        var isUnknown = status is < 400 or >= 500 && Principal != AuditRecord.Anonymous;
        var kind = IsDenied || status is 401 or 403 || Error == Refusal.Denied ? AuditKinds.Denied
            : AuditKinds.After(_kind, mayHaveEffect: _recordedResult == AuditRecord.Ok || isUnknown);
        if (!trail.Keeps(kind))
            return Task.CompletedTask;
        var resource = AuditNames.In(Input.Span, kind == AuditKinds.Data ? [] : Output.Span, _resource);
        trail.Add(RecordOf(kind, Action, resource, _recordedResult));
        return kind == AuditKinds.Change ? trail.FlushAsync(kind) : Task.CompletedTask;
    }

    AuditRecord RecordOf(string kind, string action, string resource, string result)
        => new(kind, Principal, action, resource, result)
        {
            Source = ClientContext.PeerOf(http).SourceIp ?? "",
            AccessKeyId = AuditNames.KeyIdOf(AccessKeyId),
            RequestId = id,
        };
}
