using QuilActors.Protocols.Rollback;

namespace QuilActors.Storage.Ports;

/// <summary>Evidence of a node's earlier runs that is not restored together with its data.</summary>
interface IStateMarkerStore
{
    /// <summary>Differs between a data folder and its copy; 0 if unknown.</summary>
    ulong FolderIdentity { get; }

    /// <summary>The journal came from a backup, and no marker has been written since.</summary>
    bool IsRestored => false;

    /// <summary>The newest marker; the default value if there is none.</summary>
    StateMarker Marker { get; }

    /// <summary>Replaces the marker atomically. One call at a time.</summary>
    Task WriteAsync(StateMarker marker);
}
