using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using QuilActors.Query.Ports;

namespace QuilActors.Host.Scheduling;

/// <summary>Akka.NET dispatchers on <see cref="WorkerThreads"/>. Its own dedicated threads spin after every message,
/// which would be a tenth of an idle node's work. With <c>shared-threads</c>, all actors share that many threads.
/// Otherwise each has its own.</summary>
sealed class WorkerDispatchers : MessageDispatcherConfigurator
{
    readonly MessageDispatcher? _shared;

    public WorkerDispatchers(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites)
        => _shared = config.GetInt("shared-threads") is > 0 and var threads ? Create(threads) : null;

    public override MessageDispatcher Dispatcher() => _shared ?? Create(threads: 1);

    Dispatcher Create(int threads) => new(this, Config.GetString("id"), Config.GetInt("throughput"), null,
        new Factory(threads, Prerequisites.EventStream), Config.GetTimeSpan("shutdown-timeout"));

    sealed class Factory(int threads, EventStream log) : ExecutorServiceFactory
    {
        public override ExecutorService Produce(string id) => new Executor(id, new WorkerThreads(id, threads), log);
    }

    sealed class Executor(string id, WorkerThreads threads, EventStream log) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => threads.Post(() =>
        {
            try
            {
                run.Run();
            }
            catch (Exception e)
            {
                log.Publish(new Error(e, Id, typeof(Executor), "a task of the dispatcher failed"));
            }
        });

        /// <summary>Idle threads end by themselves.</summary>
        public override void Shutdown()
        {
        }
    }
}
