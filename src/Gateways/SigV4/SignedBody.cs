using System.Security.Cryptography;

namespace QuilActors.Gateways.SigV4;

/// <summary>Why a body is refused. The names are the S3 error codes.</summary>
enum BodyError
{
    /// <summary>400: Content-MD5 or a checksum does not match, or the checksum is malformed.</summary>
    BadDigest,

    /// <summary>400: shorter or longer than announced, or no aws-chunked framing.</summary>
    IncompleteBody,

    /// <summary>400: Content-MD5 is not 16 bytes in base64.</summary>
    InvalidDigest,

    /// <summary>400: two checksums, or an unknown one.</summary>
    InvalidRequest,

    /// <summary>403: a chunk's signature is wrong.</summary>
    SignatureDoesNotMatch,

    /// <summary>400: the body does not match the signed hash.</summary>
    XAmzContentSHA256Mismatch,
}

/// <summary>A body does not match its headers.</summary>
sealed class BodyException(BodyError error, string message) : Exception(message)
{
    public BodyError Error { get; } = error;
}

/// <summary>The length and digests that a request's headers declare for its body.</summary>
/// <param name="Length">The decoded length; null if unknown.</param>
/// <param name="Md5">From Content-MD5, 16 bytes.</param>
/// <param name="ChecksumName">The header or trailer that carries the checksum; empty for none.</param>
/// <param name="Checksum">Its value; null when it comes as a trailer.</param>
/// <param name="TrailerNames">From x-amz-trailer.</param>
sealed record BodyPromise(
    ulong? Length, byte[]? Md5, string ChecksumName, byte[]? Checksum, IReadOnlyList<string> TrailerNames)
{
    const int TrailerNamesMax = 8;

    /// <exception cref="BodyException">A digest header cannot be read.</exception>
    public static BodyPromise Read(SignedRequest request, PayloadMode mode)
    {
        var length = mode.IsChunked()
            ? request.Header("x-amz-decoded-content-length")
            : request.Header("content-length");
        var trailers = request.Header("x-amz-trailer").ToLowerInvariant()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var given = BodyDigests.Names.Where(request.Headers.ContainsKey).ToArray();
        var trailed = trailers.Where(name => BodyDigests.Names.Contains(name)).ToArray();
        if (given.Length + trailed.Length > 1 || trailers.Length != trailed.Length
            || trailers.Length > TrailerNamesMax || (trailers.Length > 0 && !mode.HasTrailer()))
            throw new BodyException(BodyError.InvalidRequest,
                "send at most one supported checksum, in a header or a trailer");
        var name = given.Concat(trailed).FirstOrDefault("");
        var checksum = given.Length == 0 ? null : ReadChecksum(name, request.Header(name));
        var md5 = request.Headers.TryGetValue("content-md5", out var text)
            ? Base64(text, 16)
                ?? throw new BodyException(BodyError.InvalidDigest, "Content-MD5 must be 16 bytes in base64")
            : null;
        return new BodyPromise(
            ulong.TryParse(length, out var bytes) ? bytes : null, md5, name, checksum, trailers);
    }

    internal static byte[] ReadChecksum(string name, string text)
    {
        var bytes = BodyDigests.BytesOf(name);
        return Base64(text, bytes)
            ?? throw new BodyException(BodyError.BadDigest, $"{name} must be {bytes} bytes in base64");
    }

    static byte[]? Base64(string text, int bytes)
    {
        var value = new byte[text.Length];
        return Convert.TryFromBase64String(text, value, out var written) && written == bytes ? value[..written] : null;
    }
}

/// <summary>Reads a body in one pass, decoding aws-chunked framing, and verifies the declared length and digests at the
/// end. Trust the data only after <see cref="ReadAsync"/> has returned 0.</summary>
sealed class SignedBody : IDisposable
{
    const int BufferBytes = 64 * 1024;

    readonly Stream _body;
    readonly Authenticated _signed;
    readonly BodyPromise _promise;
    readonly ContentDigests _digests;
    readonly IncrementalHash? _sha256;
    readonly AwsChunkedDecoder? _decoder;
    readonly byte[] _buffer = [];
    int _start, _end;
    bool _ended;

    /// <param name="body">As it comes over the wire.</param>
    /// <param name="signed">How it is protected.</param>
    /// <param name="promise">The declared length and digests.</param>
    /// <param name="digests">Additional checksums to compute, from <see cref="BodyDigests.Names"/>.</param>
    public SignedBody(Stream body, Authenticated signed, BodyPromise promise, IEnumerable<string>? digests = null)
    {
        (_body, _signed, _promise) = (body, signed, promise);
        _sha256 = signed.Mode == PayloadMode.Hashed ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
        _digests = new ContentDigests(promise.ChecksumName.Length > 0
            ? (digests ?? []).Append(promise.ChecksumName)
            : digests ?? []);
        if (!signed.Mode.IsChunked())
            return;
        _decoder = new AwsChunkedDecoder(signed.Chunks, promise.TrailerNames);
        _buffer = new byte[BufferBytes];
    }

    /// <summary>Bytes handed out.</summary>
    public ulong Length { get; private set; }

    /// <summary>Null if the request declares no length.</summary>
    internal ulong? PromisedLength => _promise.Length;

    /// <summary>MD5 of all, once the end is read.</summary>
    public byte[] Md5 => _digests.Md5;

    /// <summary>Checksums in base64 by name, once the end is read: the one that was promised, and those asked for.
    /// </summary>
    public IReadOnlyDictionary<string, string> Checksums => _digests.Checksums;

    /// <summary>The checksum that the client declared, if any.</summary>
    public KeyValuePair<string, string>? PromisedChecksum
        => Checksums.TryGetValue(_promise.ChecksumName, out var value) ? new(_promise.ChecksumName, value) : null;

    /// <summary>Reads what has come, at least a byte; 0 at the end, after all checks.</summary>
    /// <exception cref="BodyException">The body is not what was promised.</exception>
    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        if (!_ended)
        {
            var count = _decoder is null
                ? await _body.ReadAsync(buffer, cancellation)
                : await DecodeAsync(_decoder, buffer, cancellation);
            if (count > 0)
            {
                Take(buffer.Span[..count]);
                return count;
            }
            _ended = true;
        }
        if (Md5.Length == 0)
            Finish();
        return 0;
    }

    public void Dispose()
    {
        _digests.Dispose();
        _sha256?.Dispose();
        _decoder?.Dispose();
    }

    async ValueTask<int> DecodeAsync(AwsChunkedDecoder decoder, Memory<byte> buffer, CancellationToken cancellation)
    {
        while (true)
        {
            var status = decoder.Decode(
                _buffer.AsSpan(_start, _end - _start), out var consumed, buffer.Span, out var written);
            _start += consumed;
            switch (status)
            {
                case ChunkedStatus.BadSignature:
                    throw new BodyException(BodyError.SignatureDoesNotMatch, "the signature of a chunk is wrong");
                case ChunkedStatus.Malformed:
                    throw new BodyException(BodyError.IncompleteBody, "the body is not aws-chunked as announced");
                case ChunkedStatus.Done:
                    if (written == 0 && await _body.ReadAsync(_buffer, cancellation) > 0)
                        throw new BodyException(BodyError.IncompleteBody, "bytes follow the last chunk");
                    return written;
                case ChunkedStatus.NeedInput when written == 0:
                    (_start, _end) = (0, await _body.ReadAsync(_buffer, cancellation));
                    if (_end == 0)
                        throw new BodyException(BodyError.IncompleteBody, "the body ends inside a chunk");
                    break;
                default:
                    return written;
            }
        }
    }

    void Take(ReadOnlySpan<byte> data)
    {
        Length += (uint)data.Length;
        if (Length > _promise.Length)
            throw new BodyException(BodyError.IncompleteBody, "the body is longer than announced");
        _digests.Append(data);
        _sha256?.AppendData(data);
    }

    void Finish()
    {
        if (_promise.Length is { } length && length != Length)
            throw new BodyException(BodyError.IncompleteBody, $"expected a body of {length} bytes, received {Length}");
        if (_sha256 is not null && Convert.ToHexStringLower(_sha256.GetHashAndReset()) != _signed.PayloadHash)
            throw new BodyException(BodyError.XAmzContentSHA256Mismatch, "the body does not match its signed hash");
        _digests.Finish();
        if (_promise.Md5 is { } md5 && !md5.AsSpan().SequenceEqual(Md5))
            throw new BodyException(BodyError.BadDigest, "the body does not match its Content-MD5");
        if (!Checksums.TryGetValue(_promise.ChecksumName, out var checksum))
            return;
        var bytes = Convert.FromBase64String(checksum);
        var promised = _promise.Checksum ?? BodyPromise.ReadChecksum(_promise.ChecksumName,
            _decoder?.Trailers.FirstOrDefault(trailer => trailer.Key == _promise.ChecksumName).Value ?? "");
        if (!promised.AsSpan().SequenceEqual(bytes))
            throw new BodyException(BodyError.BadDigest, $"the body does not match its {_promise.ChecksumName}");
    }
}
