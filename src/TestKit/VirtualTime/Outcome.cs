using System.Runtime.ExceptionServices;

namespace QuilActors.TestKit.VirtualTime;

/// <summary>Captures the result or exception of a task awaited from outside the simulation.</summary>
sealed class Outcome<T>
{
    T _value = default!;
    ExceptionDispatchInfo? _error;

    public bool IsThere { get; private set; }

    public T Value
    {
        get
        {
            _error?.Throw();
            return _value;
        }
    }

    public async Task TakeAsync(Func<Task<T>> start)
    {
        try
        {
            _value = await start();
        }
        catch (Exception e)
        {
            _error = ExceptionDispatchInfo.Capture(e);
        }
        IsThere = true;
    }
}
