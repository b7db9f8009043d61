namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>A client connection that knows its address and transport, which policy conditions test.</summary>
interface IHasOrigin
{
    RequestContext? Origin { get; }
}
