using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The mix's members and committee for a range of frames. Members are identified by index.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class MixEpoch
{
    public const ulong Frames = 720;

    /// <summary>The delay between the frame that seeds an epoch and its start, so that all agree on that
    /// frame.</summary>
    const ulong SettlingFrames = 16;

    readonly Bytes32[] _keys;

    MixEpoch(MixRules rules, Bytes32 filter, ulong number, Bytes32[] keys, IEnumerable<Bytes32> committee)
    {
        (Rules, Number, _keys) = (rules, number, keys);
        Committee = [.. committee.Select(IndexOf).Order()];
        // The number is omitted, so an epoch change with the same committee loses no batch while it propagates.
        Id = Kdf.Hash("qa/mix/epoch/v1\0"u8, Fields.Join(writer =>
        {
            writer.B32(filter);
            rules.Write(writer);
            Canonical.WriteHashes(writer, keys);
            foreach (var member in Committee)
                writer.U32((uint)member);
        }));
    }

    public MixRules Rules { get; }

    public ulong Number { get; }

    public Bytes32 Id { get; }

    /// <summary>The node keys of all members, ascending.</summary>
    public IReadOnlyList<Bytes32> Keys => _keys;

    public IReadOnlyList<int> Committee { get; }

    /// <summary>The number of slots that each sender fills in a batch.</summary>
    public int SlotsEach => Rules.Slots / Seats;

    /// <summary>Senders of a full batch.</summary>
    internal int Seats => Math.Min(_keys.Length, Math.Min(Rules.Slots, MixRules.SendersMax));

    /// <summary>Fewer senders would make the anonymity set too small.</summary>
    internal int SendersMin => (Seats + 1) / 2;

    public static ulong NumberAt(ulong head) => (Math.Max(head, SettlingFrames) - SettlingFrames) / Frames;

    /// <summary>The active members, padded with inactive ones if too few for a committee. A mix that tolerates a dead
    /// node thus keeps running after the chain marks that node inactive.</summary>
    public static IReadOnlyList<Member> MembersOf(MixRules rules, IReadOnlyList<Member> ring)
    {
        Member[] present = [.. ring.Where(static one => one.State is MemberState.Active or MemberState.Leaving)];
        return [.. present, .. ring
            .Where(static one => one.State is MemberState.Paused or MemberState.Evicted or MemberState.Joining)
            .OrderBy(static one => one.Address).Take(rules.CommitteeSize - present.Length)];
    }

    /// <param name="members">Enough for a committee.</param>
    /// <param name="vdfOutput">The output of frame <paramref name="number"/> times <see cref="Frames"/>.</param>
    public static MixEpoch Draw(
        MixRules rules, Bytes32 filter, ulong number, IReadOnlyList<Member> members, ReadOnlyMemory<byte> vdfOutput)
    {
        Invariant.Require(members.Count >= rules.CommitteeSize, "a committee is drawn from enough members");
        return new MixEpoch(rules, filter, number, [.. members.Select(static one => one.PublicKey).Order()], members
            .OrderBy(one => Kdf.Hash("qa/mix/draw/v1\0"u8, [.. vdfOutput.Span, .. one.Address.ToArray()]))
            .Take(rules.CommitteeSize).Select(static one => one.PublicKey));
    }

    /// <summary>Negative for a non-member.</summary>
    public int IndexOf(Bytes32 key) => Array.BinarySearch(_keys, key);

    /// <summary>The committee in the order in which it leads and deals in a batch.</summary>
    internal int[] Turns(long batch)
        => [.. Committee.Select((_, turn) => Committee[(int)((batch + turn) % Committee.Count)])];
}
