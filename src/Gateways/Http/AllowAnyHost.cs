namespace QuilActors.Gateways.Http;

/// <summary>Endpoint metadata that skips the Host check if the port listens beyond loopback. It is for endpoints that
/// reveal no secrets to unauthenticated callers.</summary>
sealed class AllowAnyHost;
