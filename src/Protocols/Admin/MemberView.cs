using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The network's membership: the response to <c>GET /api/v1/members</c> and each POST under it.</summary>
sealed record MembersView
{
    /// <summary>This node's target state: <c>Member</c>, <c>Away</c> or <c>Out</c>.</summary>
    public string Aim { get; init; } = "";

    /// <summary>This node's current state; see <see cref="MemberView.State"/>.</summary>
    public string State { get; init; } = "";

    /// <summary>Finality may still need its votes. A paused node can be stopped once this is false.</summary>
    public bool IsVoter { get; init; }

    /// <summary>The data that its join, pause or leave waits for; absent if it waits for none.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>After a revocation or rotation, the cluster key no longer admits a node.</summary>
    public bool AreInvitationsSuspended { get; init; }

    /// <summary>Whether the node is copying the members' data before becoming active.</summary>
    public bool Copies { get; init; }

    /// <summary>Names the chain.</summary>
    public Bytes32 Filter { get; init; }

    /// <summary>The head frame that this view reflects.</summary>
    public ulong Frame { get; init; }

    /// <summary>The members by rank, with former members last.</summary>
    public IReadOnlyList<MemberView> Items { get; init; } = [];

    /// <summary>The entries of <c>recovery.json</c> that this node follows, oldest first.</summary>
    public IReadOnlyList<RecoveryView> Recoveries { get => field ?? []; init; }
}

/// <summary>At frame <paramref name="From"/> all active members except these are evicted.</summary>
sealed record RecoveryView(ulong From, IReadOnlyList<Bytes32> Members);

/// <summary>A current or former member, or an applicant.</summary>
sealed record MemberView
{
    /// <summary>The node's name; empty if unknown.</summary>
    public string Name { get; init; } = "";

    public string PeerId { get; init; } = "";

    public Bytes32 Address { get; init; }

    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    /// <summary>The address with a checksum, <c>quil1..</c>.</summary>
    public string ChecksumAddress => CoinAddress.Format(Address);

    internal string ShownAddress => ChainAddress ?? ChecksumAddress;

    public Bytes32 PublicKey { get; init; }

    /// <summary><c>Applicant</c>, <c>Joining</c>, <c>Active</c>, <c>Leaving</c>, <c>Paused</c>, <c>Left</c>,
    /// <c>Evicted</c> or <c>Kicked</c>; <c>None</c> for a node that never asked.</summary>
    public string State { get; init; } = "";

    /// <summary>The frame in which it entered this state.</summary>
    public ulong Since { get; init; }

    public ulong Seniority { get; init; }

    /// <summary>Final checkpoints in a row that it did not vote on.</summary>
    public ulong Silence { get; init; }

    /// <summary>0 for the one whose turn to lead comes next; null for one that does not lead.</summary>
    public int? Position { get; init; }

    /// <summary>Its key was revoked, or left out of a rotation. It has no access, whatever its state.</summary>
    public bool IsRevoked { get; init; }

    /// <summary>Whether the answering node hears it now, as in its health.</summary>
    public bool? IsReachable { get; init; }
}

/// <summary>Body of <c>POST /api/v1/members/admit</c>.</summary>
/// <param name="Who">Public key or address of somebody who wants to join.</param>
sealed record AdmitRequest([property: JsonConverter(typeof(AddressConverter))] Bytes32? Who);
