using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A service that runs PostgreSQL.</summary>
/// <param name="Image">Its name in a registry.</param>
/// <param name="Major">The major version.</param>
/// <param name="Platform">That of its image, as in <c>linux-x64</c>.</param>
/// <param name="Upgraded">The time of the app's upgrade that can be undone; absent if there is none.</param>
sealed record AppPostgresView(string App, string Service, string Image, int Major, string Platform, Instant? Upgraded);
