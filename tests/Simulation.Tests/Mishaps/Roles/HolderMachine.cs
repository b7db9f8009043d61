using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

sealed class HolderMachine(Role role, SimHolder holder) : Machine(holder.Node)
{
    public SimHolder Holder => holder;

    public override Action Backup()
    {
        var restore = holder.Backup();
        return () => restore(holder);
    }

    public override void Wipe() => holder.Unmount();

    public override Machine Copy() => new HolderMachine(role, CopyWith(null));

    public SimHolder CopyWith(SimValidator? validator)
    {
        var account = new AccountKey(role.Network.ClusterKey.Span, role.Network.Signatures);
        var copy = new SimHolder(role.World, role.Network.ShareIdentity(Node), account, holder.Sale, validator);
        copy.Node.Crash(CrashMode.KeepJournal);
        holder.Backup().Invoke(copy);
        foreach (var checkpoint in holder.Checkpoints.Load())
            copy.Checkpoints.Save(checkpoint);
        return copy;
    }

    public override void SetFull(bool isFull) => holder.Disk.FreeBytes = isFull ? 0 : new MemoryHolderDisk().FreeBytes;

    /// <summary>Cuts its deal log short. The first holder also loses the content of all its pieces.</summary>
    public override void Damage()
    {
        Kill();
        var disk = holder.Disk;
        disk.ReplaceLog(disk.Log.Take(disk.Log.Count / 2));
        foreach (var (root, piece) in this == role.Machines[0] ? disk.Pieces.ToList() : [])
            disk.Pieces[root] = role.World.Stream("damage").Bytes(piece.Length);
        Start();
    }

    /// <summary>The code tolerates two holders with wrong pieces. The others have a wrong bit in the last record of
    /// their deal log, which then counts as an interrupted append.</summary>
    public override int FlipBits(int victim, int victims)
    {
        var (disk, random) = (holder.Disk, role.World.Stream("damage"));
        if (victim >= 2)
        {
            Kill();
            disk.ReplaceLog(disk.Log.SkipLast(1));
            Start();
            return 1;
        }
        foreach (var root in disk.Pieces.Keys.ToList())
        {
            var piece = disk.Pieces[root] = [.. disk.Pieces[root]];
            piece[random.Below(piece.Length)] ^= 1;
        }
        return disk.Pieces.Count;
    }

    public override async Task<IEnumerable<string>> HealthAsync()
    {
        if (!Node.IsUp)
            return [];
        string?[] problems = await AskAsync("holder", new GetHolderView()) switch
        {
            HolderProcessView view => [view.Problem, view.Market?.Problem],
            HolderDiskException fault => [$"{fault.Message}; {fault.Remedy}"],
            var other => [$"{other}"],
        };
        return problems.OfType<string>().Select(problem => $"{Node}: {problem}");
    }

    /// <returns>The answer of one of the holder's top-level actors, or its failure.</returns>
    public async Task<object> AskAsync(string actor, object request)
    {
        object answer;
        try
        {
            var target = ((ExtendedActorSystem)Node.System!).Guardian.GetChild([actor]);
            answer = await Asking.Ask<object>(target, request, Deadlines.Files);
        }
        catch (Exception failure) when (failure is HolderDiskException or IOException or AskTimeoutException)
        {
            answer = failure;
        }
        await role.Cluster.SleepAsync(0);
        return answer;
    }
}
