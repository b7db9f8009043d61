using QuilActors.Protocols.Lookups;

namespace QuilActors.Client.Endpoints;

/// <summary>An endpoint that also carries the messages of oblivious lookups.</summary>
interface ILookupEndpoint
{
    Task<byte[]> ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel);
}
