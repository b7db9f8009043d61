using System.Text;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms;

namespace QuilActors.Actors.Comms;

/// <summary>The names of a supervisor's persistent children, stored in a key slot. All are started with the node, since
/// any may have something to send.</summary>
sealed class ChildRegistry(Vault vault, string id)
{
    readonly SortedSet<string> _names = new(StringComparer.Ordinal);

    public IReadOnlySet<string> Names => _names;

    byte[] Place => Encoding.UTF8.GetBytes(id);

    public async Task LoadAsync()
    {
        var slot = await vault.Slots.Read(id);
        if (Seal.Unwrap(vault.MasterKey.Span, slot, Place) is { } names)
            _names.UnionWith(Encoding.UTF8.GetString(names).Split(' '));
    }

    /// <summary>To be awaited before the child is started.</summary>
    public Task AddAsync(string name) => !_names.Add(name) ? Task.CompletedTask : vault.Slots.Write(id,
        Seal.Wrap(vault.MasterKey.Span, Encoding.UTF8.GetBytes(string.Join(' ', _names)), Place, vault.Entropy));

    /// <summary>The supervisor's first message. Its parent sends it; a self-message could be overtaken.</summary>
    public sealed record Load;
}
