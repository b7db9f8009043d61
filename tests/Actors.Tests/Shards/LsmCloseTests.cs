using Akka.Actor;
using Akka.Dispatch.SysMsg;
using QuilActors.Actors.Files;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

public sealed class LsmCloseTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-lsm-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_shard_closes_its_files_before_anyone_learns_that_it_stopped()
    {
        await using var cluster = new TestCluster(1);
        var (node, store) = (cluster[0], new ObservedStore(new LsmFolder(_folder.FullName)));
        await node.StopAsync();
        node.Start(lsm: store);
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        var (shard, files) = await store.First.Task.WaitAsync(Hang.Limit);

        var refusal = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        shard.SendSystemMessage(
            new Watch(shard, new InlineWatcher(shard, () => refusal.SetResult(Record.Exception(files.Create)))));
        await node.StopAsync();

        Assert.IsType<IOException>(await refusal.Task.WaitAsync(Hang.Limit));
    }

    /// <summary>Runs on the thread of the actor that stops, so it sees the earliest state that a watcher can.</summary>
    sealed class InlineWatcher(IInternalActorRef watched, Action onStopped) : MinimalActorRef
    {
        public override ActorPath Path => watched.Path.Root / "watcher";

        public override IActorRefProvider Provider => watched.Provider;

        public override void SendSystemMessage(ISystemMessage message) => onStopped();
    }

    sealed class ObservedStore(ILsmStore inner) : ILsmStore
    {
        public TaskCompletionSource<(IInternalActorRef Shard, ILsmFiles Files)> First { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ILsmFiles Open(uint shard, Action onDamage)
        {
            var files = inner.Open(shard, onDamage);
            First.TrySetResult(((IInternalActorRef)ActorCell.GetCurrentSelfOrNoSender()!, files));
            return files;
        }

        public void Remove(uint shard) => inner.Remove(shard);

        public void RemoveBefore(uint shard) => inner.RemoveBefore(shard);
    }
}
