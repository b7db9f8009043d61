using System.Security.Cryptography;
using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An object beside a job's output that says how one input was computed. It is written after the outputs, and
/// lets later jobs reuse them.</summary>
/// <param name="Fingerprint">See <see cref="CommandSpec.FingerprintOf"/>. Null unless the last run succeeded.</param>
/// <param name="Outputs">The ETags of the last run that had outputs, by path.</param>
sealed record TaskRecord(string? Fingerprint, IReadOnlyDictionary<string, string> Outputs)
{
    public const int BytesMax = 4 << 20;

    public long Fuel { get; init; }

    /// <summary>See <see cref="PlacedResult.Worker"/>.</summary>
    public string? Worker { get; init; }

    /// <summary>The run that wrote the outputs has left error output in <see cref="TaskKeys.Log"/>.</summary>
    public bool HasLog { get; init; }

    public static TaskRecord Of(string fingerprint, PlacedResult placed)
    {
        var outputs = placed.Result.Files.ToDictionary(
            static file => file.Path, static file => Convert.ToHexStringLower(MD5.HashData(file.Content.Span)));
        return new(fingerprint, outputs)
        {
            Fuel = placed.Result.Fuel,
            Worker = placed.Worker,
            HasLog = placed.Result.Log.Length > 0,
        };
    }

    /// <summary>Null if a user has replaced it with something else.</summary>
    public static TaskRecord? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, JobJson.Default.TaskRecord) is { Outputs: not null } record
                ? record : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, JobJson.Default.TaskRecord);
}
