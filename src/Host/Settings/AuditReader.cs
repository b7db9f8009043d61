using QuilActors.Actors.Ports;
using QuilActors.Hocon;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.audit</c>.</summary>
static class AuditReader
{
    public static AuditSettings Read(HoconReader audit)
    {
        var settings = new AuditSettings(
            audit.Bool("data-access"), audit.Bytes("max-size", atLeast: 1 << 20, atMost: 16L << 30));
        audit.Done();
        return settings;
    }
}
