using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An actor of an app that has stored values or an alarm.</summary>
/// <param name="Class">The name of its class.</param>
/// <param name="Id">Its id within the class.</param>
/// <param name="Keys">The number of stored values.</param>
/// <param name="Bytes">The size of its state, as counted against the limit.</param>
/// <param name="Changed">The time of its last write.</param>
/// <param name="Alarm">The time of its alarm.</param>
sealed record AppActorView(string Class, string Id, int Keys, int Bytes, Instant Changed, Instant? Alarm);

/// <summary>A page of actors.</summary>
/// <param name="Items">Sorted by class and id.</param>
/// <param name="Next">The parameter <c>after</c> for the next page; absent on the last.</param>
sealed record AppActorPageView(IReadOnlyList<AppActorView> Items, string? Next);

/// <summary>The result of an import or a removal.</summary>
/// <param name="Count">The number of actors.</param>
sealed record AppActorCountView(int Count);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(InstantConverter)],
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AppActorPageView))]
[JsonSerializable(typeof(AppActorCountView))]
sealed partial class AppActorJson : JsonSerializerContext;
