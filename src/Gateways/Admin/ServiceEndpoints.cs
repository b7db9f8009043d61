using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin API route for the services, with root permissions. Requests and responses use each service's own
/// JSON.</summary>
sealed class ServiceEndpoints(ServicesClient? services, FilesClient files) : ICommandPalette
{
    public string Name => "os";

    public IReadOnlyList<AdminHandler> Handlers => services is null ? [] :
        [ServiceRoutes.Call.HandleRaw(CallAsync)];

    async Task CallAsync(HttpContext http)
    {
        var (service, action) = (http.PathValue(ServiceRoutes.Service), http.PathValue(ServiceRoutes.Action));
        var audit = AuditedRequest.Of(http);
        audit.Describe($"{service}:{action}");
        try
        {
            var input = await ServiceGateway.ReadAsync(http.Request, http.RequestAborted);
            audit.Input = input;
            var output = (service, action) is ("iam", AccessQuestion.Operation)
                ? await new AccessExplainer(services!, files).ExplainAsync(input, http.RequestAborted)
                : await services!.RunAsync(AccessKeyOwner.Root(""), service, action, "", input, http.RequestAborted);
            audit.Output = output;
            http.Response.ContentType = "application/json; charset=utf-8";
            http.Response.Headers.CacheControl = "no-store";
            await http.Response.Body.WriteAsync(output, http.RequestAborted);
        }
        catch (Refusal refusal)
        {
            audit.Error = refusal.Code;
            var (status, code, hint) = refusal.Code switch
            {
                Refusal.Unavailable => (503, AdminErrors.Unavailable, "see `quil status`"),
                Refusal.Failed => (500, AdminErrors.Internal, "see `quil log`"),
                "QueueDoesNotExist" => (404, AdminErrors.NotFound, "see `quil queue ls`"),
                "NotFoundException" => (404, AdminErrors.NotFound, "see `quil kms ls`"),
                "NoSuchEntity" => (404, AdminErrors.NotFound, "see `quil access ls`"),
                "ResourceNotFoundException" => (404, AdminErrors.NotFound, ""),
                "KMSInvalidSignatureException" or "KMSInvalidMacException" or "InvalidCiphertextException"
                    => (400, AdminErrors.Integrity, ""),
                "ConflictException" or "QueueNameExists" or "QueueDeletedRecently" or "PurgeQueueInProgress"
                    or "AlreadyExistsException" or "DisabledException" or "KMSInvalidStateException"
                    or "EntityAlreadyExists" or "DeleteConflict" or Refusal.OverLimit
                    => (409, AdminErrors.Conflict, ""),
                _ => (400, AdminErrors.BadRequest, ""),
            };
            throw new AdminException(status, code, refusal.Message, hint);
        }
    }
}
