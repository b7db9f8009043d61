using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds the table calls for builds and their sources. Each summary names the type of the response.</summary>
static class BuildCalls
{
    public const string Service = "app-builds";

    /// <summary>A <see cref="SourceState"/>, which has secrets.</summary>
    public static Call Describe(string app) => Of(nameof(Describe), new(app)).Idempotent();

    /// <summary>A <see cref="SourceLinks"/>. It reads one row.</summary>
    public static Call Links(string app) => Of(nameof(Links), new(app)).Idempotent();

    /// <summary>A <see cref="CacheList"/> with those whose app has no builds.</summary>
    public static Call FindUnused(string[] caches) => Of(nameof(FindUnused), new("") { Caches = caches }).Idempotent();

    /// <summary>A <see cref="BuildList"/> with the newest build of the apps that were built last.</summary>
    public static Call Latest() => Of(nameof(Latest), new("")).Idempotent();

    /// <summary>A <see cref="SourceState"/>.</summary>
    public static Call Configure(string app, SourceChange change, string caller, bool isFromForm = false)
        => Of(nameof(Configure), new(app) { Change = change, Text = caller, IsFromForm = isFromForm });

    /// <summary>A <see cref="SourceState"/>, after the preview of a branch is gone with its data.</summary>
    public static Call RemovePreview(string app, string branch)
        => Of(nameof(RemovePreview), new(app) { Text = branch }).Idempotent();

    /// <summary>The new <see cref="BuildRow"/>, which is a preview's if its branch is not the app's.</summary>
    /// <param name="lease">The upload lease of its archive.</param>
    /// <param name="head">What <see cref="SourceState.Head"/> must still be, with "" for null; null for any.</param>
    public static Call Submit(BuildRow build, long? lease = null, string? head = null, string? compose = null)
        => Of(nameof(Submit), new(build.App) { Build = build, Lease = lease, Head = head, Text = compose });

    /// <summary>A new <see cref="BuildRow"/> with the source of the one that has this one's number.</summary>
    public static Call Repeat(BuildRow build) => Of(nameof(Repeat), new(build.App) { Build = build });

    /// <inheritdoc cref="Repeat"/>
    public static Call Approve(BuildRow build) => Of(nameof(Approve), new(build.App) { Build = build });

    /// <summary>The <see cref="BuildRow"/>.</summary>
    public static Call Cancel(string app, int number) => Of(nameof(Cancel), new(app) { Number = number }).Idempotent();

    /// <summary>A <see cref="BuildProgress"/>. It waits briefly for more of the log.</summary>
    public static Call Follow(string app, int number, int after)
        => Of(nameof(Follow), new(app) { Number = number, Offset = after }).Idempotent();

    /// <summary>A <see cref="BuildList"/> with a build that waits. A long poll.</summary>
    public static Call Watch() => Of(nameof(Watch), new(""));

    /// <summary>A <see cref="BuildOffer"/>.</summary>
    public static Call Claim(Bytes32 member, string node, BuildProblem? problem)
        => Of(nameof(Claim), new("") { Member = member, Text = node, Problem = problem });

    /// <summary>Renews the lease, and adds to the log unless this part is there already.</summary>
    public static Call Report(
        BuildClaim claim, int offset, string text, CommitHeader? commit = null, string? inputs = null)
        => Of(nameof(Report), new(claim.App, Offset: offset, Text: text, Claim: claim, Inputs: inputs)
        { Subject = commit?.Subject, Author = commit?.Author }).Idempotent();

    /// <summary>Ends a build whose inputs are <see cref="BuildJob.LiveInputs"/>.</summary>
    public static Call Skip(BuildClaim claim) => Of(nameof(Skip), new(claim.App) { Claim = claim }).Idempotent();

    /// <inheritdoc cref="BuildRights.Review"/>
    public static Call Review(BuildClaim claim, AppManifest manifest)
        => Of(nameof(Review), new(claim.App) { Claim = claim, Manifest = manifest }).Idempotent();

    /// <param name="error">Null if the command has succeeded.</param>
    public static Call Finish(BuildClaim claim, string? error, AppFile? log = null, long? lease = null)
        => Of(nameof(Finish), new(claim.App) { Claim = claim, Error = error, File = log, Lease = lease }).Idempotent();

    /// <inheritdoc cref="BuildLeases.Postpone"/>
    public static Call Postpone(BuildClaim claim, string error)
        => Of(nameof(Postpone), new(claim.App) { Claim = claim, Error = error }).Idempotent();

    public static Call RequestPoll(string app) => Of(nameof(RequestPoll), new(app)).Idempotent();

    /// <summary>A <see cref="PollOffer"/>. A long poll.</summary>
    public static Call ClaimPoll(BuildProblem? problem = null) => Of(nameof(ClaimPoll), new("") { Problem = problem });

    /// <param name="heads">The commit of each branch; null if the listing has failed.</param>
    /// <param name="error">With heads, it says why they are only those of <see cref="PollJob.Branches"/>.</param>
    public static Call EndPoll(PollJob job, Dictionary<string, string>? heads, string? error)
        => Of(nameof(EndPoll), new(job.App) { Lease = job.Number, Heads = heads, Error = error }).Idempotent();

    /// <exception cref="Refusal">The call was refused.</exception>
    public static T Read<T>(Answer answer) => BuildJson.Default.Decode<T>(answer);

    static Call Of(string action, BuildRequest request)
        => new(Service, action, Call.Root, "", BuildJson.Default.Encode(request));
}

/// <summary>The arguments of all <see cref="BuildCalls"/>.</summary>
sealed record BuildRequest(
    string App, int Number = 0, int Offset = 0, long? Lease = null, Bytes32? Member = null, string? Text = null,
    string? Subject = null, string? Error = null, BuildRow? Build = null, BuildClaim? Claim = null,
    SourceChange? Change = null, AppManifest? Manifest = null, AppFile? File = null,
    Dictionary<string, string>? Heads = null, string? Head = null, BuildProblem? Problem = null,
    string[]? Caches = null, string? Author = null, string? Inputs = null, bool IsFromForm = false);

/// <summary>Why a member takes no builds.</summary>
/// <param name="Reason">With the remedy.</param>
/// <param name="IsLasting">Whether waiting is of no use.</param>
/// <param name="IsOnlyForGit">Whether it still takes those that fetch nothing.</param>
sealed record BuildProblem(string Reason, bool IsLasting = false, bool IsOnlyForGit = false);

/// <param name="Parent">Null unless it is a preview.</param>
sealed record SourceLinks(string? HookSecret, string? Parent);

sealed record CacheList(IReadOnlyList<string> Names);

/// <param name="Source">Null if the app has none.</param>
/// <param name="Head">See <see cref="BuildQueue.HeadOf"/>.</param>
/// <param name="Problem">Of the last listing of its repository.</param>
sealed record SourceState(
    AppSource? Source, IReadOnlyList<BuildRow> Builds, IReadOnlyList<AppSource> Previews, string? Head,
    string? Problem)
{
    /// <summary>The numbers of the builds that cannot be repeated.</summary>
    public IReadOnlyList<int> WithoutSource { get => field ?? []; init; }

    /// <summary>The names of the listed variables that the steps of builds get.</summary>
    public IReadOnlyList<string>? ListedForBuilds { get; init; }
}

sealed record BuildList(IReadOnlyList<BuildRow> Items)
{
    /// <summary>From <see cref="BuildCalls.Latest"/>: the first names that have a source, but no app.</summary>
    public IReadOnlyList<string>? Drafts { get; init; }

    /// <summary>Likewise, those that have a database or a volume.</summary>
    public IReadOnlyList<string>? KeptData { get; init; }
}

/// <param name="Next">The position in the log after the text.</param>
sealed record BuildProgress(BuildRow Build, string Text, int Next);

sealed record BuildOffer(BuildJob? Job);

/// <param name="DataFrom">The app whose data the preview must get first; null for none.</param>
sealed record BuildJob(BuildRow Build, AppSource Source, string? DataFrom)
{
    /// <summary>Null unless its source is a pasted file.</summary>
    public string? Compose { get; init; }

    /// <summary>Whether the app has <see cref="AppProcess.IsOpenByDefault"/>, or gets it from this build.</summary>
    public bool IsOpenByDefault { get; init; }

    /// <summary>The <see cref="BuildInputs"/> with which it is skipped; null if it must run.</summary>
    public string? LiveInputs { get; init; }

    public BuildClaim Claim => new(Build.App, Build.Number, Build.Attempt!.Token, Source.Preview is not null)
    { Caller = Build.Via, IsOpenByDefault = IsOpenByDefault };

    /// <summary>The entries of the app's <see cref="VariableList"/> that it may use.</summary>
    public IReadOnlyDictionary<string, ListedVariable>? Listed { get; init; }

    public BuildVariables Variables => BuildVariables.Of(Listed?.AsEnumerable() ?? [], Source.Variables);

}

sealed record PollOffer(PollJob? Job);

/// <param name="Branches">Those that may be the app's own.</param>
sealed record PollJob(string App, long Number, GitRepository Repository, IReadOnlyList<string> Branches, bool ListsAll);

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true, Converters = [typeof(MemberKeyConverter)],
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BuildRequest))]
[JsonSerializable(typeof(SourceState))]
[JsonSerializable(typeof(SourceLinks))]
[JsonSerializable(typeof(CacheList))]
[JsonSerializable(typeof(BuildList))]
[JsonSerializable(typeof(BuildProgress))]
[JsonSerializable(typeof(BuildOffer))]
[JsonSerializable(typeof(PollOffer))]
[JsonSerializable(typeof(RepositoryPoll))]
sealed partial class BuildJson : JsonSerializerContext;
