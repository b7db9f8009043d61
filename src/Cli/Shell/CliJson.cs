using System.Text.Json.Serialization;
using QuilActors.Cli.Actor;

namespace QuilActors.Cli.Shell;

/// <summary>JSON metadata for the records that commands print but the admin API does not define.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ActorRate))]
[JsonSerializable(typeof(Shard.ReplacementSteps))]
[JsonSerializable(typeof(Backup.BackupView))]
sealed partial class CliJson : JsonSerializerContext;
