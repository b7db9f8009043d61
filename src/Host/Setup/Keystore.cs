using System.Security.Cryptography;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Stores the master key of all encrypted journals. Its slot holds a version, a passphrase flag, and the
/// master key or its <see cref="PassphraseBox"/>, wrapped with a key derived from the node's seed. The nested wrapping
/// distinguishes a wrong node key from a wrong passphrase.</summary>
static class Keystore
{
    internal const string SlotId = "keystore";
    const string Setting = "quil.comms.passphrase-file";

    /// <summary>Given as the new passphrase, removes passphrase protection.</summary>
    const string NoPassphrase = "-";

    const byte Version = 1;
    const int HeadBytes = 2;

    /// <summary>Opens the master key, creating it on first start. An existing slot is rewritten only after it has been
    /// decrypted.</summary>
    /// <param name="passphraseFile">Its first line is the passphrase; during a change the second is the former one.
    /// </param>
    /// <exception cref="SetupException">The passphrase is missing or wrong, or the node key does not match.</exception>
    public static async Task<byte[]> OpenAsync(IKeySlots slots, ReadOnlyMemory<byte> nodeSeed, string? passphraseFile)
    {
        var lines = string.IsNullOrWhiteSpace(passphraseFile) ? [] : PassphraseFile.ReadLines(passphraseFile);
        if (lines.Length > 2)
        {
            throw new SetupException($"the passphrase file {passphraseFile} has {lines.Length} lines",
                "write the passphrase on one line; when changing it, put the old one on a second line");
        }
        var wanted = lines is [not NoPassphrase, ..] ? lines[0] : null;
        var nodeKey = NodeKeyOf(nodeSeed.Span);
        try
        {
            var slot = await slots.Read(SlotId);
            var (masterKey, passphrase) = slot is null
                ? (RandomNumberGenerator.GetBytes(Kdf.KeyBytes), null)
                : Unwrap(slot, nodeKey, lines, passphraseFile);
            if (slot is null || passphrase != wanted)
                await slots.Write(SlotId, Wrap(masterKey, nodeKey, wanted));
            return masterKey;
        }
        catch (InsufficientMemoryException e)
        {
            throw new SetupException(e.Message, "give the node more memory");
        }
        finally
        {
            CryptographicOperations.ZeroMemory(nodeKey);
        }
    }

    /// <summary>Whether the slot was encrypted with another node key, or is damaged. Needs no passphrase.</summary>
    internal static bool IsForeign(byte[] slot, ReadOnlySpan<byte> nodeSeed)
    {
        if (slot is not [Version, _, ..])
            return false;
        var nodeKey = NodeKeyOf(nodeSeed);
        var inner = Seal.Unwrap(nodeKey, slot.AsSpan(HeadBytes), slot.AsSpan(..HeadBytes));
        CryptographicOperations.ZeroMemory(nodeKey);
        CryptographicOperations.ZeroMemory(inner);
        return inner is null;
    }

    static byte[] NodeKeyOf(ReadOnlySpan<byte> nodeSeed) => Kdf.Derive(nodeSeed, [], "qa/keystore/v1\0"u8);

    static byte[] Wrap(byte[] masterKey, byte[] nodeKey, string? passphrase)
    {
        Entropy entropy = RandomNumberGenerator.GetBytes;
        byte[] head = [Version, passphrase is null ? (byte)0 : (byte)1];
        var inner = passphrase is null ? masterKey
            : PassphraseBox.Close(new Passphrase(passphrase).Preferred, masterKey, head, entropy);
        return [.. head, .. Seal.Wrap(nodeKey, inner, head, entropy)];
    }

    static (byte[] MasterKey, string? Passphrase) Unwrap(byte[] slot, byte[] nodeKey, string[] lines, string? file)
    {
        if (slot is not [Version, var hasPassphrase, ..])
        {
            throw new SetupException("the keystore was written by a newer version, or is damaged",
                "run the version that wrote it, or restore the node's data from a backup", SetupFault.Damaged);
        }
        var head = slot[..HeadBytes];
        var inner = Seal.Unwrap(nodeKey, slot.AsSpan(HeadBytes), head)
            ?? throw new SetupException("the keystore was encrypted with another node key, or is damaged",
                "put back the key that this node had, or give the new key a data folder and journal of its own");
        if (hasPassphrase == 0)
            return (inner, null);
        foreach (var passphrase in lines)
        {
            if (new Passphrase(passphrase).Open(spelling => PassphraseBox.Open(spelling, inner, head)) is { } masterKey)
                return (masterKey, passphrase);
        }
        throw lines.Length == 0
            ? new SetupException("the keystore is encrypted with a passphrase",
                $"set {Setting} to the file that has it")
            : new SetupException($"the passphrase in {file} does not open the keystore",
                "correct the file; to change the passphrase, start once with the new one above the old one");
    }
}
