using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Audit;

/// <summary>Follows the hash chain of a log from a trusted position, and reports where it is broken.</summary>
sealed class AuditChain(AuditCipher cipher, AuditPosition start)
{
    const int FindingsMax = 16;

    readonly List<AuditFinding> _findings = [];
    bool _hasSkipped;

    /// <summary>The end of the last readable batch.</summary>
    public AuditPosition Position { get; private set; } = start;

    /// <summary>The last ones, if there are many.</summary>
    public IReadOnlyList<AuditFinding> Findings => _findings;

    public void Add(AuditRow row)
    {
        if (cipher.Decrypt(row) is not var (batch, end))
        {
            _hasSkipped = true;
            return;
        }
        Expect(batch.Start, end.Time);
        Position = end;
    }

    /// <summary>Checks that the rows have led to the given position.</summary>
    public void Finish(AuditPosition end) => Expect(end, end.Time);

    void Expect(AuditPosition expected, Instant time)
    {
        if (expected != Position)
        {
            var (first, last) = (Position.Records + 1, expected.Records);
            var range = first == last ? $"record {first} was" : $"records {first} to {last} were";
            _findings.Add(new(time, first <= last ? $"{range} {(_hasSkipped ? "edited" : "removed")}"
                : $"records up to {Position.Records} were removed or replaced"));
        }
        if (_findings.Count > FindingsMax)
            _findings.RemoveAt(0);
        _hasSkipped = false;
    }
}
