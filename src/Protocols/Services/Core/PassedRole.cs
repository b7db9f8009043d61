namespace QuilActors.Protocols.Services;

/// <summary>The role under which a schedule or function runs. Property names are a stored format.</summary>
sealed record PassedRole(string Name, long Serial);

/// <summary>The execution role of one version of a function.</summary>
/// <param name="Function">The ARN for which the role is assumed.</param>
sealed record VersionRole(PassedRole Role, string Function);
