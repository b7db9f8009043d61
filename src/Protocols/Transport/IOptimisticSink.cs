namespace QuilActors.Protocols.Transport;

/// <summary>A sink that may be opened before the peer has accepted the protocol, which saves a round trip. A refusal
/// then arrives as <see cref="IStreamSink.OnClosed"/> after <see cref="IStreamSink.OnOpened"/>.</summary>
interface IOptimisticSink : IStreamSink;
