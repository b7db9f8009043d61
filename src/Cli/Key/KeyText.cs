using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Cli.Key;

/// <summary>Formats identities for output.</summary>
static class KeyText
{
    /// <summary>The notice printed after a switch of identity.</summary>
    public const string Changed = "sessions restart under this identity: peers see a changed safety number, and "
        + "groups must add this node again; chat history is kept";

    public const string BackUp = "this identity is not backed up yet; run: quil key backup FILE";

    public static void List(Printer print, IReadOnlyList<KeyView> keys) => print.List(keys, KeyJson.Default.KeyView,
        new("ADDRESS", static key => key.Address),
        new("HELD", static key => Of(key.Held)),
        new("RECOVERY", static key => key.Recovery ?? "none", WideOnly: true),
        new("STANDING", static key => key.Pending ?? Standing(key)));

    public static void One(Printer print, KeyView key)
    {
        (string Name, string? Value)[] lines =
        [
            ("address", key.Address), ("held", Of(key.Held)),
            ("recovery", key.Held == KeyHolding.Nothing ? null : key.Recovery ?? "none"), ("standing", Standing(key)),
            (key.Standing == KeyStanding.Vetoed ? "refused" : "successor", key.Successor), ("pending", key.Pending),
        ];
        print.One(key, KeyJson.Default.KeyView,
            [.. lines.Where(static line => line.Value is not null).Select(static line => (line.Name, line.Value!))]);
    }

    public static void Backup(Printer print, string file, HeldIdentity identity)
    {
        var view = new KeyBackupView(
            file, $"{identity.Address}", identity.Keys is null ? KeyHolding.RecoveryKey : KeyHolding.AllKeys);
        print.One(view, KeyJson.Default.KeyBackupView,
            ("file", view.File), ("address", view.Address), ("holds", Of(view.Held)));
    }

    public static string Standing(KeyView key) => key.Standing switch
    {
        KeyStanding.NoSuccessor => "no successor",
        KeyStanding.Timelocked => $"recovery: open to a veto until frame {key.FromFrame}, "
            + $"about {Units.Duration(TimeSpan.FromSeconds(key.SecondsLeft ?? 0))}",
        KeyStanding.Succeeded => $"replaced in frame {key.FromFrame}",
        KeyStanding.Vetoed => "a recovery was vetoed",
        _ => "not known: the node has not caught up with the chain",
    } + (key.IsFinal == false ? " (not final)" : "");

    static string Of(KeyHolding held) => held switch
    {
        KeyHolding.InUse => "in use",
        KeyHolding.AllKeys => "all keys",
        KeyHolding.RecoveryKey => "recovery key",
        _ => "not here",
    };
}
