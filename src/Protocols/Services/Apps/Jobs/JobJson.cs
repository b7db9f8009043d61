using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows and calls of jobs. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(JobRow))]
[JsonSerializable(typeof(PartLease))]
[JsonSerializable(typeof(JobList))]
[JsonSerializable(typeof(JobListing))]
[JsonSerializable(typeof(ClaimResponse))]
[JsonSerializable(typeof(PartReport))]
[JsonSerializable(typeof(ReportResponse))]
[JsonSerializable(typeof(CommandStart))]
[JsonSerializable(typeof(TaskRecord))]
[JsonSerializable(typeof(WorkerRow))]
[JsonSerializable(typeof(LiarsRow))]
[JsonSerializable(typeof(WorkerHire))]
[JsonSerializable(typeof(WorkerCharge))]
[JsonSerializable(typeof(WorkerLie))]
[JsonSerializable(typeof(WorkUpdate))]
sealed partial class JobJson : JsonSerializerContext;
