using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Admin;

/// <summary>A node's mixnet status. Members are shown by name, or by address if they have none.</summary>
/// <param name="Reason">Why the phase is Off or Unavailable.</param>
/// <param name="FilledSlots">Filled slots in the newest batch, including cover traffic.</param>
/// <param name="AnonymitySet">How many nodes filled them.</param>
/// <param name="Waiting">This node's boxes that await a batch. Always 0 for an admin token of the network.</param>
/// <param name="Dropped">This node's boxes that found no batch. Always 0 for such a token.</param>
/// <param name="Differing">Members whose settings or view of the membership differ.</param>
sealed record MixView(
    string Run, string Phase, string? Reason, string? Hint, ulong? Epoch, IReadOnlyList<string> Committee,
    long RoundMs, int Slots, int SlotsEach, int FilledSlots, int AnonymitySet, MixBatchView? LastBatch, long Mixed,
    long Aborted, string? LastAbort, int Waiting, long Dropped, IReadOnlyList<string> Missing,
    IReadOnlyList<string> Differing, IReadOnlyList<MixBlameView> Blames)
{
    public bool Experimental { get; } = true;
}

/// <param name="Abort">Null when it was mixed.</param>
sealed record MixBatchView(
    long Number, string? Abort, long TookMs, IReadOnlyList<string> Mixers, bool Unchecked, int DamagedSlots);

sealed record MixBlameView(long Batch, string Member, string Offence);

/// <summary>JSON serialisation for the mixnet, with the conventions of <see cref="AdminJson"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MixView))]
sealed partial class MixJson : JsonSerializerContext;
