namespace QuilActors.Protocols.Vdf;

/// <summary>A checkpoint of a VDF run: the current form and the stride forms since the previous checkpoint. Checkpoints
/// are contiguous, and one that starts at an earlier block replaces all from there on.</summary>
/// <param name="Position">Squarings done: <paramref name="BlockTo"/> strides.</param>
/// <param name="BlockFrom">The first block whose form is in <paramref name="Strides"/>.</param>
/// <param name="BlockTo">The block after the last one.</param>
/// <param name="Form">The encoded form at the position.</param>
/// <param name="Strides">The encoded forms of the blocks, one after the other.</param>
sealed record ProverCheckpoint(
    uint Position, int BlockFrom, int BlockTo, ReadOnlyMemory<byte> Form, ReadOnlyMemory<byte> Strides);
