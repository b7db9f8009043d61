using QuilActors.Hocon;
using QuilActors.Protocols.Services;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.queues</c>.</summary>
static class QueuesReader
{
    public static QueueQuotas Read(HoconReader queues)
    {
        var quota = queues.Child("quota");
        var quotas = new QueueQuotas(Size("total"), Size("queue"), Size("user"));
        quota.Done();
        queues.Done();
        return quotas;

        long Size(string key) => quota.Bytes(key, atLeast: 2 << 20, atMost: QueueQuotas.BytesMax);
    }
}
