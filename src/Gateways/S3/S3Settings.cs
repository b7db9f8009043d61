using QuilActors.Gateways.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>What the S3 edge needs to know.</summary>
public sealed record S3Settings
{
    /// <summary>Answered where a client asks for a region, and the one that signatures must name; us-east-1 goes too.
    /// </summary>
    public string Region { get; init; } = "us-east-1";

    /// <summary>Hosts below which <c>{bucket}.{domain}</c> names a bucket.</summary>
    public IReadOnlyList<string> Domains { get; init; } = ["localhost"];

    /// <summary>The owner of all buckets and objects, the same at every node.</summary>
    public string OwnerId { get; init; } = Bytes32.Zero.ToString();

    /// <summary>The owner that earlier releases named at this node. A saved ACL may still name it.</summary>
    internal string? FormerOwnerId { get; init; }

    /// <summary>Of GET and HEAD.</summary>
    public AdmissionLimits Limits { get; init; } = new();

    /// <summary>Of all others. An account may have as many as there are: most of them wait for a slow line, and each
    /// holds no more of its body than the block that is coming.</summary>
    public AdmissionLimits WriteLimits { get; init; } = new() { RunningPerAccountMax = FilesManager.UploadsMax };

    /// <summary>A client that sends nothing of its body for so long has gone away.</summary>
    public TimeSpan SilenceMax { get; init; } = ClientBody.SilenceMax;

    /// <summary>A client that has sent all waits at most so long for an answer to begin, whatever it is that takes the
    /// time. Clients themselves give up after 60 s.</summary>
    public TimeSpan AnswerMax { get; init; } = TimeSpan.FromSeconds(50);

    /// <summary>Copies and completions take what they take: so often their client hears that they go on.</summary>
    public TimeSpan WordEvery { get; init; } = TimeSpan.FromSeconds(10);
}

/// <summary>How many requests run at once. While the node lags, all are halved.</summary>
public sealed record AdmissionLimits
{
    public int RunningMax { get; init; } = FilesManager.UploadsMax;

    public int WaitingMax { get; init; } = 512;

    /// <summary>Who waits longer is turned away, before its client gives up.</summary>
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(20);

    public int RunningPerAccountMax { get; init; } = 64;

    /// <summary>Blocks of 1 MiB that are on their way from request bodies to the replicas; as many more are being read.
    /// </summary>
    public int BodyBlocksMax { get; init; } = 256;
}
