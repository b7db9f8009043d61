using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A request to run an app's map and reduce functions over objects.</summary>
/// <param name="Over">The input, as <c>BUCKET</c> or <c>BUCKET/PREFIX</c>.</param>
/// <param name="Out">Where the results go, in the same form. The bucket is created if it is missing.</param>
/// <param name="Rounds">1 to 10,000; the default is 1.</param>
sealed record AppJobRequest(string Over, string Out, int? Rounds = null);

/// <summary>A job and its progress.</summary>
/// <param name="Id">Identifies it among the app's jobs.</param>
/// <param name="App">The app's name.</param>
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
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(AppJobRequest))]
[JsonSerializable(typeof(AppJobView))]
[JsonSerializable(typeof(ItemList<AppJobView>), TypeInfoPropertyName = "Jobs")]
sealed partial class AppJobJson : JsonSerializerContext;
