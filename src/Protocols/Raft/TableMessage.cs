using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>A Raft log position. Replicas at the same position have the same rows (Log Matching).</summary>
/// <param name="Term">The term of the leader that wrote the entry; a term has at most one leader.</param>
/// <param name="Index">The log index.</param>
readonly record struct Position(long Term, long Index)
{
    public bool IsBehind(Position other) => (Term, Index).CompareTo((other.Term, other.Index)) < 0;

    internal void Write(CanonicalWriter writer)
    {
        writer.I64(Term);
        writer.I64(Index);
    }

    internal static Position Read(ref CanonicalReader reader) => new(reader.I64(), reader.I64());
}

/// <summary>A Raft log entry: the row changes of calls that commit together. It names the position before it
/// (prevLogTerm and prevLogIndex).</summary>
sealed record RaftEntry(Position Previous, long Term, IReadOnlyList<Row> Changes)
{
    public Position Position => new(Term, Previous.Index + 1);

    public int Bytes { get; } = 128 + Changes.Sum(change => change.Bytes);

    public static RaftEntry Read(ref CanonicalReader reader)
        => new(Position.Read(ref reader), reader.I64(), Row.ReadAll(ref reader));

    public void Write(CanonicalWriter writer)
    {
        Previous.Write(writer);
        writer.I64(Term);
        Row.WriteAll(writer, Changes);
    }
}

/// <summary>A Raft message, or a client call forwarded between replicas. Any may be lost or delayed.</summary>
abstract record TableMessage(long Term)
{
    public const string ProtocolId = "/quilactors/table/1.0.0";

    /// <summary>Whether it belongs to a client call. Those have lower priority than Raft messages.</summary>
    public bool IsOfCall => this is ForwardRequest or CancelRequest or ForwardResponse;

    /// <summary>Whether it must immediately precede the next message to the same replica.</summary>
    public bool AnnouncesNext => this is ExtendTimeout { IsForNextMessage: true };

    /// <summary>The approximate size of the rows, call or response that it carries.</summary>
    internal int PayloadBytes => this switch
    {
        AppendEntries append => append.Entries.Sum(entry => entry.Bytes),
        InstallSnapshot copy => copy.Rows.Sum(row => row.Bytes),
        ForwardRequest forward => forward.Call.Length,
        ForwardResponse answered => answered.Answer.Length,
        _ => 0,
    };

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.I64(Term);
        Write(writer);
    });

    /// <summary>Returns null if the bytes are not a valid message.</summary>
    public static TableMessage? Decode(ReadOnlySpan<byte> bytes)
    {
        var r = new CanonicalReader(bytes);
        var term = r.I64();
        TableMessage? message = r.U8() switch
        {
            1 => new RequestVote(term, Position.Read(ref r), r.Flag()),
            2 => new VoteGranted(term, r.Flag()),
            3 => new AppendEntries(term, r.I64(), r.List(int.MaxValue, 28, RaftEntry.Read)),
            4 => new InstallSnapshot(term, r.I64(), Position.Read(ref r), (int)r.U32(), r.Flag(), Row.ReadAll(ref r)),
            5 => new AppendResponse(term, r.I64(), Position.Read(ref r), (int)r.U32()),
            6 => new ForwardRequest(term, r.I64(), r.I64(), r.Raw(r.Remaining).ToArray()),
            7 => new CancelRequest(term, r.I64()),
            8 => new ForwardResponse(term, r.I64(), r.Raw(r.Remaining).ToArray()),
            9 => new LeaderSteppedDown(term),
            10 => new ExtendTimeout(term, (int)Math.Min(r.U32(), TableLimits.MessageBytesMax), r.Flag()),
            11 => new RecoveryRequest(term, r.I64()),
            12 => new RecoveryReply(term, r.I64(), r.Flag(), Position.Read(ref r),
                r.List(int.MaxValue, Bytes32.Length, static (ref one) => one.B32())),
            13 => new Leaving(term, r.Flag()),
            14 => new CallsPaused(term, r.Flag()),
            15 => new TimeoutNow(term),
            16 => new Distance(term, new TimeSpan(r.I64())),
            17 => new HandingOver(term, r.Flag()),
            _ => null,
        };
        return r.Complete ? message : null;
    }

    private protected abstract void Write(CanonicalWriter writer);

    /// <summary>Raft's RequestVote, with the candidate's last log position.</summary>
    /// <param name="IsPreVote">A pre-vote: it only asks whether the candidate would win, so that a replica returning
    /// from a partition does not depose the leader.</param>
    internal sealed record RequestVote(long Term, Position Position, bool IsPreVote) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(1);
            Position.Write(writer);
            writer.Flag(IsPreVote);
        }
    }

    /// <summary>A granted vote or pre-vote. A rejection is not sent.</summary>
    internal sealed record VoteGranted(long Term, bool IsPreVote) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(2);
            writer.Flag(IsPreVote);
        }
    }

    /// <summary>Raft's AppendEntries; a heartbeat if it has no entries.</summary>
    /// <param name="Timestamp">Ticks of the leader's monotonic clock; increases with every message.</param>
    internal sealed record AppendEntries(long Term, long Timestamp, IReadOnlyList<RaftEntry> Entries)
        : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(3);
            writer.I64(Timestamp);
            writer.Count(Entries.Count);
            foreach (var entry in Entries)
                entry.Write(writer);
        }
    }

    /// <summary>From a learner; see <see cref="RaftRecovery"/>.</summary>
    internal sealed record RecoveryRequest(long Term, long Nonce) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(11);
            writer.I64(Nonce);
        }
    }

    /// <param name="IsTrusted">The sender is not a learner itself.</param>
    internal sealed record RecoveryReply(
        long Term, long Nonce, bool IsTrusted, Position Position, IReadOnlyList<Bytes32> Voters) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(12);
            writer.I64(Nonce);
            writer.Flag(IsTrusted);
            Position.Write(writer);
            writer.Count(Voters.Count);
            foreach (var voter in Voters)
                writer.B32(voter);
        }
    }

    /// <summary>The leader has stepped down, so followers need not wait for the election timeout.</summary>
    internal sealed record LeaderSteppedDown(long Term) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer) => writer.U8(9);
    }

    /// <summary>The sender is about to stop, and repeats this at every tick. See <see cref="LeadershipTransfer"/>.
    /// </summary>
    /// <param name="PausesCalls">It leads, and new calls should wait for its successor.</param>
    internal sealed record Leaving(long Term, bool PausesCalls) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(13);
            writer.Flag(PausesCalls);
        }
    }

    /// <summary>The sender's round trip to its nearest majority. See <see cref="LeaderPlacement"/>.</summary>
    internal sealed record Distance(long Term, TimeSpan RoundTrip) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(16);
            writer.I64(RoundTrip.Ticks);
        }
    }

    /// <summary>Like <see cref="Leaving"/>, from a leader that keeps running.</summary>
    /// <param name="PausesCalls">False if it has abandoned the transfer.</param>
    internal sealed record HandingOver(long Term, bool PausesCalls) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(17);
            writer.Flag(PausesCalls);
        }
    }

    /// <summary>A follower forwards no more calls to the leader of this term.</summary>
    /// <param name="IsDrained">All its earlier calls are answered.</param>
    internal sealed record CallsPaused(long Term, bool IsDrained) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(14);
            writer.Flag(IsDrained);
        }
    }

    /// <summary>Raft's TimeoutNow: the leader asks its successor to start an election, without a pre-vote.</summary>
    internal sealed record TimeoutNow(long Term) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer) => writer.U8(15);
    }

    /// <summary>Extends the receiver's timeout: the sender is about to send or process this many bytes and may be
    /// silent meanwhile. A replica that does not know this message drops it.</summary>
    /// <param name="IsForNextMessage">The bytes are those of the sender's next message.</param>
    internal sealed record ExtendTimeout(long Term, int Bytes, bool IsForNextMessage) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(10);
            writer.Count(Bytes);
            writer.Flag(IsForNextMessage);
        }
    }

    /// <summary>Raft's InstallSnapshot: one chunk of the rows as of a log position. The offset counts rows.</summary>
    internal sealed record InstallSnapshot(
        long Term, long Timestamp, Position LastIncluded, int Offset, bool IsLast, IReadOnlyList<Row> Rows)
        : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(4);
            writer.I64(Timestamp);
            LastIncluded.Write(writer);
            writer.Count(Offset);
            writer.Flag(IsLast);
            Row.WriteAll(writer, Rows);
        }
    }

    /// <summary>The response to AppendEntries and InstallSnapshot: what the follower has on disk after the message with
    /// this timestamp.</summary>
    internal sealed record AppendResponse(long Term, long Timestamp, Position Position, int SnapshotOffset)
        : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(5);
            writer.I64(Timestamp);
            Position.Write(writer);
            writer.Count(SnapshotOffset);
        }
    }

    /// <summary>A client call that a follower forwards to the leader.</summary>
    /// <param name="Timestamp">The newest leader timestamp that the sender had seen. It lets the leader reject a call
    /// that was delayed by a partition.</param>
    internal sealed record ForwardRequest(long Term, long Timestamp, long Ticket, byte[] Call) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(6);
            writer.I64(Timestamp);
            writer.I64(Ticket);
            writer.Raw(Call);
        }
    }

    /// <summary>Cancels a forwarded call whose client has disconnected.</summary>
    internal sealed record CancelRequest(long Term, long Ticket) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(7);
            writer.I64(Ticket);
        }
    }

    /// <summary>The leader's response to a forwarded call.</summary>
    internal sealed record ForwardResponse(long Term, long Ticket, byte[] Answer) : TableMessage(Term)
    {
        private protected override void Write(CanonicalWriter writer)
        {
            writer.U8(8);
            writer.I64(Ticket);
            writer.Raw(Answer);
        }
    }
}
