namespace QuilActors.Actors.Contracts;

/// <summary>Published on the event stream when a component is degraded. <c>quil status</c> shows it until a
/// <see cref="SubjectRestored"/> with the same subject.</summary>
/// <param name="Subject">Path or name, e.g. <c>/user/shards</c>.</param>
/// <param name="Reason">A one-line, human-readable cause.</param>
sealed record SubjectDegraded(string Subject, string Reason);

/// <summary>Published on the event stream when a degraded component has recovered.</summary>
sealed record SubjectRestored(string Subject);
