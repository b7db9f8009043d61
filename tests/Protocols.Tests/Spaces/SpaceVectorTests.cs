using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Spaces;

/// <summary>Pins tests/Samples/Spaces/vectors.json, which the TypeScript package must also pass.</summary>
public sealed class SpaceVectorTests
{
    static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [Fact]
    public void The_vectors_are_what_this_implementation_writes_and_reads()
    {
        var made = JsonSerializer.Serialize(Vectors(), Json) + "\n";
        var path = Path.Combine(AppContext.BaseDirectory, "../../../../Samples/Spaces/vectors.json");
        if (Environment.GetEnvironmentVariable("QUIL_UPDATE_SNAPSHOTS") == "1")
            File.WriteAllText(path, made);

        Assert.Equal(File.ReadAllText(path), made, ignoreLineEndingDifferences: true);
    }

    [Theory]
    [InlineData(0, 1_024)]
    [InlineData(1_020, 1_024)]
    [InlineData(1_021, 1_088)]
    [InlineData(65_536, 67_584)]
    [InlineData(SpaceLimits.PieceBytesMax, 1 << 20)]
    public void Padding_follows_Padme(int dataBytes, int paddedBytes)
        => Assert.Equal(paddedBytes, Padme.Pad(new byte[dataBytes]).Length);

    static object Vectors()
    {
        var random = new SeededBytes(3);
        var (seed, key, id) = (random.Next(32), random.Next(32), SpaceId.Create(random.Next));
        var (keys, epoch) = (MemberKeys.Of(seed), EpochKeys.Of(id, key));
        var part = SpaceParts.Close(id, key, 1, "piece"u8, random.Next);
        var dishonest = DishonestEntries.All().ToList();
        List<string> states = [.. dishonest.Select(static one => Base64(one.Reader.Encode())).Distinct()];
        return new
        {
            padme = ((int[])[0, 1_020, 1_021, 5_000, 65_536, SpaceLimits.PieceBytesMax])
                .Select(static length => new { length, padded = Padme.PaddedLength(length) }),
            member = new { seed, signing = keys.Signing.ToArray(), kem = keys.Kem, fingerprint = keys.Fingerprint },
            epoch = new
            {
                id = id.ToArray(),
                secret = key,
                epoch.Chain,
                epoch.Carry,
                epoch.Writer,
                firstEntryKey = epoch.Step().EntryKey,
                firstTranscript = EpochKeys.FirstTranscript(id).ToArray(),
            },
            part = new { index = 1, piece = "piece"u8.ToArray(), part, hash = SpaceParts.HashOf(part).ToArray() },
            request = new
            {
                action = (int)RelayAction.StorePart,
                signature = RelayRules.Sign(epoch, id, RelayAction.StorePart, SpaceParts.HashOf(part)),
            },
            welcomes = Enum.GetValues<WelcomePurpose>().Select(purpose => Welcome(purpose, random)).ToList(),
            logs = (object[])[Chat(TestSpace.TrimmedChat), Chat(TestSpace.Forgetful), Personal()],
            graph = Graph(),
            states,
            refused = dishonest.Select(one => new
            {
                one.Name,
                state = states.IndexOf(Base64(one.Reader.Encode())),
                one.Entry,
                one.ClaimedFloor,
                fault = one.Fault.ToString(),
            }),
        };
    }

    static object Welcome(WelcomePurpose purpose, SeededBytes random)
    {
        var secret = WelcomeSecret.Create(purpose, random.Next);
        var state = SpaceState.Start(
            SpaceId.Create(random.Next), 3, new Bytes32(random.Next(32)), [random.Next(32)], [random.Next(32)]);
        var link = new SpaceLink(secret, new Uri("https://s3.example.org/notes"));
        return new
        {
            purpose = secret.PurposeText,
            secret.Secret,
            name = secret.Name.ToArray(),
            box = secret.Close(state, random.Next),
            state = state.Encode(),
            links = purpose == WelcomePurpose.Words
                ? []
                : (string[])[link.Format(), link.Format(new Uri("https://app.example.org/"))],
        };
    }

    static object Chat(SpaceSettings settings)
    {
        var space = new TestSpace(settings, seed: settings.IsForgetful ? 11 : 12);
        var ann = space.Creator;
        space.Send(ann, "trimmed");
        var bob = space.Join(ann, "bøb");
        space.Send(bob, "also trimmed");
        space.Send(ann, "\uFEFFgrüße 👋");
        space.Write(bob, ContentType.Bytes, [0, 255], floor: space.Log.Count - 1);
        var cid = space.Join(ann, "cid");
        space.Write(cid, (ContentType)200, "from a later version"u8.ToArray());
        space.Change(cid, new EpochChange.Leave());
        space.Change(bob, new EpochChange.Remove(cid.State.Self));
        space.Change(ann, new EpochChange.Renew());
        space.Send(ann, "last");
        return Log(settings.IsForgetful ? "forgetful chat" : "chat", space, bob, cid);
    }

    static object Graph()
    {
        var space = new TestSpace(TestSpace.Graph, seed: 13);
        static byte[] Update(string deleted, string inserted) => Fields.Join(writer =>
        {
            writer.Text(deleted);
            writer.Text(inserted);
        });
        const string First = "<urn:a> <urn:n> \"01\"^^<http://www.w3.org/2001/XMLSchema#integer> .\n";
        const string Second = "_:b <urn:says> \"hi\"@en <urn:g> .\n";
        space.Write(space.Creator, ContentType.Update, Update("", First));
        space.Write(space.Creator, ContentType.Update, Update(First, Second));

        // A stored DEFLATE block is the same in every version of the library.
        var (key, text) = (space.Entropy(32), Encoding.UTF8.GetBytes(First));
        var part = SpaceParts.Close(
            space.Id, key, 0, [1, (byte)text.Length, 0, (byte)~text.Length, 255, .. text], space.Entropy);
        space.Write(space.Creator, ContentType.Snapshot, Fields.Join(writer =>
        {
            writer.Raw(key);
            writer.I64(text.Length);
        }), floor: 2, parts: [SpaceParts.HashOf(part)]);
        return new { log = Log("graph", space, space.Creator), parts = (byte[][])[part], statements = Second };
    }

    static object Personal()
    {
        var (space, club) = (new TestSpace(TestSpace.Personal, seed: 14), new TestSpace(TestSpace.Chat, seed: 15));
        var words = space.Invite(space.Creator, "words", isAdmin: true, Standing.Permanent);
        foreach (var record in (PersonalRecord[])[
            new PersonalRecord.WordsWelcome(new Bytes32(space.Entropy(32)), [1, 2, 3]),
            new PersonalRecord.SpaceAdded("club", club.Creator.Start, 2),
            new PersonalRecord.SeedAdded(club.Id, space.Entropy(32), 4), new PersonalRecord.SpaceDropped(club.Id)])
        {
            space.Write(space.Creator, record.Type, record.Encode());
        }
        space.Invite(words, "recovered", isAdmin: true, Standing.Active);
        return Log("personal", space, words);
    }

    static object Log(string name, TestSpace space, params TestDevice[] devices) => new
    {
        name,
        page = space.Page(0).Encode(),
        readers = devices.Select(device =>
        {
            var start = device.State.Seeds.Aggregate(device.Start, static (state, seed) => state.WithSeed(seed));
            var reader = new TestDevice(start);
            var ended = space.Sync(reader) as ReadResult.Ended;
            return new
            {
                start = start.Encode(),
                reads = reader.Seen.Select(static one => new
                {
                    one.Position,
                    author = one.Author.Name,
                    time = one.Time.UnixMilliseconds,
                    change = one.Change?.Type,
                    type = one.Change is null ? (int?)one.Type : null,
                    one.Content,
                }),
                endedAt = ended?.Entry.Position,
                end = reader.State.Encode(),
            };
        }).ToList(),
    };

    static string Base64(byte[] bytes) => Convert.ToBase64String(bytes);
}
