namespace QuilActors.Sandbox;

/// <summary>DNS over TCP, where each message follows its length.</summary>
static class DnsStream
{
    public const int Port = 53;

    public static byte[] Frame(byte[] message) => [(byte)(message.Length >> 8), (byte)message.Length, .. message];

    /// <returns>Empty at the end, and for a message that is too long.</returns>
    public static async Task<byte[]> ReadAsync(Stream stream, int bytesMax, CancellationToken cancel)
    {
        var head = new byte[2];
        await stream.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancel);
        var length = (head[0] << 8) | head[1];
        if (length == 0 || length > bytesMax)
            return [];
        var message = new byte[length];
        await stream.ReadExactlyAsync(message, cancel);
        return message;
    }
}
