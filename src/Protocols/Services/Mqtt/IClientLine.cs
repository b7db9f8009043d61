namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>A client's transport connection, as the hub uses it. No member blocks or throws.</summary>
interface IClientLine
{
    /// <summary>The gateway has verified the admin token, so no access key is required.</summary>
    bool IsAdmin { get; }

    /// <summary>Queues bytes. Once written or discarded, they are reported to <see cref="Hub.OnWritten"/>.</summary>
    void Send(ReadOnlyMemory<byte> bytes);

    /// <summary>Asks for one more <see cref="Hub.OnBytes"/>, or <see cref="Hub.OnClosed"/>.</summary>
    void Read();

    /// <summary>Closes after the queued bytes have been sent.</summary>
    void Close();
}
