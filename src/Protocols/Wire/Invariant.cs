using System.Diagnostics.CodeAnalysis;

namespace QuilActors.Protocols.Wire;

/// <summary>Assertions that are also checked in Release builds. A failure is a bug and stops the actor, so untrusted
/// input must never be able to trigger one.</summary>
static class Invariant
{
    /// <exception cref="InvariantBrokenException">The condition is false.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, string whatMustHold)
    {
        if (!condition)
            throw new InvariantBrokenException(whatMustHold);
    }
}

/// <summary>Thrown by <see cref="Invariant.Require"/>; the message says what must hold.</summary>
sealed class InvariantBrokenException(string whatMustHold)
    : Exception($"broken invariant: {whatMustHold}");
