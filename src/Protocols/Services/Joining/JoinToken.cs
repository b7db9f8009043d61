using System.Buffers.Text;
using System.Security.Cryptography;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Joining;

/// <summary>Whom a token invites. Neither kind is accepted in place of the other.</summary>
enum Invitee
{
    Server,
    Host,
}

/// <summary>The secret of an invitation, with what a new machine needs to find and authenticate the network. Members
/// store a hash of all of it, so a token with any change is unknown to them. Experimental.</summary>
sealed class JoinToken
{
    public const int BytesMax = 8 << 10;

    const int SecretBytes = 24, MacBytes = 8, ChecksumBytes = 4, ContactsMax = 2;

    readonly Invitee _invitee;

    JoinToken(byte[] bytes, Bytes32 network, Contact[] contacts, Invitee invitee)
        => (Bytes, Network, Contacts, _invitee) = (bytes, network, contacts, invitee);

    public byte[] Bytes { get; }

    /// <summary>The selector of frame 0.</summary>
    public Bytes32 Network { get; }

    /// <summary>The only nodes to which the new machine shows the token.</summary>
    public IReadOnlyList<Contact> Contacts { get; }

    public string Hash => HashOf(Bytes);

    public static JoinToken Issue(
        Account account, Bytes32 network, IEnumerable<Contact> members, Entropy entropy,
        Invitee invitee = Invitee.Server)
    {
        Contact[] contacts = [.. members.Take(ContactsMax)];
        var content = Fields.Join(writer =>
        {
            writer.B32(network);
            writer.Count(contacts.Length);
            foreach (var contact in contacts)
            {
                writer.B32(contact.Key);
                AddressList.Write(writer, contact.Addresses);
            }
            writer.Raw(entropy(SecretBytes));
        });
        return new(account.WithMac(PurposeOf(invitee), content, MacBytes), network, contacts, invitee);
    }

    /// <summary>Needs no lookup, so guessed tokens put no load on the service table.</summary>
    public static bool WasIssued(Account account, ReadOnlySpan<byte> bytes, Invitee invitee = Invitee.Server)
        => account.HasValidMac(PurposeOf(invitee), bytes, MacBytes);

    public static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Ignores line breaks and what precedes the token, such as its command.</summary>
    /// <returns>Null if the token is incomplete or mistyped.</returns>
    public static JoinToken? Parse(string text, Invitee invitee = Invitee.Server)
    {
        if (text.Length > 2 * BytesMax || text.Split(PrefixOf(invitee), 2) is not [_, var encoded]
            || !Base64Url.IsValid(encoded, out var length) || length <= ChecksumBytes)
            return null;
        var whole = new byte[length];
        Base64Url.DecodeFromChars(encoded, whole, out _, out _);
        var reader = new CanonicalReader(whole);
        var token = new JoinToken(whole[..^ChecksumBytes], reader.B32(),
            reader.List(ContactsMax, Bytes32.Length, static (ref r) => new Contact(r.B32(), AddressList.Read(ref r))),
            invitee);
        reader.Raw(SecretBytes + MacBytes + ChecksumBytes);
        var typed = PrefixOf(invitee) + string.Concat(encoded.Where(static letter => !char.IsWhiteSpace(letter)));
        return reader.Complete && token.ToText() == typed ? token : null;
    }

    public string ToText()
        => PrefixOf(_invitee) + Base64Url.EncodeToString([.. Bytes, .. SHA256.HashData(Bytes)[..ChecksumBytes]]);

    static string PrefixOf(Invitee invitee) => invitee == Invitee.Host ? "quilhost1_" : "quiljoin1_";

    static string PurposeOf(Invitee invitee) => invitee == Invitee.Host ? "host token" : "join token";

    public sealed record Contact(Bytes32 Key, IReadOnlyList<Multiaddr> Addresses);
}
