namespace QuilActors.Protocols.Vdf;

/// <summary>The prover's self-checks failed repeatedly, which indicates a faulty processor or memory.</summary>
sealed class VdfFaultException(string message) : Exception(message);
