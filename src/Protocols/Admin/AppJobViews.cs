using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A request to run an app's map and reduce functions over objects.</summary>
/// <param name="Over">The input, as <c>BUCKET</c> or <c>BUCKET/PREFIX</c>.</param>
/// <param name="Out">Where the results go, in the same form. The bucket is created if it is missing.</param>
/// <param name="Rounds">1 to 10,000; the default is 1.</param>
sealed record AppJobRequest(string Over, string Out, int? Rounds = null);

/// <summary>A request to run a WASI command once for each object.</summary>
/// <param name="Name">The program's name, which it gets before its arguments.</param>
/// <param name="Module">The WebAssembly module, of up to 128 MiB, in Base64.</param>
/// <param name="Over">The input, as <c>BUCKET</c> or <c>BUCKET/PREFIX</c>.</param>
/// <param name="Out">Where the outputs go, in the same form. The bucket is created if it is missing.</param>
sealed record CommandJobRequest(string Name, byte[] Module, string Over, string Out)
{
    /// <summary>The program's arguments.</summary>
    public IReadOnlyList<string>? Arguments { get; init; }

    /// <summary>Objects that every task sees as files, each as <c>BUCKET[/PREFIX][=/FOLDER]</c>.</summary>
    public IReadOnlyList<string>? With { get; init; }

    /// <summary>The fuel limit of each task.</summary>
    public long? Fuel { get; init; }

    /// <summary>The memory limit of each task.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>The time limit of each task.</summary>
    public int? Seconds { get; init; }

    /// <summary>Without it, the members run the job.</summary>
    public JobMarketRequest? Market { get; init; }
}

/// <summary>A task that has failed.</summary>
/// <param name="Key">The key of its object.</param>
/// <param name="Error">The error's name and its cause.</param>
/// <param name="Log">The end of its error output, and then that of its standard output.</param>
sealed record TaskFailureView(string Key, string Error, string Log);

/// <summary>The command of a job, and what its tasks have done.</summary>
/// <param name="Name">The program's name.</param>
/// <param name="Sha256">The hash of its module.</param>
/// <param name="IsListed">False while the number of objects may still grow.</param>
/// <param name="Reused">The objects whose outputs were up to date.</param>
/// <param name="Failed">The objects whose task has failed.</param>
/// <param name="Fuel">The fuel that the tasks have used.</param>
sealed record JobCommandView(string Name, string Sha256, bool IsListed, int Reused, int Failed, long Fuel)
{
    /// <summary>The program's arguments; absent in a list.</summary>
    public IReadOnlyList<string>? Arguments { get; init; }

    /// <summary>The first five failures; absent in a list.</summary>
    public IReadOnlyList<TaskFailureView>? Failures { get; init; }

    /// <summary>Bucket and prefix of the failed tasks' errors; absent in a list.</summary>
    public string? Errors { get; init; }

    /// <summary>Bucket and prefix of the error output of successful tasks; absent in a list, or without any.</summary>
    public string? Logs { get; init; }
}

/// <summary>A job and its progress.</summary>
/// <param name="Id">Identifies it among the app's jobs.</param>
/// <param name="App">The app's name; empty for the job of a command.</param>
/// <param name="Version">The version that runs it.</param>
/// <param name="State"><c>Listing</c>, <c>Running</c>, <c>Succeeded</c>, <c>Failed</c> or <c>Cancelled</c>.</param>
/// <param name="Over">Bucket and prefix of its input.</param>
/// <param name="Out">Bucket and prefix of all its results.</param>
/// <param name="Round">The current round, from 1.</param>
/// <param name="Rounds">The number of rounds.</param>
/// <param name="Mapped">The objects that have a result in the current round.</param>
/// <param name="Objects">The number of input objects.</param>
/// <param name="Started">When it was started.</param>
sealed record AppJobView(
    string Id, string App, int Version, string State, string Over, string Out, int Round, int Rounds, int Mapped,
    int Objects, Instant Started)
{
    /// <summary>When it ended; absent until then.</summary>
    public Instant? Ended { get; init; }

    /// <summary>Bucket and key of the final result, once it has succeeded.</summary>
    public string? Result { get; init; }

    /// <summary>Why it failed, or why it is being delayed.</summary>
    public string? Error { get; init; }

    /// <summary>The key of the object that the error concerns.</summary>
    public string? ErrorKey { get; init; }

    /// <summary>Why it may not finish; only in the answer to its start.</summary>
    public string? Warning { get; init; }

    /// <summary>Absent for the job of an app.</summary>
    public JobCommandView? Command { get; init; }

    /// <summary>Only for a job on a market; absent in a list.</summary>
    public JobMarketView? Market { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(InstantConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(AppJobRequest))]
[JsonSerializable(typeof(CommandJobRequest))]
[JsonSerializable(typeof(AppJobView))]
[JsonSerializable(typeof(ItemList<AppJobView>), TypeInfoPropertyName = "Jobs")]
sealed partial class AppJobJson : JsonSerializerContext;
