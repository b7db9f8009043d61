using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The body of a data frame: requests by ascending hash, work summaries, votes, membership requests, evidence
/// and mesh reports.</summary>
sealed record FrameBody(IReadOnlyList<Request> Requests, IReadOnlyList<WorkSummary> Work)
    : ICanonical<FrameBody>
{
    internal const int BytesMin = 6 * 4;

    RecordHash _requestsRoot;

    public static FrameBody Empty { get; } = new([], []);

    /// <summary>Votes from a checkpoint of the branch to the next one, by ascending source and voter.</summary>
    public IReadOnlyList<Vote> Votes { get; init; } = [];

    /// <summary>Membership requests by ascending address, at most one per address.</summary>
    public IReadOnlyList<MemberOp> Members { get; init; } = [];

    /// <summary>Evidence of equivocation, by ascending address of the accused.</summary>
    public IReadOnlyList<Evidence> Evidence { get; init; } = [];

    /// <summary>Reports on the previous epoch, by ascending reporter.</summary>
    public IReadOnlyList<MeshReport> Mesh { get; init; } = [];

    internal Bytes32 RequestsRoot => _requestsRoot.Of(this, static body => ListRoot.OfLeafHashes(
        [.. body.Requests.Select(static (request, i) => ListRoot.LeafHash((uint)i, Canonical.ToArray(request)))]));

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteList(writer, Requests);
        Canonical.WriteList(writer, Work);
        Canonical.WriteList(writer, Votes);
        Canonical.WriteList(writer, Members);
        Canonical.WriteList(writer, Evidence);
        Canonical.WriteList(writer, Mesh);
    }

    public static FrameBody Read(ref CanonicalReader reader) => new(
        Canonical.ReadList<Request>(ref reader, FrameLimits.RequestsMax, Request.BytesMin),
        Canonical.ReadList<WorkSummary>(ref reader, FrameLimits.WorkSummariesMax, WorkSummary.BytesMin))
    {
        Votes = Canonical.ReadList<Vote>(ref reader, FrameLimits.VotesMax, Vote.BytesExact),
        Members = Canonical.ReadList<MemberOp>(ref reader, FrameLimits.MemberOpsMax, MemberOp.BytesExact),
        Evidence = Canonical.ReadList<Evidence>(ref reader, FrameLimits.EvidenceMax, Frames.Evidence.BytesMin),
        Mesh = Canonical.ReadList<MeshReport>(ref reader, FrameLimits.MeshReportsMax, MeshReport.BytesMin),
    };
}

/// <summary>A block of the chain: a header with its body, sent and stored together.</summary>
sealed record Frame(FrameHeader Header, FrameBody Body) : ICanonical<Frame>
{
    internal const int BytesMin = FrameHeader.BytesMin + FrameBody.BytesMin;

    /// <summary>The length of its encoding, found without encoding the requests.</summary>
    internal int SizeBytes => Canonical.ToArray(this with { Body = Body with { Requests = [] } }).Length
        + Body.Requests.Sum(static request => request.SizeBytes);

    public void Write(CanonicalWriter writer)
    {
        Header.Write(writer);
        Body.Write(writer);
    }

    public static Frame Read(ref CanonicalReader reader)
        => new(FrameHeader.Read(ref reader), FrameBody.Read(ref reader));

    /// <summary>Reads a frame from exactly these bytes; null with the reason when it is not one.</summary>
    public static Frame? TryRead(ReadOnlySpan<byte> bytes, out FrameReject reject)
    {
        reject = FrameReject.TooLarge;
        if (bytes.Length > FrameLimits.HeaderBytesMax + FrameLimits.BodyBytesMax)
            return null;
        var reader = new CanonicalReader(bytes);
        var header = FrameHeader.Read(ref reader);
        if (bytes.Length - reader.Remaining > FrameLimits.HeaderBytesMax)
            return null;
        var bodyBytes = reader.Remaining;
        var body = FrameBody.Read(ref reader);
        reject = bodyBytes > FrameLimits.BodyBytesMax ? FrameReject.TooLarge
            : reader.Complete ? FrameReject.None : FrameReject.Malformed;
        return reject == FrameReject.None ? new Frame(header, body) : null;
    }
}
