using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Services;

/// <summary>Maps the codes of the registry and the other services to those that Lambda clients know.</summary>
static class LambdaErrors
{
    public static (string Code, int Status) NameOf(string code) => code switch
    {
        FunctionNames.NotFound or AppRows.NoSuchApp or AppRows.NoSuchVersion => (FunctionNames.NotFound, 404),
        FunctionNames.Conflict or AppCalls.AppExists or AppCalls.RevisionChanged or AppCalls.Conflict
            => (FunctionNames.Conflict, 409),
        FunctionNames.PreconditionFailed => (code, 412),
        LambdaRequest.TooLarge => (code, 413),
        LambdaRequest.Throttled => (code, 429),
        "InvalidRequestContentException" => (code, 400),
        Refusal.Unavailable => ("ServiceException", 503),
        Refusal.Failed => ("ServiceException", 500),
        _ => ("InvalidParameterValueException", 400),
    };
}
