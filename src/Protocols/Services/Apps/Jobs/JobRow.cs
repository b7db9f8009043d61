namespace QuilActors.Protocols.Services.Apps;

/// <summary>Stored by number and shown by name.</summary>
enum JobState { Listing, Running, Succeeded, Failed, Cancelled }

/// <summary>The objects of a bucket whose keys have a prefix.</summary>
sealed record JobLocation(string Bucket, string Prefix)
{
    const int PrefixCharsMax = 300;

    /// <summary>Reads <c>BUCKET</c> or <c>BUCKET/PREFIX</c>, optionally after <c>fs://</c> or <c>s3://</c>.</summary>
    public static JobLocation Parse(string text)
    {
        var path = text.Split("://", 2) is ["fs" or "s3", var rest] ? rest : text;
        var parts = path.Split('/', 2);
        var location = new JobLocation(parts[0], parts.ElementAtOrDefault(1) ?? "");
        if (!Input.IsName(location.Bucket, 63, "-.") || location.Prefix.Length > PrefixCharsMax)
            throw Input.Wrong($"'{text}'", $"BUCKET[/PREFIX], with a prefix of up to {PrefixCharsMax} characters");
        return location.Bucket != AppNames.Bucket ? location
            : throw new Refusal(Refusal.Invalid, $"the bucket {AppNames.Bucket} is reserved; use another one");
    }

    /// <summary>The part of a key after the last slash of the prefix.</summary>
    public string NameOf(string key) => key[(Prefix.LastIndexOf('/') + 1)..];

    public bool Contains(JobLocation other)
        => Bucket == other.Bucket && other.Prefix.StartsWith(Prefix, StringComparison.Ordinal);

    public Refusal NoObjects() => new(Refusal.Invalid, $"there are no objects under {this}");

    public override string ToString() => $"{Bucket}/{Prefix}";
}

/// <summary>What a job does.</summary>
/// <param name="Id">Chosen by the node that starts it.</param>
sealed record JobSpec(string App, string Id, JobLocation Over, JobLocation Out, int Rounds)
{
    public const int RoundsMax = 10_000, ObjectsMax = 100_000;

    /// <summary>Null for the job of an app.</summary>
    public CommandSpec? Command { get; init; }

    internal JobPlace Place => Command?.Place ?? JobPlace.Members;

    /// <summary>The prefix of all of the job's results. The jobs of a command share it, to reuse them.</summary>
    internal string Folder
        => (Out.Prefix is "" or [.., '/'] ? Out.Prefix : $"{Out.Prefix}/") + (Command is null ? $"{Id}/" : "");

    JobLocation Results => Out with { Prefix = Folder };

    JobLocation Written => Out with { Prefix = Folder + Over.NameOf(Over.Prefix) };

    public string MapKey(int round, int part) => $"{Folder}round-{round:D5}/part-{part:D5}.json";

    public string ReduceKey(int round)
        => round == Rounds ? $"{Folder}result.json" : $"{Folder}round-{round:D5}/result.json";

    /// <exception cref="Refusal">The job cannot be run.</exception>
    public void Check()
    {
        if (Rounds is < 1 or > RoundsMax)
            throw Input.Wrong($"the number of rounds, {Rounds},", $"from 1 to {RoundsMax}");
        CheckApart(Over);
        Command?.Check();
    }

    /// <exception cref="Refusal">The results would mix with this input.</exception>
    public void CheckApart(JobLocation input)
    {
        if (input.Contains(Results))
            throw new Refusal(Refusal.Invalid, $"the output {Out} lies within the input {input}, "
                + "so the next job would read this one's results; choose another prefix or bucket");
        if (Results.Contains(input))
            throw new Refusal(Refusal.Invalid, $"the input {input} lies within the output {Out}, "
                + "so results could overwrite it; choose another prefix or bucket");
    }

    /// <summary>Whether both jobs could write to the same keys.</summary>
    public bool CollidesWith(JobSpec other) => Written.Contains(other.Written) || other.Written.Contains(Written);
}

/// <summary>A job and its progress. A round has one part for each object, and for an app one more for the reduce step.
/// Times are milliseconds since 1970.</summary>
/// <param name="Serial">The app's.</param>
/// <param name="Version">The version of the app that was live at the start.</param>
/// <param name="Number">Orders jobs by their start.</param>
sealed record JobRow(JobSpec Spec, long Serial, int Version, long Number, long Created)
{
    public JobState State { get; init; }

    public int Objects { get; init; }

    /// <summary>From 1.</summary>
    public int Round { get; init; }

    /// <summary>The parts of this round that have been given to a worker at least once.</summary>
    public int Claimed { get; init; }

    /// <summary>The objects of this round that have a result.</summary>
    public int Mapped { get; init; }

    /// <summary>The time of its last progress, or of its end.</summary>
    public long Changed { get; init; }

    /// <summary>Why it failed, or why a part is being retried.</summary>
    public string? Error { get; init; }

    /// <summary>The object that <see cref="Error"/> concerns.</summary>
    public string? ErrorKey { get; init; }

    /// <summary>For a command, as are those below: the key after which objects have yet to be listed. Null once all
    /// are.</summary>
    public string? ListAfter { get; init; }

    /// <summary>The objects whose outputs an earlier job had stored.</summary>
    public int Reused { get; init; }

    /// <summary>The objects of this round whose task has failed for good.</summary>
    public int Failed { get; init; }

    /// <summary>The first few of those.</summary>
    public IReadOnlyList<TaskFailure>? Failures { get; init; }

    public long Fuel { get; init; }

    /// <summary>A successful task has left error output.</summary>
    public bool HasLogs { get; init; }

    /// <summary>Why it will fail once its running tasks have stored their results, which are paid for.</summary>
    public string? StopReason { get; init; }

    /// <summary>Makes it pass over all objects again before it ends, because it no longer trusts some results.
    /// </summary>
    public bool NeedsAnotherRound { get; init; }

    /// <summary>Null unless it runs on a market.</summary>
    public JobWork? Work { get; init; }

    internal bool IsActive => State is JobState.Listing or JobState.Running;
}

/// <summary>A part that was claimed and is not complete. The lease only prevents duplicate work: results are written
/// conditionally, so they are correct even if two workers run a part.</summary>
/// <param name="Token">Identifies the claim; 0 while the part waits for a retry.</param>
/// <param name="Until">When another worker may claim it.</param>
sealed record PartLease(int Part, long Token, long Until, int Failures);
