using System.Runtime.ExceptionServices;
using Akka.Configuration;
using Akka.Dispatch;

namespace QuilActors.TestKit.VirtualTime;

/// <summary>Creates a <see cref="VirtualExecutor"/>; the dispatcher settings refer to it by name.</summary>
sealed class VirtualExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id)
        => new VirtualExecutor(id, ((VirtualScheduler)Prerequisites.Scheduler).Host);
}

/// <summary>Hands each mailbox that has messages to the host instead of to a thread.</summary>
sealed class VirtualExecutor(string id, IVirtualHost host) : ExecutorService(id)
{
    public override void Execute(IRunnable run) => host.Enqueue(run);

    public override void Shutdown()
    {
        // There is no thread to stop.
    }
}

/// <summary>The task scheduler under which an actor system is created. Termination continuations capture it, and would
/// otherwise run on the thread pool.</summary>
sealed class VirtualTaskScheduler(IVirtualHost host) : TaskScheduler
{
    public T Run<T>(Func<T> action)
    {
        T? result = default;
        var task = new Task(() => result = action());
        task.RunSynchronously(this);
        if (task.Exception?.InnerException is { } fault)
            ExceptionDispatchInfo.Throw(fault);
        return result!;
    }

    protected override void QueueTask(Task task) => host.Enqueue(new TaskTurn(this, task));

    // Only the creation task runs inline; all others are queued first.
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued)
        => !taskWasPreviouslyQueued && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => [];

    sealed class TaskTurn(VirtualTaskScheduler scheduler, Task task) : IThreadPoolWorkItem
    {
        public void Execute() => scheduler.TryExecuteTask(task);

        public override string ToString() => "a task";
    }
}
