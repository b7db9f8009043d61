namespace QuilActors.Sandbox;

/// <summary>The messages between a node and its runner. A change needs a new <see cref="ChildProcess.RunVerb"/>.
/// </summary>
enum FrameKind : byte
{
    /// <summary>A <see cref="ProgramSource"/>. The runner sends <see cref="Loaded"/> or <see cref="Refused"/>.
    /// </summary>
    Load,
    Loaded,
    Refused,

    /// <summary>A <see cref="CallRequest"/>. The runner ends with <see cref="Result"/> or <see cref="NotLoaded"/>.
    /// </summary>
    Call,
    Result,
    NotLoaded,
    EarlyOutput,

    /// <summary>The node sends <see cref="HostResponse"/> or <see cref="DeadlinePassed"/>.</summary>
    HostCall,
    HostResponse,
    DeadlinePassed,
}

readonly record struct Frame(FrameKind Kind, ReadOnlyMemory<byte> Payload)
{
    public IOException Unexpected() => new($"a {Kind} frame is malformed or out of order");
}
