using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;

namespace QuilActors.Host.Cluster;

/// <summary>A TLS stream that coalesces the records of a large write. Otherwise every 16 KiB would cost a system call
/// and wake the reader.</summary>
sealed class BulkTlsStream(Socket socket) : SslStream(new Records(socket))
{
    const int RecordBytes = 16 << 10, PieceBytes = 256 << 10;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        => buffer.Length <= RecordBytes
            ? base.WriteAsync(buffer, cancellationToken)
            : WriteLargeAsync(buffer, (Records)InnerStream, cancellationToken);

    async ValueTask WriteLargeAsync(ReadOnlyMemory<byte> buffer, Records records, CancellationToken cancel)
    {
        var piece = records.Piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            await base.WriteAsync(buffer, cancel);
            await records.SendAsync(cancel);
        }
        finally
        {
            records.Piece = null;
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    sealed class Records(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        int _filled;

        /// <summary>The coalescing buffer; null while records are sent directly.</summary>
        public byte[]? Piece { get; set; }

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Piece is { } piece && _filled + buffer.Length > piece.Length)
                await SendAsync(cancellationToken);
            if (Piece is null || buffer.Length > Piece.Length)
            {
                await base.WriteAsync(buffer, cancellationToken);
                return;
            }
            buffer.CopyTo(Piece.AsMemory(_filled));
            _filled += buffer.Length;
        }

        public ValueTask SendAsync(CancellationToken cancel)
        {
            var gathered = Piece.AsMemory(0, _filled);
            _filled = 0;
            return base.WriteAsync(gathered, cancel);
        }
    }
}
