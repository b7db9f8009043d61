using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Bench.Comms;

/// <summary>Session actors on a journal and key slots as a node has them. A message counts from the order to send it
/// until a peer in memory has decrypted it; that peer's receipts and pongs are stored too.</summary>
static class SessionLoad
{
    public const int Sessions = 64;
    const int Unmeasured = 500, Measured = 1_000;

    public static (double PerSecond, double P99Milliseconds, double MostMilliseconds) Run()
    {
        var folder = Directory.CreateTempSubdirectory("quil-bench-");
        try
        {
            var times = Blocking.Get(RunAsync(folder.FullName));
            var waits = times.SelectMany(one => one.Zip(one.Skip(1), Stopwatch.GetElapsedTime)).Order().ToList();
            var whole = Stopwatch.GetElapsedTime(times.Min(one => one[0]), times.Max(one => one[^1]));
            return (waits.Count / whole.TotalSeconds, waits[waits.Count * 99 / 100].TotalMilliseconds,
                waits[^1].TotalMilliseconds);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static async Task<List<long>[]> RunAsync(string folder)
    {
        await using var store = SqliteStore.Open(Path.Combine(folder, "journal.db"));
        await using var slots = new KeySlotFile(Path.Combine(folder, KeySlotFile.Name));
        var (vault, keys) = (new Vault(slots, new byte[32], RandomNumberGenerator.GetBytes), new BenchParty().Keys);
        var system = NodeSystem.Create("bench", new EventStoresSetup(store.Database));
        EncryptedActor.RegisterCodecs(system);
        var times = await Task.WhenAll(Enumerable.Range(0, Sessions).Select(_ =>
        {
            var done = new TaskCompletionSource<List<long>>(TaskCreationOptions.RunContinuationsAsynchronously);
            system.ActorOf(NodeProps.Of(() => new Peer(keys, vault, done)));
            return done.Task;
        })).WaitAsync(TimeSpan.FromMinutes(10));
        await system.Terminate();
        return times;
    }

    /// <summary>Both what a session speaks to: its user and its peer.</summary>
    sealed class Peer : ReceiveActor
    {
        readonly BenchParty _party = new();
        readonly List<long> _times = [];

        public Peer(IdentityKeys sender, Vault vault, TaskCompletionSource<List<long>> done)
        {
            var (address, now) = (_party.Keys.Address, BenchParty.Now);
            var end = new Session(Route.Mesh, 1_000, new Dictionary<string, byte[]>(), _party, vault.Entropy, now);
            var session = Context.ActorOf(SessionActor.Props(sender, address, Route.Mesh, vault, Self, new()));
            var next = new SendPrivate(address, Route.Mesh, Reader.Chat, new byte[240], 0);
            session.Tell(new ContactList([new(new("peer", 0, _party.Bundle, default), default, IsHere: true)], true));
            session.Tell(next);
            Receive<FetchOneTimeKey>(_ => Sender.Tell(new RequestFailed(default, "none")));
            Receive<PrivateQueued>(_ => { });
            Receive<SendPacket>(sent =>
            {
                if (sent.Packet is Letter letter && end.IsNewCall(letter)
                    && _party.PreKeys.Answer(
                        sender.Record, letter.Hello!, letter.Message.Span, now, out var made) is null)
                    end.OnAnswered(made!, now);
                else
                    end.On(sent.Packet, now);
                var answers = end.Flush(now);
                if (end.Waiting is { } came)
                {
                    end.Take(came.Number);
                    _times.Add(Stopwatch.GetTimestamp());
                    if (_times.Count < Unmeasured + Measured)
                        session.Tell(next);
                    else
                        done.SetResult(_times[Unmeasured..]);
                }
                answers.ForEach(packet => session.Tell(new PacketCame(address, Route.Mesh, packet)));
            });
        }
    }
}
