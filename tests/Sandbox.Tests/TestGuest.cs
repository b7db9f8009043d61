using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

/// <summary>A program in a real runner process, with the test as its node.</summary>
sealed class TestGuest : IGuestHost
{
    public const long StartTime = 1_800_000_000_000;

    static readonly ConcurrentDictionary<string, byte[]> Contents = new();
    static int _programs;

    /// <param name="files">The first is the main file.</param>
    public TestGuest(params (string Path, byte[] Content)[] files) => Manifest = new()
    {
        Name = "test",
        Main = files[0].Path,
        Runtime = AppRuntimes.Latest,
        Code = [.. files.Select(file => Store(file.Path, file.Content))],
        Limits = AppLimits.Default with { Time = Hang.Limit },
        // Distinct, so that tests with the same code share no instances.
        CreatedAt = StartTime - Interlocked.Increment(ref _programs),
    };

    public TestGuest(params (string Path, string Text)[] files)
        : this(files.Select(file => (file.Path, Encoding.UTF8.GetBytes(file.Text))).ToArray())
    {
    }

    public TestGuest(string script) : this(("index.js", script))
    {
    }

    /// <summary>It ends with the test process.</summary>
    public static RunnerClient SharedRunner { get; } = NewRunner();

    public RunnerClient Runner { get; set; } = SharedRunner;

    public AppManifest Manifest { get; set; }

    public AppLimits Limits { get => Manifest.Limits; set => Manifest = Manifest with { Limits = value }; }

    /// <summary>Overrides the limits without changing the program.</summary>
    public AppLimits? CallLimits { get; set; }

    public Dictionary<string, string> Secrets { get; } = [];

    public bool IsFresh { get; set; }

    public byte Seed { get; set; }

    /// <summary>The node's clock. A sleep advances it without waiting.</summary>
    public long Now { get; set; } = StartTime;

    /// <summary>Handles all host calls except sleep.</summary>
    public Func<GuestMessage, Task<GuestMessage>> Host { get; set; } = _ => Task.FromResult(Message("{}"));

    public ConcurrentQueue<GuestMessage> HostCalls { get; } = new();

    public GuestMessage? EarlyOutput { get; private set; }

    AppProgram Program => new(Manifest, Secrets);

    public static RunnerClient NewRunner(Action<string>? warn = null) => new(
        RunnerClient.CacheFolder(Path.Combine(AppContext.BaseDirectory, "code-cache")),
        (file, _) => Task.FromResult(Contents[file.Sha256]), warn ?? (_ => { }));

    /// <summary>A Lambda-style handler with the given body, for <see cref="InvokeAsync"/>.</summary>
    public static TestGuest Handler(string body) => new($"export async function handler(event, context) {{ {body} }}");

    public static GuestMessage Message(string head, string body = "") => new(Encoding.UTF8.GetBytes($"{head}\n{body}"));

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    public Task<LoadedProgram> LoadAsync() => Runner.LoadAsync(Program, null, CancellationToken.None);

    /// <summary>Asserts that the code is refused, and returns the message.</summary>
    public async Task<string> LoadErrorAsync()
    {
        var refusal = await Assert.ThrowsAsync<Refusal>(LoadAsync);
        Assert.True(refusal.Code == IGuestRunner.InvalidCode, $"{refusal.Code}: {refusal.Message}");
        return refusal.Message;
    }

    public Task<GuestResult> RunAsync(GuestMessage message)
        => Runner.RunAsync(new(Program, message, CallLimits ?? Limits, JoinedHash.Of([Seed]), Now, IsFresh), this);

    public Task<GuestResult> InvokeAsync(string json = "null") => RunAsync(Message("""{"kind":"invoke"}""", json));

    /// <summary>Invokes the guest, asserts that it succeeds, and returns the body of its output.</summary>
    public async Task<string> ValueAsync(string json = "null")
        => Text((await ExpectAsync(CallOutcome.Ok, json)).Output.Body);

    public async Task<GuestResult> ExpectAsync(CallOutcome outcome, string json = "null")
    {
        var result = await InvokeAsync(json);
        Assert.True(result.Outcome == outcome, $"{result.Outcome} instead of {outcome}: {result.Detail}");
        return result;
    }

    async Task<HostResponse> IGuestHost.AskAsync(GuestMessage request, CancellationToken cancel)
    {
        HostCalls.Enqueue(request);
        var head = request.ParseHead();
        return head.Text("op") == "sleep"
            ? new(Message("{}"), Now += head.RequiredNumber("ms", 0, int.MaxValue))
            : new(await Host(request), Now);
    }

    void IGuestHost.OnEarlyOutput(GuestMessage output) => EarlyOutput = output;

    static AppFile Store(string path, byte[] content)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(content));
        Contents[hash] = content;
        return new(path, hash, content.Length);
    }
}
