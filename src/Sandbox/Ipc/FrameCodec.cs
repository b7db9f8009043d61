namespace QuilActors.Sandbox;

/// <summary>The payload of each kind of frame. A guest message comes last, so that reading it needs no copy.</summary>
static class FrameCodec
{
    // The length of the frame bounds every field.
    const int Unbounded = int.MaxValue;

    public static FrameChannel Write(this FrameChannel channel, FrameKind kind, GuestMessage message = default)
    {
        channel.Begin(kind).Raw(message.Bytes.Span);
        return channel;
    }

    public static FrameChannel Write(this FrameChannel channel, CallRequest call)
    {
        var writer = channel.Begin(FrameKind.Call);
        writer.B32(call.ProgramId);
        writer.I64(call.Limits.Fuel);
        writer.I64(call.Limits.MemoryBytes);
        writer.I64(call.Limits.Time.Ticks);
        writer.B32(call.Seed);
        writer.I64(call.StartedAt);
        writer.Flag(call.IsFresh);
        writer.Text(call.App);
        writer.Raw(call.Event.Bytes.Span);
        return channel;
    }

    public static CallRequest ReadCall(this Frame frame)
    {
        var reader = frame.Open(FrameKind.Call);
        return new(
            ProgramId: reader.B32(), Limits: new(reader.I64(), reader.I64(), new(reader.I64())), Seed: reader.B32(),
            StartedAt: reader.I64(), IsFresh: reader.Flag(), App: ReadText(ref reader), Event: frame.Rest(reader));
    }

    public static FrameChannel Write(this FrameChannel channel, GuestResult result)
    {
        var writer = channel.Begin(FrameKind.Result);
        writer.U8((byte)result.Outcome);
        writer.Text(result.Detail);
        writer.Text(result.Log);
        writer.I64(result.FuelUsed);
        writer.I64(result.MemoryBytes);
        writer.Raw(result.Output.Bytes.Span);
        return channel;
    }

    public static GuestResult ReadResult(this Frame frame)
    {
        var reader = frame.Open(FrameKind.Result);
        return new((CallOutcome)reader.U8(), ReadText(ref reader))
        {
            Log = ReadText(ref reader),
            FuelUsed = reader.I64(),
            MemoryBytes = reader.I64(),
            Output = frame.Rest(reader),
        };
    }

    public static FrameChannel Write(this FrameChannel channel, HostResponse response)
    {
        var writer = channel.Begin(FrameKind.HostResponse);
        writer.I64(response.Time);
        writer.Raw(response.Message.Bytes.Span);
        return channel;
    }

    public static HostResponse ReadHostResponse(this Frame frame)
    {
        var reader = frame.Open(FrameKind.HostResponse);
        return new(Time: reader.I64(), Message: frame.Rest(reader));
    }

    public static FrameChannel Write(this FrameChannel channel, ProgramSource source)
    {
        var writer = channel.Begin(FrameKind.Load);
        writer.B32(source.Id);
        writer.Text(source.Main);
        writer.Flag(source.IsJavaScript);
        writer.Flag(source.IsCommand);
        writer.Flag(source.HasFirstRuntime);
        writer.Flag(source.HasReceipts);
        writer.I64(source.MemoryBytes);
        writer.I64(source.CreatedAt);
        WriteTexts(writer, source.Environment);
        writer.Count(source.StartupEvents.Count);
        foreach (var startupEvent in source.StartupEvents)
            writer.Bytes(startupEvent.Bytes.Span);
        writer.Count(source.Files.Count);
        foreach (var (path, content) in source.Files)
        {
            writer.Text(path);
            writer.Bytes(content);
        }
        return channel;
    }

    public static ProgramSource ReadSource(this Frame frame)
    {
        var reader = frame.Open(FrameKind.Load);
        var source = new ProgramSource
        {
            Id = reader.B32(),
            Main = ReadText(ref reader),
            IsJavaScript = reader.Flag(),
            IsCommand = reader.Flag(),
            HasFirstRuntime = reader.Flag(),
            HasReceipts = reader.Flag(),
            MemoryBytes = reader.I64(),
            CreatedAt = reader.I64(),
            Environment = reader.List(Unbounded, 1, ReadText),
            StartupEvents = reader.List(Unbounded, 1, (ref item) => new GuestMessage(item.Bytes(Unbounded).ToArray())),
        };
        for (var left = reader.Count(Unbounded, 1); left > 0; left--)
            source.Files[ReadText(ref reader)] = reader.Bytes(Unbounded).ToArray();
        return reader.Complete ? source : throw frame.Unexpected();
    }

    public static FrameChannel Write(this FrameChannel channel, LoadedProgram program)
    {
        var writer = channel.Begin(FrameKind.Loaded);
        writer.B32(program.Engine);
        writer.B32(program.Image);
        if (program.Exports is { } exports)
            WriteTexts(writer, exports);
        return channel;
    }

    public static LoadedProgram ReadLoaded(this Frame frame)
    {
        var reader = frame.Open(FrameKind.Loaded);
        var program = new LoadedProgram(
            reader.B32(), reader.B32(), reader.Complete ? null : reader.List(Unbounded, 1, ReadText));
        return reader.Complete ? program : throw frame.Unexpected();
    }

    public static FrameChannel Write(this FrameChannel channel, Refusal refusal)
    {
        var writer = channel.Begin(FrameKind.Refused);
        writer.Text(refusal.Code);
        writer.Text(refusal.Message);
        writer.Text(refusal.Reason ?? "");
        return channel;
    }

    public static Refusal ReadRefusal(this Frame frame)
    {
        var reader = frame.Open(FrameKind.Refused);
        return new(ReadText(ref reader), ReadText(ref reader)) { Reason = ReadText(ref reader) };
    }

    static CanonicalReader Open(this Frame frame, FrameKind kind)
        => frame.Kind == kind ? new(frame.Payload.Span) : throw frame.Unexpected();

    static GuestMessage Rest(this Frame frame, CanonicalReader reader)
        => reader.Failed ? throw frame.Unexpected() : new(frame.Payload[^reader.Remaining..]);

    static string ReadText(ref CanonicalReader reader) => reader.Text(Unbounded);

    static void WriteTexts(CanonicalWriter writer, IReadOnlyList<string> texts)
    {
        writer.Count(texts.Count);
        foreach (var text in texts)
            writer.Text(text);
    }
}
