using System.Text.Json;

namespace QuilActors.Protocols.Vdf;

/// <summary>Reads files of proofs: a JSON object, an array of them or JSON Lines of
/// <c>{"format":"quil-vdf-proof/1","profile","challenge","difficulty","proof"}</c>, bytes as plain hex. Format and
/// profile may be missing. An object with <c>vectors</c> or <c>proofs</c> stands for that array.</summary>
static class ProofFile
{
    public const string Format = "quil-vdf-proof/1";

    public const int BytesMax = 64 << 20;

    static readonly string[] Lists = ["vectors", "proofs"];
    static readonly string[] ChallengeNames = ["challenge", "preimage_sha3_256", "challengeSha3_256"];
    static readonly string[] ProofNames = ["proof", "proof516", "vdfProof"];
    static readonly string[] ExpectationNames = ["valid", "expect_strict"];
    static readonly string[] LabelNames = ["name", "increment"];
    static readonly string[] DiscriminantNames = ["discriminant", "discriminant_abs_hex"];
    static readonly string[] PeerNames = ["peer_id", "peerIdMultihash"];
    static readonly string[] InputNames = ["input"];
    static readonly string[] CommitmentNames = ["kzgCommitment"];

    /// <param name="utf8">The file's content.</param>
    /// <param name="records">Empty on failure.</param>
    /// <param name="fault">Names the record and the field that cannot be read.</param>
    public static bool TryRead(ReadOnlySpan<byte> utf8, out IReadOnlyList<ProofRecord> records, out string fault)
    {
        var found = new List<ProofRecord>();
        records = [];
        fault = "";
        if (utf8.Length > BytesMax)
        {
            fault = $"the file is larger than {BytesMax >> 20} MiB";
            return false;
        }
        try
        {
            var reader = new Utf8JsonReader(utf8, new() { AllowMultipleValues = true });
            while (JsonDocument.TryParseValue(ref reader, out var document))
            {
                using (document)
                    if (!TryAdd(document.RootElement, null, found, out fault))
                        return false;
                if (!reader.Read())
                    break;
            }
        }
        catch (JsonException e)
        {
            fault = $"not valid JSON at line {e.LineNumber + 1}, byte {e.BytePositionInLine}";
            return false;
        }
        if (found.Count == 0)
        {
            fault = "the file contains no records";
            return false;
        }
        records = found;
        return true;
    }

    /// <param name="owner">The object that contains the list. It may name one peer for all records.</param>
    static bool TryAdd(JsonElement element, JsonElement? owner, List<ProofRecord> records, out string fault)
    {
        if (element.ValueKind == JsonValueKind.Object)
            foreach (var name in Lists)
                if (element.TryGetProperty(name, out var list) && list.ValueKind == JsonValueKind.Array)
                    return TryAdd(list, element, records, out fault);
        fault = "";
        if (element.ValueKind == JsonValueKind.Array)
        {
            foreach (var one in element.EnumerateArray())
                if (!TryReadRecord(one, owner, records, out fault))
                    return false;
            return true;
        }
        return TryReadRecord(element, owner, records, out fault);
    }

    static bool TryReadRecord(
        JsonElement element, JsonElement? owner, List<ProofRecord> records, out string fault)
    {
        var index = records.Count;
        string At(string field, string what) => $"record {index}, field '{field}': {what}";
        if (element.ValueKind != JsonValueKind.Object)
        {
            fault = $"record {index} is not a JSON object";
            return false;
        }
        var profile = VdfProfile.Quilibrium2048;
        if (element.TryGetProperty("format", out var format) && Text(format) != Format)
            fault = At("format", $"'{Text(format)}' is not {Format}");
        else if (element.TryGetProperty("profile", out var name) && !VdfProfile.TryFind(Text(name), out profile))
            fault = At("profile", $"'{Text(name)}' is not one of {string.Join(", ", VdfProfile.All)}");
        else if (!TryHex(element, ChallengeNames, out var challenge, out var why))
            fault = At(ChallengeNames[0], why);
        else if (!TryNumber(element, "difficulty", out var squarings))
            fault = At("difficulty", "must be a number of squarings below 2^32");
        else if (!TryHex(element, ProofNames, out var proof, out why))
            fault = At(ProofNames[0], why);
        else if (Find(element, DiscriminantNames) is not null & !TryHex(element, DiscriminantNames, out var d, out why))
            fault = At(DiscriminantNames[0], why);
        else
        {
            records.Add(new(
                index, Text(Find(element, LabelNames)), profile!, challenge, squarings, proof, Expectation(element), d,
                IsLinked(element, owner ?? element, challenge, squarings))
            {
                Commitment = TryHex(element, CommitmentNames, out var commitment, out _) ? commitment : default,
                Follows = TryHex(element, InputNames, out var input, out _) && index > 0
                    && records[^1].Commitment is { IsEmpty: false } before ? before.Span.SequenceEqual(input) : null,
            });
            fault = "";
            return true;
        }
        return false;
    }

    static bool TryNumber(JsonElement element, string name, out uint number)
    {
        number = 0;
        return element.TryGetProperty(name, out var value)
            && value.ValueKind == JsonValueKind.Number && value.TryGetUInt32(out number);
    }

    static bool TryHex(JsonElement element, string[] names, out byte[] bytes, out string why)
    {
        bytes = [];
        why = "missing";
        if (Find(element, names) is not { ValueKind: JsonValueKind.String } value)
            return false;
        var text = value.GetString()!;
        bytes = new byte[text.Length / 2];
        why = "not plain hex";
        return text.Length % 2 == 0
            && Convert.FromHexString(text, bytes, out _, out _) == System.Buffers.OperationStatus.Done;
    }

    /// <summary>A stored proof of one core: its challenge is a hash of core, peer and input.</summary>
    static bool? IsLinked(JsonElement element, JsonElement owner, ReadOnlySpan<byte> challenge, uint difficulty)
    {
        if ((!TryHex(element, PeerNames, out var peer, out _) && !TryHex(owner, PeerNames, out peer, out _))
            || !TryHex(element, InputNames, out var input, out _)
            || !TryNumber(element, "core", out var number))
            return null;
        return CoreChallenge.Of(number, peer, input).AsSpan().SequenceEqual(challenge)
            && (!TryNumber(element, "increment", out var count) || CoreChallenge.DifficultyOf(count) == difficulty);
    }

    static bool? Expectation(JsonElement element) => Find(element, ExpectationNames)?.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => null,
    };

    static JsonElement? Find(JsonElement element, string[] names)
    {
        foreach (var name in names)
            if (element.TryGetProperty(name, out var value))
                return value;
        return null;
    }

    static string Text(JsonElement? value) => value is null ? "" : value.Value.ToString();
}
