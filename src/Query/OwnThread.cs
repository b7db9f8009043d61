namespace QuilActors.Storage.Graphs;

/// <summary>Runs long work on a dedicated thread, so that it does not starve actors of pool threads.</summary>
public static class OwnThread
{
    /// <summary>Enough for the deepest input that reaches a parser, on any platform. Unused stack costs no
    /// memory.</summary>
    const int StackBytes = 32 << 20;

    public static Task<T> Run<T>(Func<T> work)
    {
        var task = new Task<T>(work, TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => task.RunSynchronously(TaskScheduler.Default), StackBytes) { IsBackground = true }.Start();
        return task;
    }
}
