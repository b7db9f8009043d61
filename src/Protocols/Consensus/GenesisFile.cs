using System.Globalization;
using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A genesis file that cannot be used; the message names the field and what it must be.</summary>
sealed class GenesisException(string message) : Exception(message)
{
    /// <summary>The file may be valid, but needs a newer program.</summary>
    internal bool IsTooNew { get; init; }
}

/// <summary>The genesis file: JSON with format, profile, filter, time, seed, app, shardBits, members, and optionally
/// indexSteps, vdf, pulseSquarings, frameSquarings, joinFrames, level, launch, accountEpoch and firstFilter. Unknown
/// fields are errors, since a node that ignores one may leave the network.</summary>
static class GenesisFile
{
    public const string Format = "quilactors-genesis/1";
    public const int BytesMax = 1024 * 1024;
    const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'", Fair = "fair";

    static readonly string[] Fields =
    [
        "format", "profile", "filter", "time", "seed", "app", "shardBits", "indexSteps", "level", "accountEpoch",
        "firstFilter", "vdf", "pulseSquarings", "frameSquarings", "joinFrames", "launch", "members",
    ];

    public static string ToJson(Genesis genesis)
    {
        using var output = new MemoryStream();
        using (var json = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("format", Format);
            json.WriteString("profile", genesis.Profile.Name);
            json.WriteString("filter", genesis.Filter.ToString());
            json.WriteString("time", DateTimeOffset.FromUnixTimeMilliseconds(genesis.TimeMs)
                .ToString(TimeFormat, CultureInfo.InvariantCulture));
            json.WriteString("seed", Convert.ToHexStringLower(genesis.Seed.Span));
            json.WriteString("app", genesis.App.ToString());
            json.WriteNumber("shardBits", genesis.ShardBits);
            if (genesis.Profile.IndexSteps > 0)
                json.WriteNumber("indexSteps", genesis.Profile.IndexSteps);
            WriteTiming(json, genesis.Profile);
            if (genesis.Level > ChainLevel.Initial)
                json.WriteNumber("level", genesis.Level);
            if (genesis.Profile.IsFairLaunch)
                json.WriteString("launch", Fair);
            if (genesis.AccountEpoch > 0)
                json.WriteNumber("accountEpoch", genesis.AccountEpoch);
            if (genesis.FirstFilter != genesis.Filter)
                json.WriteString("firstFilter", genesis.FirstFilter.ToString());
            json.WriteStartArray("members");
            foreach (var key in genesis.MemberKeys)
                json.WriteStringValue(key.ToString());
            json.WriteEndArray();
            json.WriteEndObject();
        }
        return Encoding.UTF8.GetString(output.ToArray()) + "\n";
    }

    /// <exception cref="GenesisException">The text is not a valid genesis file.</exception>
    public static Genesis Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return Read(document.RootElement);
        }
        catch (JsonException e)
        {
            throw new GenesisException($"not valid JSON: {e.Message}");
        }
    }

    static Genesis Read(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
            throw new GenesisException("the file must contain a JSON object");
        // First, since a higher level may have fields that this program does not know.
        var level = Level(root);
        foreach (var property in root.EnumerateObject())
        {
            if (!Fields.Contains(property.Name))
                throw new GenesisException($"unknown field '{property.Name}'");
        }
        if (Text(root, "format") is var format && format != Format)
            throw new GenesisException($"format is '{format}', this version reads '{Format}'");
        var name = Text(root, "profile");
        var profile = Named(name)
            ?? throw new GenesisException(
                $"profile '{name}' is not known; known: {string.Join(", ", ConsensusProfile.All.Select(p => p.Name))}");
        if (root.TryGetProperty("indexSteps", out _))
            profile = profile with { IndexSteps = Number(root, "indexSteps", FrameLimits.IndexStepsMax) };
        profile = profile.Secure ? WithCalibration(root, profile) : WithVdf(root, profile);
        profile = profile with { IsFairLaunch = IsFairLaunch(root, level) };
        var filter = Hash(root, "filter");
        if (filter.IsZero)
            throw new GenesisException("filter must not be zero, which is reserved for the master clock");
        var genesis = new Genesis(profile, filter, Time(root), Seed(root), Hash(root, "app"),
            Number(root, "shardBits", ConsensusLimits.ShardBitsMax), Members(root))
        {
            Level = level,
            AccountEpoch = root.TryGetProperty("accountEpoch", out _)
                ? (uint)Number(root, "accountEpoch", int.MaxValue) : 0,
        };
        return root.TryGetProperty("firstFilter", out _)
            ? genesis with { FirstFilter = Hash(root, "firstFilter") } : genesis;
    }

    static ConsensusProfile? Named(string name) => ConsensusProfile.All.FirstOrDefault(known => known.Name == name);

    static void WriteTiming(Utf8JsonWriter json, ConsensusProfile profile)
    {
        if (Named(profile.Name) is not { } named)
            return;
        if (profile.VdfProfile != named.VdfProfile)
            json.WriteString("vdf", profile.VdfProfile);
        if (profile.MasterDifficulty != named.MasterDifficulty)
            json.WriteNumber("pulseSquarings", profile.MasterDifficulty);
        if (profile.DataDifficulty != named.DataDifficulty)
            json.WriteNumber("frameSquarings", profile.DataDifficulty);
        if (named.Secure && profile.ConfirmFramesMin != named.ConfirmFramesMin)
            json.WriteNumber("joinFrames", profile.ConfirmFramesMin);
    }

    /// <summary>A development network may choose a lighter VDF.</summary>
    static ConsensusProfile WithVdf(JsonElement root, ConsensusProfile profile)
    {
        Forbid(root, "joinFrames", profile);
        var name = root.TryGetProperty("vdf", out _) ? Text(root, "vdf") : profile.VdfProfile;
        if (!VdfProfile.TryFind(name, out var vdf))
            throw new GenesisException($"vdf '{name}' is not known; known: {string.Join(", ", VdfProfile.All)}");
        return profile.WithVdf(vdf,
            Squarings("pulseSquarings", profile.MasterDifficulty), Squarings("frameSquarings", profile.DataDifficulty));

        uint Squarings(string field, uint max) => Optional(root, field, 1, max) ?? max;
    }

    /// <summary>A secure network relies on its VDF and its delay, so it can only fit the delay to its machines.
    /// </summary>
    static ConsensusProfile WithCalibration(JsonElement root, ConsensusProfile profile)
    {
        Forbid(root, "vdf", profile);
        var wait = Optional(root, "joinFrames", Calibration.JoinFrames, (uint)profile.ConfirmFramesMin);
        return (profile with { ConfirmFramesMin = wait ?? profile.ConfirmFramesMin }).WithSquarings(
            Squarings("pulseSquarings") ?? profile.MasterDifficulty,
            Squarings("frameSquarings") ?? profile.DataDifficulty);

        uint? Squarings(string field) => Optional(root, field, Calibration.SquaringsMin, Calibration.SquaringsMax);
    }

    static uint? Optional(JsonElement root, string name, uint min, uint max)
        => root.TryGetProperty(name, out _) ? (uint)Number(root, name, (int)max, (int)min) : null;

    static void Forbid(JsonElement root, string name, ConsensusProfile profile)
    {
        if (root.TryGetProperty(name, out _))
            throw new GenesisException($"{name} cannot be set with the {profile.Name} profile");
    }

    static bool IsFairLaunch(JsonElement root, int level)
    {
        if (!root.TryGetProperty("launch", out _))
            return false;
        if (Text(root, "launch") is var launch && launch != Fair)
            throw new GenesisException($"launch is '{launch}', but must be '{Fair}' or left out");
        return level >= ChainLevel.Integrity
            ? true : throw new GenesisException($"a fair launch needs a level of at least {ChainLevel.Integrity}");
    }

    static int Level(JsonElement root)
    {
        if (!root.TryGetProperty("level", out _))
            return ChainLevel.Initial;
        var level = Number(root, "level", ChainLevel.Max, ChainLevel.Initial);
        return level <= ChainLevel.Highest ? level
            : throw new GenesisException(new UnsupportedLevelException(level).Message) { IsTooNew = true };
    }

    internal static JsonElement Field(JsonElement root, string name, JsonValueKind kind)
        => !root.TryGetProperty(name, out var value) ? throw new GenesisException($"field '{name}' is missing")
            : value.ValueKind == kind ? value
            : throw new GenesisException($"field '{name}' must be a JSON {kind.ToString().ToLowerInvariant()}");

    static string Text(JsonElement root, string name) => Field(root, name, JsonValueKind.String).GetString()!;

    static Bytes32 Hash(JsonElement root, string name)
        => Bytes32.TryParse(Text(root, name), out var value) ? value
            : throw new GenesisException($"{name} must have 64 hex digits");

    static long Time(JsonElement root)
        => DateTimeOffset.TryParseExact(Text(root, "time"), TimeFormat, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var time)
            ? time.ToUnixTimeMilliseconds()
            : throw new GenesisException("time must look like 2026-01-31T12:00:00.000Z");

    static byte[] Seed(JsonElement root)
    {
        var text = Text(root, "seed");
        try
        {
            var seed = Convert.FromHexString(text);
            return seed.Length is > 0 and <= Genesis.SeedBytesMax ? seed
                : throw new GenesisException($"seed must have 1 to {Genesis.SeedBytesMax} bytes");
        }
        catch (FormatException)
        {
            throw new GenesisException("seed must be hex digits");
        }
    }

    static int Number(JsonElement root, string name, int max, int min = 0)
        => Field(root, name, JsonValueKind.Number).TryGetInt32(out var number) && number >= min && number <= max
            ? number
            : throw new GenesisException($"{name} must be {min} to {max}");

    static IReadOnlyList<Bytes32> Members(JsonElement root)
    {
        var items = Field(root, "members", JsonValueKind.Array);
        if (items.GetArrayLength() is 0 or > ConsensusLimits.MembersMax)
            throw new GenesisException($"members must be 1 to {ConsensusLimits.MembersMax} public keys");
        var keys = new SortedSet<Bytes32>();
        var index = 0;
        foreach (var item in items.EnumerateArray())
        {
            if (item.ValueKind != JsonValueKind.String || !Bytes32.TryParse(item.GetString(), out var key))
                throw new GenesisException($"members[{index}] must be a public key of 64 hex digits");
            if (!keys.Add(key))
                throw new GenesisException($"members[{index}] occurs twice");
            index++;
        }
        return [.. keys];
    }
}
