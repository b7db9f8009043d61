using QuilActors.Actors.Files;

namespace QuilActors.Gateways.Http;

/// <summary>How many requests run at once. While the node lags, all are halved.</summary>
sealed record AdmissionLimits
{
    public int RunningMax { get; init; } = FilesManager.UploadsMax;

    public int WaitingMax { get; init; } = 512;

    /// <summary>A request queued for longer is rejected, before its client times out.</summary>
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(20);

    public int RunningPerAccountMax { get; init; } = 64;

    /// <summary>The most 1 MiB blocks being stored at once; as many again may be being read.</summary>
    public int BodyBlocksMax { get; init; } = 256;
}
