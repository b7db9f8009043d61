using System.Globalization;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Limits the retained messages of one app to half of the table's memory, and to half of their number.
/// </summary>
static class RetainedUsage
{
    /// <summary>By topic, the charged bytes and the user, separated by a space. By user, the sum.</summary>
    const string Charges = "retained-charge/", Totals = "retained-usage/";

    const int OverheadBytes = 512;

    /// <summary>Charges the caller for a message that has just been retained.</summary>
    public static void Charge(TableTransaction tx, string topic, int payloadBytes)
    {
        var (most, size) = (tx.Account.BytesMax / 2, OverheadBytes + (6 * topic.Length) + payloadBytes);
        var bytes = Math.Max(size, tx.Account.BytesMax / MqttLimits.RetainedMax);
        if (Add(tx, tx.User, bytes) > most)
        {
            throw new Refusal(Refusal.OverLimit, $"the retained messages of {tx.User} have reached their limit of "
                + $"{most >> 20} MiB or {MqttLimits.RetainedMax / 2} topics; clear some with an empty payload");
        }
        tx.Put(Charges + topic, $"{bytes} {tx.User}");
    }

    /// <summary>A retained message without a row of charges counts against no app.</summary>
    public static void Release(TableTransaction tx, string topic)
    {
        if (tx.Get<string>(Charges + topic)?.Split(' ', 2) is not [var bytes, var user])
            return;
        Add(tx, user, -long.Parse(bytes, CultureInfo.InvariantCulture));
        tx.Remove(Charges + topic);
    }

    static long Add(TableTransaction tx, string user, long bytes)
    {
        var sum = tx.Get<long>(Totals + user) + bytes;
        if (sum == 0)
            tx.Remove(Totals + user);
        else
            tx.Put(Totals + user, sum);
        return sum;
    }
}
