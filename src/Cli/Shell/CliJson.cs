using System.Text.Json.Serialization;
using QuilActors.Cli.Actor;

namespace QuilActors.Cli.Shell;

/// <summary>The records that verbs print and the node does not send.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ActorRate))]
[JsonSerializable(typeof(Shard.ReplacementSteps))]
[JsonSerializable(typeof(Backup.BackupView))]
sealed partial class CliJson : JsonSerializerContext;
