using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Cli.Tests.Reference.RouteCatalog;
using static QuilActors.Cli.Tests.Reference.RouteParameter;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>The part of <see cref="RouteCatalog"/> that describes apps.</summary>
static class AppRouteCatalog
{
    static AppViewJson Json => AppViewJson.Default;

    public static IEnumerable<RouteDescription> All() => Apps().Concat(Calls()).Concat(Actors()).Concat(Jobs())
        .Select(route => route.Route.Contains("{app}") ? route.With(Text("app", "The app's name.")) : route);

    static RouteDescription[] Apps() =>
    [
        Route("GET apps", "List apps", Json.AppPageView).With(Text("cursor", "`next` of the previous page.")),
        Route("POST apps", "Deploy an app", Json.AppChangeView).Takes("application/zip")
            .Note("The archive has `app.conf` at its root. The node does not run `build`."),
        Route("GET apps/{app}", "Get an app's settings, versions and nodes", Json.AppDetailView),
        Route("DELETE apps/{app}", "Delete an app", Json.AppChangeView)
            .With(Flag("withData", "Required if its actors have state, which is deleted too.")),
        Route("POST apps/{app}/rollback", "Make another version live", Json.AppChangeView)
            .With(Number("version", "Default: the version that the live one replaced.", 1)),
        Route("POST apps/{app}/disable", "Stop serving an app and pause its triggers", Json.AppChangeView),
        Route("POST apps/{app}/enable", "Resume a disabled app", Json.AppChangeView),
        Route("PUT apps/{app}/secrets/{name}", "Set a secret", Json.AppChangeView).Takes("text/plain")
            .With(Text("name", "The secret's name.")),
        Route("DELETE apps/{app}/secrets/{name}", "Delete a secret", Json.AppChangeView)
            .With(Text("name", "The secret's name.")),
    ];

    static RouteDescription[] Calls() =>
    [
        Route("GET apps/{app}/logs", "Read an app's log from all members", Json.AppLogPageView).With(
            Number("seconds", "The greatest age of a line."), Text("call", "Only the lines of this call."),
            Text("cursor", "From the previous page. Without a cursor or a filter, the page has the newest lines."),
            Number("limit", "A page ends with the call that reaches this many lines.", 1, AppLogQuery.LimitMax, 100)),
        Route("POST apps/{app}/invoke", "Call an app's code", Json.AppInvocationView)
            .Takes("application/octet-stream").With(
                Text("path", "Sends an HTTP event with this path and query."),
                Text("method", "The method of that event. Default: GET, or POST with a body."))
            .Note("Without these parameters the body is a JSON event, unless the app exports `fetch` but no "
                + "`handler`. A failed call also has status 200; see `outcome`."),
        Route("POST app-calls/{call}/verify", "Replay a call and compare it with its receipt",
            AppReceiptJson.Default.AppVerificationView).With(Text("call", "The call's id.")),
    ];

    static RouteDescription[] Actors()
    {
        var json = AppActorJson.Default;
        var (type, id) = (Text("class", "Only actors of this class."), Text("id", "Only this actor of the class."));
        var after = Text("after", "`next` of the previous page.");
        return
        [
            Route("GET apps/{app}/actors", "List actors that have state", json.AppActorPageView).With(type, id, after),
            Route("GET apps/{app}/actors/state", "Export the state of actors",
                ActorDocumentJson.Default.AppActorStatePageView).With(type, id, after),
            Route("PUT apps/{app}/actors/state", "Import the state of actors", json.AppActorCountView)
                .Takes("application/x-ndjson").With(Flag("replace", "Overwrite actors that already have state.")),
            Route("DELETE apps/{app}/actors", "Delete the state of actors", json.AppActorCountView)
                .With(type.Required(), id, Flag("all", "Required without `id`.")),
        ];
    }

    static RouteDescription[] Jobs()
    {
        var (json, job) = (AppJobJson.Default, Text("job", "The job's id."));
        return
        [
            Route("POST apps/{app}/jobs", "Start a job", json.AppJobView).TakesJson(json.AppJobRequest, "over", "out"),
            Route("GET apps/{app}/jobs", "List an app's jobs", json.Jobs),
            Route("GET apps/{app}/jobs/{job}", "Get a job", json.AppJobView).With(job),
            Route("POST apps/{app}/jobs/{job}/cancel", "Cancel a job", json.AppJobView).With(job),
        ];
    }
}
