using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>The settings of a new chat, which cannot change later.</summary>
public sealed record ChatOptions
{
    /// <summary>The age at which messages are deleted; null keeps them all.</summary>
    public TimeSpan? Keep { get; init; }

    /// <summary>Gives forward secrecy in place of recovery: a member is one device, which erases used keys.</summary>
    public bool IsForgetful { get; init; }
}

/// <summary>A message of a private chat.</summary>
/// <param name="Position">Its position in the log, which is the same for all members.</param>
/// <param name="From">The name of the member who signed it.</param>
/// <param name="Time">That member's clock, or the relay's if that was later.</param>
/// <param name="Text">Null for a message of bytes.</param>
/// <param name="Bytes">The bytes, or the text in UTF-8.</param>
public sealed record PrivateMessage(
    long Position, string From, DateTimeOffset Time, string? Text, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The text describes a change of members or keys, and is no message.</summary>
    internal bool IsNotice { get; init; }

    internal JsonObject ToJson() => new()
    {
        ["position"] = Position,
        ["time"] = Time.UtcDateTime,
        ["from"] = From,
        [IsNotice ? "notice" : Text is null ? "bytes" : "text"] = Text ?? Convert.ToBase64String(Bytes.Span),
    };
}

/// <summary>A chat whose members need never be online together.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class PrivateChat : PrivateSpace
{
    static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    internal PrivateChat(PrivateClient client, Space space) : base(client, space)
    {
    }

    /// <summary>Sends at most 64 KiB of text, and returns its position once the relay has stored it. If the call is
    /// cancelled or its outcome is unknown, the next synchronization may still send the message, once.</summary>
    public Task<long> SendAsync(string text, CancellationToken cancel = default)
        => SendAsync(ContentType.Text, Encoding.UTF8.GetBytes(text), cancel);

    /// <summary>Sends at most 64 KiB, and returns their position once the relay has stored them.</summary>
    public Task<long> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel = default)
        => SendAsync(ContentType.Bytes, bytes.ToArray(), cancel);

    /// <summary>Synchronizes, and returns the stored messages from a position on.</summary>
    public async IAsyncEnumerable<PrivateMessage> ReadAsync(
        long from = 0, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        await SyncAsync(cancel);
        await foreach (var message in CachedAsync(from, cancel).Where(static one => !one.IsNotice))
            yield return message;
    }

    /// <summary>Returns the stored messages from a position on, and then each new one. It waits out an outage.
    /// </summary>
    public IAsyncEnumerable<PrivateMessage> FollowAsync(long from = 0, CancellationToken cancel = default)
        => FollowAllAsync(from, cancel).Where(static one => !one.IsNotice);

    /// <inheritdoc/>
    public override async Task ExportAsync(TextWriter output, CancellationToken cancel = default)
    {
        await foreach (var message in CachedAsync(0, cancel).Where(static one => !one.IsNotice))
            await output.WriteAsync($"{message.ToJson().ToJsonString(Json)}\n".AsMemory(), cancel);
    }

    /// <summary>The messages and notices that the device has read, without a request.</summary>
    internal IAsyncEnumerable<PrivateMessage> CachedAsync(long from, CancellationToken cancel)
        => Space.ReadAsync(from, cancel).Select(MessageOf).OfType<PrivateMessage>();

    /// <summary>If the space stops, this first returns what came before.</summary>
    internal async IAsyncEnumerable<PrivateMessage> FollowAllAsync(
        long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (PrivateException? failure = null; ;)
        {
            // A newcomer to a forgetful chat has a position, but no entry before it.
            var read = (await Space.LoadAsync(cancel)).State.Next;
            await foreach (var item in Space.ReadAsync(from, cancel))
            {
                from = item.Next;
                if (MessageOf(item) is { } message)
                    yield return message;
            }
            if (failure is not null)
                throw failure;
            try
            {
                await Space.WaitAsync(Math.Max(from, read), cancel);
            }
            catch (PrivateException e)
            {
                failure = e;
            }
        }
    }

    /// <summary>The user signs the copies, so their authors and times go into the text.</summary>
    internal override async Task CopyToAsync(PrivateSpace target, CancellationToken cancel)
    {
        var copy = (PrivateChat)target;
        await foreach (var message in CachedAsync(0, cancel).Where(static one => !one.IsNotice))
        {
            var origin = Encoding.UTF8.GetBytes(string.Create(
                CultureInfo.InvariantCulture, $"[{message.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z {message.From}] "));
            var type = message.Text is null ? ContentType.Bytes : ContentType.Text;
            var fits = type == ContentType.Text && origin.Length + message.Bytes.Length <= SpaceLimits.MessageBytesMax;
            await copy.SendAsync(ContentType.Text, fits ? [.. origin, .. message.Bytes.Span] : origin, cancel);
            if (!fits)
                await copy.SendAsync(type, message.Bytes.ToArray(), cancel);
        }
    }

    async Task<long> SendAsync(ContentType type, byte[] content, CancellationToken cancel)
        => content.Length <= SpaceLimits.MessageBytesMax
            ? (await Space.TryAppendAsync(new SpaceDraft(type, content), cancel))!.Value
            : throw new PrivateException(PrivateError.TooLarge,
                $"the message has {content.Length} bytes, but may have {SpaceLimits.MessageBytesMax}",
                "send it in parts");

    bool IsHidden(SpaceItem item) => Keep is { } keep && Space.Clock.Now is var now
        && (now.Hides(item.Time.ToInstant(), item.Received.ToInstant(), keep)
            || (item.Position < Space.Progress.Floor && item.HasExpired(now, keep) is null));

    /// <summary>Null for an entry that has expired, or that this version does not understand.</summary>
    PrivateMessage? MessageOf(SpaceItem item)
    {
        if (item is { Kind: ItemKind.Gap } or { Kind: ItemKind.Data, Type: ContentType.Trim } || IsHidden(item))
            return null;
        var isText = item.Kind == ItemKind.Epoch || (item.Type == ContentType.Text && Utf8.IsValid(item.Content));
        if ((isText || item.Type == ContentType.Bytes) && item.Content.Length <= SpaceLimits.MessageBytesMax)
        {
            var text = isText ? Encoding.UTF8.GetString(item.Content) : null;
            return new(item.Position, item.Author, item.Time, text, item.Content)
            { IsNotice = item.Kind == ItemKind.Epoch };
        }
        Space.Notice($"skipped the entry at position {item.Position} of {Space.Title}, which this version cannot read");
        return null;
    }
}
