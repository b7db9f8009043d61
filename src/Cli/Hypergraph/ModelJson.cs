using System.Text.Json.Serialization;
using QuilActors.Client;

namespace QuilActors.Cli.Hypergraph;

/// <param name="Value">Null in a list of keys.</param>
sealed record KeyView(string Key, string? Value = null);

/// <summary>A statement, with each term as N-Triples writes it.</summary>
sealed record TripleView(string Subject, string Predicate, string Object);

sealed record AppendedView(long Position);

/// <param name="Graph">Null for the default graph.</param>
sealed record SchemaViolationView(string? Graph, string Record, string Field, string Message);

/// <param name="Items">The first schema violations.</param>
sealed record CheckView(int Records, int Misfits, IReadOnlyList<SchemaViolationView> Items);

/// <summary>What <c>quil hg kv</c>, <c>log</c> and <c>schema</c> print.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeyView))]
[JsonSerializable(typeof(TripleView))]
[JsonSerializable(typeof(AppendedView))]
[JsonSerializable(typeof(LoggedEvent))]
[JsonSerializable(typeof(CheckView))]
sealed partial class ModelJson : JsonSerializerContext;
