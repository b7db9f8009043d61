using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>The settings of the S3 gateway.</summary>
sealed record S3Settings
{
    /// <summary>The region reported to clients. Once it is set, signatures must be for it or for us-east-1.</summary>
    public string Region { get => FixedRegion ?? "us-east-1"; init => FixedRegion = value; }

    /// <summary>Null accepts signatures for any region.</summary>
    internal string? FixedRegion { get; init; }

    /// <summary>Unless the operator has fixed one, every region name means this network.</summary>
    internal bool IsInRegion(string region) => FixedRegion is null || region.Length == 0 || region == FixedRegion;

    /// <summary>Whether presigned URLs and POST forms may use Signature Version 2.</summary>
    internal bool AcceptsSignatureV2 { get; init; } = true;

    /// <summary>Hosts below which <c>{bucket}.{domain}</c> names a bucket.</summary>
    public IReadOnlyList<string> Domains { get; init; } = ["localhost"];

    /// <summary>The owner of all buckets and objects, the same at every node.</summary>
    public string OwnerId { get; init; } = Bytes32.Zero.ToString();

    /// <summary>This node's address, which a saved ACL may name as the owner.</summary>
    internal string? FormerOwnerId { get; init; }

    /// <summary>The limits for GET and HEAD.</summary>
    public AdmissionLimits Limits { get; init; } = new();

    /// <summary>The limits for other methods. One account may use all slots, since most uploads wait on a slow
    /// connection and each buffers only its current block.</summary>
    public AdmissionLimits WriteLimits { get; init; } = new() { RunningPerAccountMax = FilesManager.UploadsMax };

    /// <summary>The idle timeout for request bodies.</summary>
    public TimeSpan SilenceMax { get; init; } = ClientBody.SilenceMax;

    /// <summary>The longest time from the end of a request to the start of its response. Clients time out after 60
    /// s.</summary>
    public TimeSpan AnswerMax { get; init; } = TimeSpan.FromSeconds(50);

    /// <summary>The keep-alive interval for copies and completions, which have no time limit.</summary>
    public TimeSpan WordEvery { get; init; } = TimeSpan.FromSeconds(10);
}
