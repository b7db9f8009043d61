namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>A client connection that records what its client was allowed and denied.</summary>
interface IAuditedLine
{
    /// <param name="user">Null if the client is not authenticated.</param>
    void Record(string? user, string? keyId, string action, string resource, bool isAllowed);
}
