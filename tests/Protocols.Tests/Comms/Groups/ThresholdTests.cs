using System.Text.Json;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

public sealed class ThresholdTests
{
    const string SigningVectors = "comms/frost_ristretto255_vectors.json";
    const string DkgVectors = "comms/frost_ristretto255_vectors_dkg.json";

    readonly Entropy _entropy = new SeededBytes(1).Next;

    [VectorFact(SigningVectors)]
    public void Frost_signs_as_RFC_9591_does()
    {
        var file = Load(SigningVectors);
        var inputs = file.GetProperty("inputs");
        var polynomial = new Polynomial([
            ScalarOf(inputs.GetProperty("group_secret_key")),
            ScalarOf(inputs.GetProperty("share_polynomial_coefficients")[0])]);
        var (sharing, message) = (polynomial.Commit(), Hex(inputs.GetProperty("message")));
        Assert.Equal(Hex(inputs.GetProperty("verifying_key_key")), sharing.Key.ToArray());
        var signers = file.GetProperty("round_one_outputs").GetProperty("outputs").EnumerateArray().Select(one =>
        {
            var index = one.GetProperty("identifier").GetUInt16();
            var names = new Queue<string>(["hiding_nonce_randomness", "binding_nonce_randomness"]);
            return (index, nonces: FrostNonces.Draw(polynomial.At(index), _ => Hex(one.GetProperty(names.Dequeue()))));
        }).ToList();

        var frost = new Frost(sharing.Key, signers.ConvertAll(one => one.nonces.Commit(one.index)), message);
        var parts = signers.ConvertAll(one => frost.SignPart(one.index, polynomial.At(one.index), one.nonces));

        var expected = file.GetProperty("round_two_outputs").GetProperty("outputs").EnumerateArray();
        Assert.Equal(expected.Select(one => ScalarOf(one.GetProperty("sig_share"))), parts);
        Assert.Equal(Hex(file.GetProperty("final_output").GetProperty("sig")), frost.Join(parts));
        Assert.True(Frost.Verify(sharing.Key, message, frost.Join(parts)));
        Assert.False(Frost.Verify(sharing.Key, "other"u8, frost.Join(parts)));
        Assert.True(frost.IsPart(1, sharing.At(1), parts[0]));
        Assert.False(frost.IsPart(1, sharing.At(1), parts[1]));
    }

    [VectorFact(DkgVectors)]
    public void Dealt_shares_add_up_to_those_of_the_vectors()
    {
        var inputs = Load(DkgVectors).GetProperty("inputs");
        JsonElement[] members = [inputs.GetProperty("1"), inputs.GetProperty("2"), inputs.GetProperty("3")];
        var dealers = Array.ConvertAll(members, one
            => new Polynomial([ScalarOf(one.GetProperty("signing_key")), ScalarOf(one.GetProperty("coefficient"))]));
        Assert.All(members, (member, i) => Assert.Equal(
            ScalarOf(member.GetProperty("signing_share")),
            Scalar.Sum(dealers.Select(dealer => dealer.At((ushort)(i + 1))))));
    }

    [Fact]
    public void A_scalar_that_is_not_reduced_is_refused()
        => Assert.Throws<InvalidDataException>(() => Fields.Split([.. new byte[31], 0x11], Scalar.Read));

    [Fact]
    public void Any_three_of_five_open_a_box_and_no_two()
    {
        var circle = Circle.Settled(5);
        var sharing = circle[0].Group.Sharing!;
        var box = GroupSeal.To(sharing.Key, "will"u8, _entropy);
        var parts = circle.Members.Select(member => member.Group.PartOf(box)!).ToList();
        for (var subset = 0; subset < 32; subset++)
        {
            var some = parts.Where((_, i) => (subset >> i & 1) == 1).ToList();
            Assert.Equal(some.Count >= 3 ? "will"u8.ToArray() : null, GroupSeal.Open(box, sharing, some));
        }
        Assert.NotNull(GroupSeal.Open(box, sharing, [parts[0] with { Value = parts[1].Value }, .. parts]));
        Assert.Null(GroupSeal.Open(box, sharing, [parts[0], parts[0], parts[1]]));
        box[^1] ^= 1;
        Assert.Null(circle[0].Group.PartOf(box));
    }

    static JsonElement Load(string name) => JsonElement.Parse(File.ReadAllText(SharedVectors.Path(name)));

    static byte[] Hex(JsonElement text) => Convert.FromHexString(text.GetString()!);

    static Scalar ScalarOf(JsonElement text) => Fields.Split(Hex(text), Scalar.Read);
}
