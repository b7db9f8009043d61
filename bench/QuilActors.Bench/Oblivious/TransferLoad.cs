using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Oblivious;

/// <summary>Rounds of the OT extension with their checks between two threads. Two sessions take turns, so that neither
/// thread waits for the other.</summary>
sealed class TransferLoad
{
    /// <summary>With the block that hides the check, rows are a multiple of the cipher's eight blocks.</summary>
    const int PerRound = 263 * OtExtension.CountStep;
    const int Rounds = 250;

    readonly (OtReceiver Receiver, OtSender Sender)[] _sessions = [Session(), Session()];
    readonly UInt128[] _chosen = new UInt128[PerRound];
    readonly UInt128[] _forZero = new UInt128[PerRound];
    readonly UInt128[] _forOne = new UInt128[PerRound];

    /// <summary>Of the last run, by the processor time of the sender, which has more to do.</summary>
    public double SenderRate { get; private set; }

    /// <summary>Transfers a second by the wall clock.</summary>
    public double Run(bool hashes)
    {
        var watch = Stopwatch.StartNew();
        Loopback.Run(line => Send(line, hashes), line => Receive(line, hashes));
        var (seconds, last) = (watch.Elapsed.TotalSeconds, _sessions[(Rounds - 1) % 2].Receiver);
        ObliviousSuite.Require(Enumerable.Range(0, PerRound).All(
            i => last.ChoiceOf(i) == 0 ? _chosen[i] == _forZero[i] : !hashes || _chosen[i] == _forOne[i]));
        return Rounds * PerRound / seconds;
    }

    static (OtReceiver, OtSender) Session()
    {
        Entropy entropy = RandomNumberGenerator.GetBytes;
        var (id, secret) = (new Bytes32(entropy(Bytes32.Length)), Voprf.RandomScalar(entropy));
        var delta = BitConverter.ToUInt128(entropy(Aes128.BlockBytes));
        var (pairs, keys) = BaseOt.Choose(id, Ristretto255.MultiplyBase(secret), ~delta, entropy);
        var (trees, generators) = SeedTrees.Grow(id, BaseOt.Both(id, secret, pairs)!, entropy);
        return (new(id, generators, PerRound), new(id, SeedTrees.Puncture(id, delta, keys, trees)!, delta, PerRound));
    }

    void Receive(Stream line, bool hashes)
    {
        var corrections = new byte[_sessions[0].Receiver.CorrectionsBytes];
        for (var round = 0; round <= Rounds; round++)
        {
            if (round < Rounds)
            {
                _sessions[round % 2].Receiver.Extend(corrections, RandomNumberGenerator.GetBytes);
                line.Write(corrections);
            }
            if (round == 0)
                continue;
            var earlier = _sessions[(round - 1) % 2].Receiver;
            line.Write(earlier.Respond(line.Take(OtExtension.ChallengeBytes)));
            if (hashes)
                earlier.Keys(_chosen);
            else
                earlier.Correlated(_chosen);
        }
    }

    void Send(Stream line, bool hashes)
    {
        var (corrections, begun) = (new byte[_sessions[0].Sender.CorrectionsBytes], ThreadTime.Seconds);
        for (var round = 0; round <= Rounds; round++)
        {
            if (round < Rounds)
            {
                line.ReadExactly(corrections);
                line.Write(_sessions[round % 2].Sender.Extend(corrections, RandomNumberGenerator.GetBytes));
            }
            if (round == 0)
                continue;
            var earlier = _sessions[(round - 1) % 2].Sender;
            ObliviousSuite.Require(earlier.Check(line.Take(OtExtension.ResponseBytes)));
            if (hashes)
                earlier.Keys(_forZero, _forOne);
            else
                earlier.Correlated(_forZero);
        }
        SenderRate = Rounds * PerRound / (ThreadTime.Seconds - begun);
    }
}
