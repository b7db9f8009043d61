using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Identities;

/// <summary>/user/comms/identity: stores the node's <see cref="Keyring"/>, creates the first identity, and submits the
/// keyring's requests to the chain. It reads the chain for each query, every slot while a request is pending, and
/// otherwise just often enough to warn of a recovery.</summary>
sealed class IdentityActor : EncryptedActor, IInspectable
{
    internal const string LostNotice
        = "this node lost its chat identity and its groups, and has a new identity; "
        + "`quil key restore` brings the old one back from a key backup, or each group adds this node again "
        + "with `quil chat add`";

    const string Part = "keyring", ReplacementPart = "replacement";

    /// <summary>How long users are reminded that the identity was lost.</summary>
    static readonly TimeSpan LossShownFor = TimeSpan.FromDays(30);

    static readonly TimeSpan ChainDeadline = TimeSpan.FromSeconds(3);
    static readonly TimeSpan FirstWatch = TimeSpan.FromMinutes(1), WatchEvery = TimeSpan.FromMinutes(10);

    static readonly CommsRefused NotInStep = new(
        CommsError.NotReady, "this node is not in sync with the chain", "see `quil status`, then try again");

    static readonly CommsRefused NotForThisNode = new(
        CommsError.BadKey, "the identity is not encrypted to this node's current identity", "try again");

    readonly IActorRef _consensus;
    readonly Genesis _genesis;
    readonly NodeIdentity _node;
    readonly Dictionary<IdentityAddress, Request> _sent = [];
    Keyring _ring = null!;
    IdentityAddress? _told;

    /// <summary>No identity was stored, and it is not known yet whether the node is new or has lost its disk.</summary>
    bool _wasEmpty;

    IdentityActor(Vault vault, IActorRef consensus, Genesis genesis, NodeIdentity node) : base(vault)
    {
        (_consensus, _genesis, _node) = (consensus, genesis, node);
        Command<IIdentityMessage>(Look);
        Command<LookDue>(_ => Look(null));
        Command<Looked>(OnLooked);
        Command<RequestAccepted>(_ => { });
        // It is sent again when it has expired.
        Command<RequestRefused>(_ => { });
    }

    public override string PersistenceId => "comms/identity";

    TimeSpan Slot => TimeSpan.FromMilliseconds(_genesis.Profile.SlotMilliseconds);

    public static Props Props(Vault vault, IActorRef consensus, Genesis genesis, NodeIdentity node)
        => NodeProps.Of(() => new IdentityActor(vault, consensus, genesis, node));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["in use"] = _told?.ToString() ?? "none yet",
        ["requests"] = _sent.Count,
    };

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        _ring = parts.TryGetValue(Part, out var stored)
            ? Fields.Split(stored, Keyring.Read)
            : new Keyring(HeldIdentity.Create(Entropy, Now, PcasSuite.Standard));
        _wasEmpty = stored is null;
        if (isLost)
            OnLost();
        else if (parts.TryGetValue(ReplacementPart, out var replacement)
            && Now - Instant.FromUnixMilliseconds(_ring.InUse.Record.CreatedMilliseconds) < LossShownFor)
            Context.Parent.Tell(new IdentityLost(new(new Bytes32(replacement))));
        Store();
        LookIn(_ring.HasErrands ? Slot : FirstWatch);
    }

    private protected override void OnVerdict(StateVerdict verdict)
    {
        if (_wasEmpty && verdict.IsLearner(StateParts.Chat))
            OnLost();
        _wasEmpty &= verdict.Check != StateCheck.Confirmed;
    }

    void OnLost()
    {
        _wasEmpty = false;
        Log.Warning(LostNotice);
        Put(ReplacementPart, _ring.InUse.Address.Hash.ToArray());
        Context.Parent.Tell(new IdentityLost(_ring.InUse.Address));
    }

    void LookIn(TimeSpan time) => Timers.StartSingleTimer(nameof(LookDue), new LookDue(), time);

    void Look(IIdentityMessage? question)
    {
        var (self, sender) = (Self, Sender);
        Background.Pipe(() => _consensus.Ask<SuccessionsRead>(new GetSuccessions(_node.Address), ChainDeadline), self,
            sender, success: read => new Looked(question, read),
            failure: _ => new Looked(question, SuccessionsRead.None));
    }

    void OnLooked(Looked looked)
    {
        var (question, read) = looked;
        var (sender, hadErrands) = (Sender, _ring.HasErrands);
        var answer = question is null ? null : Answer(question, read);
        if (question is null && read.Chain is { } chain)
        {
            _ring.Settle(chain);
            foreach (var held in _ring.All)
                Attend(held.Address, chain, read);
            if (!_ring.HasErrands)
                Warn(chain);
        }
        Store();
        if (answer is not null)
            WhenStored(() => sender.Tell(answer));
        if (question is null || hadErrands != _ring.HasErrands)
            LookIn(_ring.HasErrands ? Slot : WatchEvery);
    }

    object Answer(IIdentityMessage question, SuccessionsRead read)
    {
        var (inUse, chain) = (_ring.InUse.Address, read.Chain);
        return question switch
        {
            ListIdentities => new ItemList<KeyView>([.. _ring.All.Select(held => ViewOf(held.Address, read))]),
            ShowIdentity show => ViewOf(show.Address ?? inUse, read),
            ExportIdentity export => Export(export.Address ?? inUse, export),
            CreateIdentity create
                => Use(HeldIdentity.Create(Entropy, Now, create.HasRecoveryKey ? PcasSuite.Standard : null)),
            RestoreIdentity restore => Open(restore.Box) is { } held ? Use(held) : NotForThisNode,
            RemoveIdentity remove => Outcome(_ring.Remove(remove.Address ?? inUse), remove.Address),
            _ when chain is null => NotInStep,
            RotateIdentity => Outcome(_ring.Rotate(chain, Entropy, Now), inUse),
            RecoverIdentity recover => Open(recover.Box) is { } lost
                ? Outcome(_ring.Recover(lost, chain, Entropy), lost.Address) : NotForThisNode,
            VetoRecovery veto => Outcome(_ring.Veto(veto.Address ?? inUse, chain), veto.Address),
            _ => throw new System.Diagnostics.UnreachableException(),
        };

        HeldIdentity? Open(ReadOnlyMemory<byte> box) => HeldIdentity.Open(_ring.InUse.Agreement, box.Span);

        object Use(HeldIdentity held) => Outcome(_ring.Use(held), held.Address);

        object Outcome(CommsRefused? refused, IdentityAddress? of) => (object?)refused ?? ViewOf(of ?? inUse, read);
    }

    object Export(IdentityAddress address, ExportIdentity export)
    {
        if (_ring.Find(address) is not { } held)
            return Keyring.Unknown(address);
        if (export.IsForRecoveryOnly && held.Clique.IsEmpty)
            return new CommsRefused(CommsError.NotAllowed, $"{address} has no recovery key", "make a full backup");
        return (export.IsForRecoveryOnly ? held.ForRecoveryOnly() : held).SealTo(export.To, Entropy) is { } box
            ? new SealedKeyView(box)
            : new CommsRefused(CommsError.BadKey, "cannot encrypt to this key", "use a valid X25519 public key");
    }

    void Store()
    {
        var (stored, keys) = (Fields.Join(_ring.Write), _ring.InUse);
        Put(Part, stored);
        System.Security.Cryptography.CryptographicOperations.ZeroMemory(stored);
        if (_told != keys.Address)
            WhenStored(() => Context.Parent.Tell(new IdentityInUse(keys)));
        _told = keys.Address;
    }

    void Attend(IdentityAddress address, SuccessionsAt chain, SuccessionsRead read)
    {
        if (_ring.ErrandOf(address, chain)?.Request is not { } body)
        {
            _sent.Remove(address);
            return;
        }
        if ((_sent.TryGetValue(address, out var last) && last.Kind == (byte)body.Kind && chain.Head <= last.Expires)
            || Priced(body, read) is not { } priced)
            return;
        var request = _sent[address] = priced.ToRequest(_genesis.Filter, (ulong)Now.UnixMilliseconds,
            chain.Head + Keyring.ExpiryFrames, _node.PublicKey).Signed(_node.Seed);
        WhenStored(() => _consensus.Tell(new SubmitRequest(request)));
    }

    void Warn(SuccessionsAt chain)
    {
        if (chain.State.Of(_ring.InUse.Address) is { } named && named.IsOpenAt(chain.Head))
        {
            Log.Warning("the recovery key of this node's identity has named {0} as its successor from frame {1} on; "
                + "if that was not you, run `quil key veto`", named.Successor, named.From);
        }
    }

    KeyView ViewOf(IdentityAddress address, SuccessionsRead read)
    {
        var held = _ring.Find(address);
        var holding = held is null ? KeyHolding.Nothing : held.Keys is null ? KeyHolding.RecoveryKey
            : address == _ring.InUse.Address ? KeyHolding.InUse : KeyHolding.AllKeys;
        var view = new KeyView(address.ToString(), holding, KeyStanding.Unknown)
        {
            Created = held is null ? null : Instant.FromUnixMilliseconds(held.Record.CreatedMilliseconds),
            AgreementKey = held?.Record.AgreementKey,
            Recovery = PcasSuite.Find(held?.Record.PcasSuite ?? 0)?.Name,
        };
        if (read.Chain is not { } chain)
            return view;
        var (named, errand) = (chain.State.Of(address), _ring.ErrandOf(address, chain));
        // A veto in the newest frames is not in the state yet.
        var isOpen = named?.IsOpenAt(read.Coins.ExecutedUpTo!.Value) == true;
        return view with
        {
            Standing = named is null ? KeyStanding.NoSuccessor : named.IsVetoed ? KeyStanding.Vetoed
                : isOpen ? KeyStanding.Timelocked : KeyStanding.Succeeded,
            Successor = named?.Successor.ToString(),
            FromFrame = named is { IsVetoed: false } ? named.From : null,
            SecondsLeft = isOpen ? (long)(Slot * (Math.Max(named!.From, chain.Head) - chain.Head)).TotalSeconds : null,
            IsFinal = named is null ? null : named.Changed <= chain.Final,
            Pending = errand?.Request is { } body && Priced(body, read) is null
                ? "this node has no coin for the fee; see `quil token claim`" : errand?.Text,
        };
    }

    static PricedRequest? Priced(IRequestBody body, SuccessionsRead read)
        => Payment.Priced(body, read.Coins.Items, read.Coins.Fees);

    sealed record LookDue;

    /// <param name="Question">Null for a periodic poll.</param>
    sealed record Looked(IIdentityMessage? Question, SuccessionsRead Read) : IDeadLetterSuppression;
}
