namespace QuilActors.Protocols.Comms;

/// <summary>Labels for the cryptographic constructions that have had no independent review.</summary>
static class Experiments
{
    /// <summary>The diagnostic id of the Experimental attribute, which programs must suppress to opt in.</summary>
    public const string Diagnostic = "QA0001";

    /// <summary>The first line that their commands write to the error stream.</summary>
    public const string Notice = "experimental: QTR/1, QRPM/1 and PCAS-L have had no independent review";
}
