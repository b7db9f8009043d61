using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Wallets;

/// <summary>The files of one wallet, in <c>wallets/NAME</c> of a home. Only their owner can read them. Its methods
/// throw a <see cref="SetupException"/> if a file cannot be used.</summary>
sealed class WalletFolder
{
    public const string Parent = "wallets", DefaultName = "main";

    const string RestoreHint = "the money is safe: run `quil wallet restore --name NEW --market FILE` with the words";

    WalletFolder(string folder) => Folder = folder;

    public string Folder { get; }

    public string Name => Path.GetFileName(Folder);

    public bool Exists => Path.Exists(Folder);

    public WalletRecord Record { get => field ??= ReadRecord(); private set; }

    public Bytes32 Address => ChainHashes.AddressOf(Record.Owner);

    public ChainId Chain => CoinAddress.ChainOf(Record.ChainAddress)!.Value;

    public CheckpointFile Checkpoints => new(KeyFile, MarketPath);

    public string KeyFile => Path.Combine(Folder, "wallet.key");

    static JsonTypeInfo<WalletRecord> RecordType => WalletRecordJson.Default.WalletRecord;

    string RecordFile => Path.Combine(Folder, "wallet.json");

    string MarketPath => Path.Combine(Folder, MarketFile.Name);

    /// <summary>Names ignore case, as the file systems of macOS and Windows do.</summary>
    public static WalletFolder Of(string home, string name)
        => name.Trim().ToLowerInvariant() is { Length: > 0 and <= 32 } plain && plain.All(IsNameChar)
            ? new(Path.Combine(home, Parent, plain))
            : throw new SetupException(
                $"'{name}' cannot name a wallet", "use up to 32 letters, digits, dashes or underscores");

    public static List<WalletFolder> AllIn(string home) => !Directory.Exists(Path.Combine(home, Parent)) ? [] :
    [
        .. Directory.GetDirectories(Path.Combine(home, Parent)).Order(StringComparer.Ordinal)
            .Select(static folder => new WalletFolder(folder)).Where(static one => one.Name.All(IsNameChar)),
    ];

    /// <summary>Fills a new folder and then renames it, so a wallet exists whole or not at all, and of two commands
    /// only one creates it.</summary>
    /// <param name="isLocked">Encrypt the key with the command's passphrase.</param>
    public void Create(WalletKey key, MarketFile market, string source, bool isLocked)
    {
        RequireUnused();
        var draft = new WalletFolder($"{Folder}.{Guid.NewGuid():N}");
        try
        {
            var text = SecretFile.HexLine(key.Seed.Span);
            SecretFile.Write(draft.KeyFile, isLocked ? KeyLock.Current.Lock(text) : text);
            var address = CoinAddress.Format(ChainHashes.AddressOf(key.Owner), market.Genesis.Chain);
            draft.Write(market, new WalletRecord(WalletRecord.Current, address, key.Owner, key.Signer, source)
            {
                IsOfAccount = key.IsOfAccount,
                Certificate = key.Certificate is { } certificate ? Fields.Join(certificate.Write) : null,
            });
            Directory.Move(draft.Folder, Folder);
            SecretFile.SyncName(Folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FullDisk.Is(e))
        {
            RequireUnused();
            throw new SetupException($"cannot create {Folder}: {e.Message}", "name a writable folder with --home");
        }
        finally
        {
            if (draft.Exists)
                Directory.Delete(draft.Folder, recursive: true);
        }
    }

    public void RequireUnused()
    {
        if (Exists)
        {
            throw new SetupException($"the wallet '{Name}' exists in {Folder}, and its key is never overwritten",
                "see `quil wallet ls`, or give another --name", SetupFault.Conflict);
        }
    }

    /// <summary>Whether it is this key's wallet on this market.</summary>
    public bool Has(WalletKey key, MarketFile market)
        => Exists && (Record.Owner, Record.Signer, Chain) == (key.Owner, key.Signer, market.Genesis.Chain);

    /// <summary>Asks for the passphrase if the key is locked.</summary>
    public WalletKey ReadKey()
    {
        var key = new WalletKey(Record.Owner, ReadSeed()) { IsOfAccount = Record.IsOfAccount };
        if (key.Signer != Record.Signer)
            throw Damaged(KeyFile);
        var reader = new CanonicalReader(Record.Certificate);
        return Record.Certificate is null ? key
            : KeyCertificate.Read(ref reader) is var certificate && reader.Complete
                ? key with { Certificate = certificate } : throw Damaged(RecordFile);
    }

    /// <summary>Finds a lost or damaged key before anybody pays to it. That needs no passphrase.</summary>
    public void CheckKey()
    {
        if (!KeyLock.IsLocked(KeyFile))
            ReadKey();
    }

    public MarketFile ReadMarket() => TryReadMarket() ?? throw new SetupException($"{MarketPath} is missing or damaged",
        "get the market's file again with `quil wallet renew`", SetupFault.Damaged);

    /// <summary>Stores another file of the same market.</summary>
    /// <returns>Whether it differs from the stored one.</returns>
    public bool Renew(MarketFile market, string source)
    {
        var kept = TryReadMarket();
        if (market.Genesis.Chain != Chain || (kept is not null && !market.Continues(kept)))
        {
            throw new SetupException($"that file is of another market than the wallet '{Name}', or lacks its recovery",
                "for another market, run `quil wallet new --name NAME --market FILE`", SetupFault.Conflict);
        }
        var isNew = kept?.ToJson() != market.ToJson();
        if (isNew || source != Record.Source)
            Write(market, Record with { Source = source });
        return isNew;
    }

    static bool IsNameChar(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_';

    static SetupException Damaged(string path) => new($"{path} is missing or damaged", RestoreHint, SetupFault.Damaged);

    void Write(MarketFile market, WalletRecord record)
    {
        SecretFile.Write(MarketPath, Encoding.UTF8.GetBytes(market.ToJson()));
        SecretFile.Write(RecordFile, JsonSerializer.SerializeToUtf8Bytes(record, RecordType));
        Record = record;
    }

    MarketFile? TryReadMarket()
    {
        try
        {
            return MarketSetup.Read(MarketPath) is var market && market.Genesis.Chain == Chain ? market : null;
        }
        catch (SetupException e) when (e.Fault == SetupFault.Setup)
        {
            return null;
        }
    }

    byte[] ReadSeed()
    {
        try
        {
            return SecretFile.ReadKey(KeyFile);
        }
        // A node's remedies name backups, which a wallet does not have.
        catch (SetupException e) when (e.Fault != SetupFault.Locked
            && !(File.Exists(KeyFile) && (OwnerOnly.IsOpen(KeyFile) || KeyLock.IsLocked(KeyFile))))
        {
            throw Damaged(KeyFile);
        }
    }

    WalletRecord ReadRecord()
    {
        try
        {
            var record = JsonSerializer.Deserialize(File.ReadAllText(RecordFile), RecordType);
            if (record is not null && record.Format != WalletRecord.Current)
                throw new SetupException($"{RecordFile} has the format {record.Format}", "upgrade this program");
            return record is not null && CoinAddress.ChainOf(record.ChainAddress) is { } chain
                && record.ChainAddress == CoinAddress.Format(ChainHashes.AddressOf(record.Owner), chain)
                ? record : throw Damaged(RecordFile);
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            throw Damaged(RecordFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SetupException($"{RecordFile} cannot be read: {e.Message}", "run this as the wallet's owner",
                SetupFault.Unreadable);
        }
    }
}
