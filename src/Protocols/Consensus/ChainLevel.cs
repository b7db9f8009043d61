using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The version of a chain's rules and formats. A program reads every level up to <see cref="Highest"/>, and
/// writes only what the level of its chain allows.</summary>
static class ChainLevel
{
    public const int Initial = 1;

    /// <summary>Proofs in turns, stripes on holders, and recovery points.</summary>
    public const int Stripes = 2;

    /// <summary>Deals on the chain, the open storage market, and the salt of the <see cref="FrameBeacon"/>. Level 3 has
    /// no rules for the chain.</summary>
    public const int Market = 4;

    /// <summary>Further condition keys, and the extended records of recovery points, credentials and apps.</summary>
    public const int Safety = 5;

    /// <summary>Volumes, sum tries for storage proofs, and paid reads.</summary>
    public const int Resilience = 6;

    /// <summary>Shared settings, stored logs, and snapshots that share objects.</summary>
    public const int Longevity = 7;

    /// <summary>The records of small writes to volumes, payments, and fees for new coins.</summary>
    public const int Integrity = 8;

    /// <summary>The records of apps that a member of the previous level cannot read, and a fair launch that pays only
    /// for tickets and validating.</summary>
    public const int Defaults = 9;

    /// <summary>The services write the formats of this level even while the chain is lower, and do not work with a
    /// member that lacks it.</summary>
    public const int Floor = Integrity;

    public const int Highest = Defaults;

    /// <summary>A level is encoded in one byte.</summary>
    public const int Max = byte.MaxValue;

    const string ProtocolPrefix = "/quilactors/level/";

    /// <summary>The protocol id by which a program announces a level above the initial one.</summary>
    public static string ProtocolId(int level) => ProtocolPrefix + level.ToString(CultureInfo.InvariantCulture);

    /// <summary>The highest level among the protocol ids of a peer.</summary>
    public static int AnnouncedBy(IEnumerable<string> protocols) => protocols
        .Select(static id => id.StartsWith(ProtocolPrefix, StringComparison.Ordinal) && byte.TryParse(
            id.AsSpan(ProtocolPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var level)
            ? level : Initial)
        .Append(Initial).Max();

    /// <summary>The level as a big-endian number, for votes and the state root.</summary>
    public static Bytes32 Encode(int level)
    {
        var bytes = new byte[Bytes32.Length];
        bytes[^1] = checked((byte)level);
        return new Bytes32(bytes);
    }

    /// <returns>0 if the value is not a level.</returns>
    public static int Decode(Bytes32 value) => value.ToArray()[^1] is var level && Encode(level) == value ? level : 0;
}

/// <summary>The network runs at a level above <see cref="ChainLevel.Highest"/>.</summary>
sealed class UnsupportedLevelException(int level)
    : Exception($"the network runs at level {level}, but this program supports only up to level {ChainLevel.Highest}")
{
    public const string Remedy = "install a newer version of quil and start the node again";

    public static void ThrowIfAbove(int level)
    {
        if (level > ChainLevel.Highest)
            throw new UnsupportedLevelException(level);
    }
}
