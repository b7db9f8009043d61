using QuilActors.Protocols.Files.Buckets;

namespace QuilActors.Gateways.Sparql;

/// <summary>The request feature for a user who authenticated with an access key. An administrator has none.</summary>
interface IGraphUser
{
    string UserId { get; }

    /// <summary>The user's current rights; for a request that reads, with the buckets that they may list.</summary>
    Task<GraphRights> RightsAsync(bool reads);
}
