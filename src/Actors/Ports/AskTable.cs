using QuilActors.Protocols.Services;

namespace QuilActors.Actors.Ports;

/// <summary>Sends a call to the service table. A failure is an answer, not an exception.</summary>
delegate Task<Answer> AskTable(Call call, CancellationToken cancel = default);
