using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A key whose tries take no time. It needs simulated VDF proofs.</summary>
sealed class SimMiner(HouseNetwork network, Genesis genesis, byte[] seed)
{
    ulong _counter, _nonce;

    public Bytes32 Key { get; } = new OpSigner(seed).PublicKey;

    /// <summary>Tries until it wins. A forged output wins and is stamped, but is not that of the VDF.</summary>
    public Ticket Win(TicketRound round, bool isForged = false)
    {
        var terms = genesis.Profile.Tickets;
        while (true)
        {
            var puzzle = Ticket.PuzzleOf(round.Checkpoint, Key, ++_counter);
            var output = network.Prove(puzzle, terms.Squarings - (isForged ? 1u : 0), genesis.Profile);
            var ticket = new Ticket(round.Checkpoint, _counter, output, 0);
            if (ticket.Wins(Key, round.Target))
                return ticket.Stamped(Key, terms.StampBits);
        }
    }

    /// <summary>Each call makes another request.</summary>
    public Request Sign(IRequestBody body, ulong expires)
        => new PricedRequest(body).ToRequest(genesis.Filter, _nonce++, expires, Key).Signed(seed);
}
