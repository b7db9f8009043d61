using System.Runtime.InteropServices;
using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>Many random oblivious transfers from <see cref="SeedTrees"/>: SoftSpokenOT with k = 4 and its check against
/// a receiver that cheats. In each round the receiver has choice bits u and 128 rows V; from its corrections the sender
/// gets W = V ^ delta u. A column is a transfer. 128 more columns hide u in the check and are thrown away.</summary>
abstract class OtExtension
{
    public const int CountStep = 128;
    public const int CountMax = 1 << 20;
    public const int ChallengeBytes = Aes128.BlockBytes;
    public const int ResponseBytes = (BitRows.Height + 1) * Aes128.BlockBytes;

    static readonly TaggedHash HashKey = new("qa/ot/output");

    readonly Aes128[] _generators;
    readonly Aes128 _hash;
    readonly UInt128[] _leaves;
    readonly UInt128[] _rows;
    readonly UInt128[] _weights;

    // Advances each round, so that no generator block is reused.
    ulong _firstBlock;

    protected OtExtension(Bytes32 session, Aes128[] generators, int count)
    {
        Invariant.Require(count is > 0 and <= CountMax && count % CountStep == 0, "a round has whole blocks");
        (_generators, Width) = (generators, count / CountStep + 1);
        _hash = new Aes128(HashKey.Of(session.ToArray()).ToArray().AsSpan(0, Aes128.BlockBytes));
        (_leaves, _rows) = (new UInt128[SeedTrees.Leaves * Width], new UInt128[BitRows.Height * Width]);
        _weights = new UInt128[Width];
    }

    protected enum Stage
    {
        Idle,
        Extended,
        Checked,
        Burnt,
    }

    public int CorrectionsBytes => SeedTrees.Count * Width * Aes128.BlockBytes;

    /// <summary>The number of blocks in a row.</summary>
    protected int Width { get; }

    protected Stage Now { get; set; }

    /// <summary>The columns of the round, not hashed: the sender's is the receiver's ^ choice * delta.</summary>
    public void Correlated(Span<UInt128> columns)
    {
        Invariant.Require(Now == Stage.Checked && columns.Length == (Width - 1) * CountStep, "the round is checked");
        BitRows.Transpose(_rows, columns);
    }

    protected void BeginRound() => (_firstBlock, Now) = (_firstBlock + (uint)Width, Stage.Extended);

    protected Span<UInt128> Row(int number) => _rows.AsSpan(number * Width, Width);

    protected void FillRows(int tree, int firstLeaf, Span<UInt128> sum)
    {
        for (var leaf = firstLeaf; leaf < SeedTrees.Leaves; leaf++)
            _generators[tree * SeedTrees.Leaves + leaf].Stream(_firstBlock, _leaves.AsSpan(leaf * Width, Width));
        BitRows.Fold(_leaves, _rows.AsSpan(tree * SeedTrees.Depth * Width, SeedTrees.Depth * Width), sum);
    }

    protected UInt128[] WeightsOf(ReadOnlySpan<byte> challenge)
    {
        new Aes128(challenge).Stream(0, _weights.AsSpan());
        // Whatever the sender chose, the last block hides the others.
        _weights[^1] = 1;
        return _weights;
    }

    protected void Hash(ReadOnlySpan<UInt128> columns, UInt128 offset, Span<UInt128> keys)
        => _hash.Hash(_firstBlock * CountStep, columns, offset, keys);
}

/// <summary>The OT receiver: obtains one key of each pair, chosen by a random bit.</summary>
sealed class OtReceiver(Bytes32 session, Aes128[] generators, int count) : OtExtension(session, generators, count)
{
    readonly UInt128[] _choices = new UInt128[count / CountStep + 1];

    public int ChoiceOf(int transfer) => (int)(_choices[transfer / CountStep] >> (transfer % CountStep)) & 1;

    /// <summary>Begins a round.</summary>
    public void Extend(Span<byte> corrections, Entropy entropy)
    {
        BeginRound();
        new Aes128(entropy(Aes128.BlockBytes)).Stream(0, _choices.AsSpan());
        for (var tree = 0; tree < SeedTrees.Count; tree++)
        {
            var correction = MemoryMarshal.Cast<byte, UInt128>(corrections).Slice(tree * Width, Width);
            FillRows(tree, 0, correction);
            BitRows.Add(correction, _choices, 1);
        }
    }

    public byte[] Respond(ReadOnlySpan<byte> challenge)
    {
        Invariant.Require(Now == Stage.Extended, "a round has one challenge: a second would show the choices");
        Now = Stage.Checked;
        var (weights, response) = (WeightsOf(challenge), new byte[ResponseBytes]);
        var sums = MemoryMarshal.Cast<byte, UInt128>(response.AsSpan());
        for (var row = 0; row < BitRows.Height; row++)
            sums[row] = BitRows.Dot(Row(row), weights);
        sums[^1] = BitRows.Dot(_choices, weights);
        return response;
    }

    public void Keys(Span<UInt128> chosen)
    {
        Correlated(chosen);
        Hash(chosen, 0, chosen);
    }
}

/// <summary>The OT sender: obtains both keys of each pair. After any failure it refuses all further input.</summary>
sealed class OtSender(Bytes32 session, Aes128[] generators, UInt128 delta, int count)
    : OtExtension(session, generators, count)
{
    readonly UInt128[] _unusedSum = new UInt128[count / CountStep + 1];
    byte[] _challenge = [];

    /// <summary>Starts a round and returns its challenge; null if out of sequence or of the wrong length.</summary>
    public byte[]? Extend(ReadOnlySpan<byte> corrections, Entropy entropy)
    {
        if (Now is Stage.Extended or Stage.Burnt || corrections.Length != CorrectionsBytes)
        {
            Now = Stage.Burnt;
            return null;
        }
        BeginRound();
        for (var tree = 0; tree < SeedTrees.Count; tree++)
        {
            FillRows(tree, 1, _unusedSum);
            var correction = MemoryMarshal.Cast<byte, UInt128>(corrections).Slice(tree * Width, Width);
            for (var row = tree * SeedTrees.Depth; row < (tree + 1) * SeedTrees.Depth; row++)
                BitRows.Add(Row(row), correction, (int)(delta >> row) & 1);
        }
        return _challenge = entropy(ChallengeBytes);
    }

    public bool Check(ReadOnlySpan<byte> response)
    {
        var fits = Now == Stage.Extended && response.Length == ResponseBytes
            && Fits(MemoryMarshal.Cast<byte, UInt128>(response));
        Now = fits ? Stage.Checked : Stage.Burnt;
        return fits;
    }

    public void Keys(Span<UInt128> forZero, Span<UInt128> forOne)
    {
        Correlated(forZero);
        Hash(forZero, delta, forOne);
        Hash(forZero, 0, forZero);
    }

    bool Fits(ReadOnlySpan<UInt128> sums)
    {
        var (weights, wrong) = (WeightsOf(_challenge), UInt128.Zero);
        for (var row = 0; row < BitRows.Height; row++)
            wrong |= BitRows.Dot(Row(row), weights) ^ sums[row] ^ (sums[^1] & -((delta >> row) & 1));
        return wrong == 0;
    }
}
