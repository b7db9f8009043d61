using System.Diagnostics.CodeAnalysis;
using QuilActors.Actors.Contracts;

namespace QuilActors.Actors;

/// <summary>A request to the object store, which answers with a <typeparamref name="TReply"/> or a
/// <see cref="FilesFailed"/>.</summary>
interface IFilesRequest<out TReply>
    where TReply : notnull;

/// <summary>A value or a failure of the object store.</summary>
readonly struct FilesResult<T>
    where T : notnull
{
    FilesResult(T? value, FilesFailed? failure) => (Value, Failure) = (value, failure);

    public T? Value { get; }

    public FilesFailed? Failure { get; }

    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Failure))]
    public bool IsOk => Failure is null;

    /// <summary>The form in which an actor replies.</summary>
    public object Message => IsOk ? Value : Failure;

    public static implicit operator FilesResult<T>(T value) => new(value, null);

    public static implicit operator FilesResult<T>(FilesFailed failure) => new(default, failure);

    /// <summary>The only conversion from an actor's untyped reply.</summary>
    /// <exception cref="InvalidOperationException">The reply has another type, which is a bug.</exception>
    public static FilesResult<T> Of(object request, object reply) => reply switch
    {
        T value => new(value, null),
        FilesFailed failure => new(default, failure),
        _ => throw new InvalidOperationException($"{request.GetType().Name} was answered with {reply.GetType().Name}"),
    };

    public FilesResult<TNext> Map<TNext>(Func<T, TNext> map)
        where TNext : notnull
        => IsOk ? map(Value) : Failure;
}
