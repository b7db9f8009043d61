namespace QuilActors.Protocols.Services.Apps;

/// <summary>The fencing token of each app's database. Every opening of the database takes a new one. It is revoked when
/// its instance ends, which it does at the latest when the lease of its member expires.</summary>
static class AppLeases
{
    /// <summary>The error code for a token that is no longer valid.</summary>
    public const string Fenced = "Fenced";

    /// <summary>Reads one small row, and needs no clock.</summary>
    public static void Require(TableTransaction tx, long serial, long token)
    {
        if (!IsHeld(tx, serial, token))
            throw new Refusal(Fenced, "this node no longer holds the lease of the app's data");
    }

    public static bool IsHeld(TableTransaction tx, long serial, long token)
        => token != 0 && tx.Get<long>(KeyOf(serial)) == token;

    /// <returns>A token that is higher than all earlier ones, which it revokes.</returns>
    public static long Grant(TableTransaction tx, long serial)
    {
        var token = tx.NextNumber();
        tx.Put(KeyOf(serial), token);
        return token;
    }

    public static void Revoke(TableTransaction tx, long serial) => tx.Remove(KeyOf(serial));

    static string KeyOf(long serial) => AppRows.RegistryPrefix(serial) + "token";
}
