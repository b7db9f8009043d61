using Microsoft.Extensions.Logging;

namespace QuilActors.Gateways;

/// <summary>The gateways' log messages, ids 700 to 799.</summary>
static partial class Log
{
    [LoggerMessage(700, LogLevel.Error, "request {RequestId} failed")]
    public static partial void RequestFailed(ILogger logger, string requestId, Exception exception);

    [LoggerMessage(750, LogLevel.Warning, "the order of a certificate for {Host} failed: {Error}")]
    public static partial void OrderFailed(ILogger logger, string host, string error);

    [LoggerMessage(753, LogLevel.Warning, "the CA did not say when to renew the certificate for {Host}: {Error}")]
    public static partial void AdviceFailed(ILogger logger, string host, string error);

    [LoggerMessage(751, LogLevel.Error, "the renewal of certificates failed, and will be repeated")]
    public static partial void RenewalFailed(ILogger logger, Exception exception);

    [LoggerMessage(752, LogLevel.Warning, "the stolen {Subject} is not revoked: {Error}")]
    public static partial void RevocationFailed(ILogger logger, string subject, string error);
}
