using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/mesh: publishes this node's peer scores at the end of each epoch, and collects the other
/// members' reports. Frames include the reports, and rewards use their median.</summary>
sealed class MeshActor : ReceiveActor, IInspectable
{
    readonly ChainSettings _settings;
    readonly MeshRules _rules;
    readonly string _topic;
    readonly SortedDictionary<(uint Epoch, Bytes32 Reporter), MeshReport> _known = [];
    FrameNode? _head;
    uint? _reported;

    public MeshActor(ChainSettings settings, MeshRules rules)
    {
        (_settings, _rules) = (settings, rules);
        _topic = TopicNames.Mesh(settings.Genesis);
        Receive<ReelReady>(ready =>
        {
            _settings.Topics.Tell(new JoinTopic(_topic, Self));
            OnHead(ready.Head);
        });
        Receive<FollowHead>(head => OnHead(head.Change.To));
        Receive<ScoreList>(OnScores);
        Receive<Candidate>(candidate => Sender.Tell(new Validated(candidate.Ticket, Validate(candidate.Data.Span))));
        Receive<Published>(_ => { });
        Receive<PublishFailed>(_ => { });
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["reports"] = $"{_known.Count}",
        ["reported epoch"] = $"{_reported}",
        ["median"] = $"{_head?.Mesh.Medians.GetValueOrDefault(_settings.Identity.Address)}",
    };

    /// <summary>Requests the scores once per epoch, unless the head is stale.</summary>
    void OnHead(FrameNode head)
    {
        _head = head;
        var epoch = _rules.ReportedBehind(head);
        while (_known.Count > 0 && _known.First().Key is var oldest && oldest.Epoch < epoch)
            _known.Remove(oldest);
        var age = Clock.Now(Context.System) - head.Header.Timestamp;
        if (epoch is null || epoch == _reported
            || age > TimeSpan.FromMilliseconds(4 * _settings.Genesis.Profile.SlotMilliseconds))
            return;
        _reported = epoch;
        Context.System.ActorSelection(_settings.ScoresPath).Tell(new GetScores(), Self);
    }

    void OnScores(ScoreList scores)
    {
        if (_head is not { } head || _reported is not { } epoch)
            return;
        var entries = new SortedDictionary<Bytes32, byte>();
        foreach (var score in scores.Items.Where(score => score.Connected))
        {
            if (score.Peer.TryGetPublicKey(out var key) && key.Type == KeyType.Ed25519
                && NodeIdentity.AddressOf(new Bytes32(key.Data.Span)) is var address
                && address != _settings.Identity.Address && head.State.Ring.IsActive(Bytes32.Zero, address))
                entries[address] = MeshEpoch.Reported(score.Report, head.State.Level);
        }
        var report = new MeshReport(
            _settings.Genesis.Filter, epoch, _settings.Identity.Address,
            [.. entries.Select(entry => new MeshEntry(entry.Key, entry.Value))], default);
        var signature = _settings.Signatures.Sign(_settings.Identity.Seed.Span, report.SignedHash().ToArray());
        report = report with { Signature = signature };
        // Only members of ring 0 may report.
        if (entries.Count > 0 && _rules.IsValid(report, head) && TryKeep(report))
            _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(report)));
    }

    /// <summary>The sender may be a frame ahead, so a report on the next epoch is accepted too.</summary>
    Verdict Validate(ReadOnlySpan<byte> bytes)
    {
        if (!Canonical.TryRead<MeshReport>(bytes, out var report))
            return Verdict.Reject;
        if (_head is not { } head || report.Epoch < (_rules.ReportedBehind(head) ?? 0)
            || report.Epoch > (_rules.ReportedBehind(head) + 1 ?? 0)
            || _known.ContainsKey((report.Epoch, report.Reporter)))
            return Verdict.Ignore;
        if (!_rules.IsValid(report, head))
            return Verdict.Reject;
        return TryKeep(report) ? Verdict.Accept : Verdict.Ignore;
    }

    bool TryKeep(MeshReport report)
    {
        if (!_known.TryAdd((report.Epoch, report.Reporter), report))
            return false;
        Context.Parent.Tell(new MeshReportsKnown([.. _known.Values]));
        return true;
    }
}
