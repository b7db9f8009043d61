namespace QuilActors.Actors.Services;

/// <summary>On the event stream: this node's replica of the service table has an app.</summary>
sealed record AppsFound;
