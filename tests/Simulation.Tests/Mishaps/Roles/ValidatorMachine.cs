using QuilActors.Actors;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A seller that validates. Mishaps of folders strike its ledger, and spare its pieces.</summary>
sealed class ValidatorMachine : Machine
{
    readonly ValidatorRole _role;

    /// <summary>The key that the folder had at the last look, or that a mishap has left in it.</summary>
    NodeIdentity? _stored;

    public ValidatorMachine(ValidatorRole role, SimHolder holder) : base(holder.Node)
    {
        (_role, Seller) = (role, new HolderMachine(role, holder));
        Ledger.Node.ForeignObserver += message => role.Signatures.Observe(Ledger.Node, message);
    }

    public HolderMachine Seller { get; }

    public SimValidator Ledger => Seller.Holder.Validator!;

    public Bytes32 Owner => Seller.Holder.Identity.Address;

    /// <summary>Brings back the folder that the last mishap has replaced.</summary>
    public Action? PutBack { get; set; }

    public override IEnumerable<SimNode> Processes => [Node, Ledger.Node];

    public override Action Backup()
    {
        var restore = Ledger.Backup();
        return () => ReplaceFolder(() => restore(Ledger));
    }

    public override void Wipe() => ReplaceFolder(() =>
    {
        (Ledger.Key, Ledger.Binding) = (null, "");
        Ledger.CreateJournal();
    });

    public override Machine Copy()
    {
        var ledger = new SimValidator(_role.World, _role.Network, _role.Market.File);
        ledger.Node.ForeignObserver += _role.Market.Observe;
        Ledger.Backup()(ledger);
        return new ValidatorMachine(_role, Seller.CopyWith(ledger));
    }

    public override void SetFull(bool isFull) => Seller.SetFull(isFull);

    public override void Damage()
    {
        Kill();
        Ledger.Binding = Ledger.Binding[..^20];
        Start();
    }

    public override int FlipBits(int victim, int victims)
    {
        Kill();
        Ledger.Binding = (char)(Ledger.Binding[0] ^ 1) + Ledger.Binding[1..];
        Start();
        return 1;
    }

    public override async Task<IEnumerable<string>> HealthAsync()
        => Node.IsUp && await StatusAsync() is { View.Problem: { } problem } ? [$"{Node}: {problem}"] : [];

    public async Task<ValidatorStatusRead> StatusAsync() => Part.Expect<ValidatorStatusRead>(
        Node.IsUp ? await Seller.AskAsync("validator", new GetValidatorStatus(Refreshes: true)) : null);

    /// <returns>The key that the program has deleted with its chain since the last call, if any.</returns>
    public Bytes32? TakeDeletedKey()
    {
        if (_stored is not null && Ledger.Retired.Exists(retired => retired.Key == _stored))
            return null;
        (var before, _stored) = (_stored, Ledger.Key);
        return before == _stored ? null : before?.PublicKey;
    }

    void ReplaceFolder(Action replace)
    {
        PutBack = Backup();
        replace();
        _stored = Ledger.Key;
    }
}
