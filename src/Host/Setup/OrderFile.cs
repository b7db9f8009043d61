using System.Security.Cryptography;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Host.Setup;

/// <summary>A wallet's orders in a file: a header, the book and their SHA-256. Each change reads it again under a lock
/// that ends with its process, so several commands can use it at once, and any may be killed.</summary>
sealed class OrderFile(string path) : IOrderStore
{
    public const string Name = "orders.bin";

    const int LockAttempts = 1_500;

    static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(20);

    static ReadOnlySpan<byte> Header => "quil orders 1\n"u8;

    public async Task<StoredBook> UpdateAsync(Action<OrderBook> change)
    {
        try
        {
            await using var locked = await LockAsync();
            var before = File.Exists(path) ? await File.ReadAllBytesAsync(path) : Encode(new());
            if (Decode(before) is not { } book)
            {
                return new(null, $"{path} is damaged, or was written by a newer version; it holds no money, only "
                    + "orders and the history, so move it away, and check with the payees of unfinished payments");
            }
            change(book);
            if (Encode(book) is var after && !after.AsSpan().SequenceEqual(before))
                SecretFile.Write(path, after);
            return new(book);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(null, $"the orders in {path} cannot be read or written: {e.Message}");
        }
    }

    async Task<FileStream> LockAsync()
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return OwnerOnly.Lock(path + ".lock");
            }
            catch (IOException) when (attempt < LockAttempts && File.Exists(path + ".lock"))
            {
                await Task.Delay(LockPause);
            }
        }
    }

    static byte[] Encode(OrderBook book)
    {
        byte[] content = [.. Header, .. Canonical.ToArray(book)];
        return [.. content, .. SHA256.HashData(content)];
    }

    static OrderBook? Decode(ReadOnlySpan<byte> bytes)
    {
        var content = bytes[..Math.Max(0, bytes.Length - SHA256.HashSizeInBytes)];
        return content.StartsWith(Header) && bytes.EndsWith(SHA256.HashData(content))
            && Canonical.TryRead<OrderBook>(content[Header.Length..], out var book) ? book : null;
    }
}
