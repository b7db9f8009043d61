using System.Text;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Audit;

/// <summary>The records of one log that wait for the journal. Equal requests share a record. Requests beyond a limit
/// lose their details, but are still counted, by caller as far as possible.</summary>
sealed class AuditBuffer(string kind)
{
    public const string Omitted = "*";
    public const int RecordsMax = 8_192, SummariesMax = 16, ResourceCharsMax = 1_200, NameCharsMax = 200;

    /// <summary>The detailed records of denied or failed requests in a <see cref="Window"/>.</summary>
    public const int PerCallerMax = 500, PerWindowMax = 5_000;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    readonly List<AuditRecord> _records = [];
    readonly Dictionary<AuditRecord, int> _places = [];
    readonly Dictionary<(string Principal, string Source), int> _byCaller = [];
    Instant _windowEnd;
    int _inWindow, _summaries;

    public bool IsEmpty => _records.Count == 0;

    /// <param name="steady">A time that never steps.</param>
    public void Add(AuditRecord record, Instant steady)
    {
        record = record with
        {
            Action = Clip(record.Action, NameCharsMax),
            Resource = Clip(record.Resource, ResourceCharsMax),
            Result = Clip(record.Result, NameCharsMax),
            AccessKeyId = Clip(record.AccessKeyId, NameCharsMax),
        };
        if (kind != AuditKinds.Change && TryMerge(record))
            return;
        if (_records.Count < RecordsMax && TryAdmit(record, steady))
        {
            Append(record);
            return;
        }
        var summary = new AuditRecord(kind, record.Principal, Omitted, Omitted, Omitted)
        { Time = record.Time, Source = record.Source };
        if (_summaries >= SummariesMax && !_places.ContainsKey(KeyOf(summary)))
            summary = summary with { Principal = Omitted, Source = Omitted };
        if (TryMerge(summary))
            return;
        _summaries++;
        Append(summary);
    }

    public AuditRecord[] Take()
    {
        AuditRecord[] taken = [.. _records];
        _records.Clear();
        _places.Clear();
        _summaries = 0;
        return taken;
    }

    static AuditRecord KeyOf(AuditRecord record) => record with { Time = default, RequestId = "" };

    /// <summary>Also replaces half of a surrogate pair, which UTF-8 cannot hold.</summary>
    static string Clip(string text, int charsMax) => text.Length <= charsMax && Ascii.IsValid(text) ? text
        : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text[..Math.Min(text.Length, charsMax)]));

    bool TryMerge(AuditRecord record)
    {
        if (!_places.TryGetValue(KeyOf(record), out var place))
            return false;
        _records[place] = _records[place] with { Count = _records[place].Count + 1 };
        return true;
    }

    void Append(AuditRecord record)
    {
        _places[KeyOf(record)] = _records.Count;
        _records.Add(record);
    }

    bool TryAdmit(AuditRecord record, Instant steady)
    {
        if (kind is not (AuditKinds.Denied or AuditKinds.Failed))
            return true;
        if (steady >= _windowEnd)
        {
            (_windowEnd, _inWindow) = (steady + Window, 0);
            _byCaller.Clear();
        }
        var caller = (record.Principal, record.Source);
        var count = _byCaller.GetValueOrDefault(caller);
        if (count >= PerCallerMax || _inWindow >= PerWindowMax)
            return false;
        (_byCaller[caller], _inWindow) = (count + 1, _inWindow + 1);
        return true;
    }
}
