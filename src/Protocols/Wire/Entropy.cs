namespace QuilActors.Protocols.Wire;

/// <summary>A source of cryptographically secure random bytes. A simulation derives them from its seed.</summary>
public delegate byte[] Entropy(int bytes);
