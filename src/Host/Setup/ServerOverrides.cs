using QuilActors.Host.Settings;

namespace QuilActors.Host.Setup;

/// <summary>Describes where a node's effective settings contradict its <see cref="ServerSettings"/>.</summary>
static class ServerOverrides
{
    public static IEnumerable<string> In(NodeSettings node, ServerSettings wanted)
    {
        (string Key, object Value, bool IsKept)[] keys =
        [
            ("quil.apps.domain", wanted.Domain, node.Apps.Domain == wanted.Domain),
            ("quil.acme.names", wanted.Domain, node.Acme?.Names.Contains(wanted.Domain) == true),
            ("quil.acme.email", wanted.Email, node.Acme?.Email == wanted.Email),
            ("quil.acme.directory", wanted.AcmeDirectory, node.Acme?.Directory == wanted.AcmeDirectory),
        ];
        return keys.Where(static one => !one.IsKept).Select(static one => $"{one.Key} does not name {one.Value}");
    }
}
