namespace QuilActors.Protocols.Services.Apps;

/// <summary>The limits of stateful actors.</summary>
static class ActorLimits
{
    public const int NameCharsMax = 128, IdCharsMax = 256, KeyCharsMax = 512, JsonDepthMax = 128;

    /// <summary>For JSON that embeds values.</summary>
    public const int DocumentDepthMax = JsonDepthMax + 5;

    /// <summary>For one actor, as measured by <see cref="BytesOf"/>.</summary>
    public const int StateBytesMax = 1 << 20;

    /// <summary>For the rows of all actors of all apps, including their recent responses.</summary>
    public const long TotalBytesMax = 512 << 20;

    public const int CallArgumentBytesMax = 1 << 20, SendArgumentBytesMax = 128 << 10, ResultBytesMax = 64 << 10;

    /// <summary>For the sends of one transaction.</summary>
    public const int SendsMax = 100, SendBytesMax = 1 << 20;

    /// <summary>The most messages that wait for one actor.</summary>
    public const int MailboxMax = 128;

    /// <summary>For one class on one node: the active actors, and the arguments of all waiting messages.</summary>
    public const int ActiveMax = 2_048, MailboxBytesMax = 64 << 20;

    /// <summary>The end of the year 9999.</summary>
    public const long AlarmTimeMax = 253_402_300_799_999;

    public static readonly TimeSpan Idle = TimeSpan.FromSeconds(60);

    /// <summary>The longest that a method runs, whatever the app's time limit.</summary>
    public static readonly TimeSpan MethodTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>The longest that a call is retried. It must be well below <see cref="Deduplication"/>.</summary>
    public static readonly TimeSpan CallTimeMax = TimeSpan.FromSeconds(60);

    public static readonly TimeSpan Deduplication = TimeSpan.FromMinutes(5);

    public static AppLimits OfMethod(AppLimits app)
        => app.Time > MethodTimeMax ? app with { Time = MethodTimeMax } : app;

    /// <summary>The approximate memory of an entry; 0 if it has no value.</summary>
    public static int BytesOf(string key, byte[]? value) => value is null ? 0 : 128 + (2 * key.Length) + value.Length;
}
