namespace QuilActors.Sandbox.Volumes;

/// <summary>The disk has returned wrong bytes that the copy cannot repair by itself. The helper ends, and a restore
/// from the log takes its place.</summary>
sealed class WrongBytesException() : IOException(UnreadableExtentException.WrongBytes);
