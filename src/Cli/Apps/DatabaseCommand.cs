namespace QuilActors.Cli.Apps;

/// <summary><c>quil app db</c>.</summary>
static class DatabaseCommand
{
    public static Command Build(CliContext context)
    {
        var verbs = new HistoryVerbs(context, "db", "database");
        return Verb.Group("db", "Query, copy and restore the databases of apps",
            verbs.List(AppDatabaseRoutes.List), verbs.Show(AppDatabaseRoutes.Get), Shell(context),
            Export(context, verbs), Import(context, verbs), verbs.Restore(AppDatabaseRoutes.Restore),
            verbs.Branch(AppDatabaseRoutes.Branch), verbs.Prune(AppDatabaseRoutes.Prune));
    }

    static Command Shell(CliContext context)
    {
        var app = new AppArgument();
        var sql = new Argument<string?>("sql")
        { Description = "statements to run; by default, those on standard input", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "shell", "Run SQL on the live database", (parsed, admin, _, cancel)
            => new SqlShell(context, parsed, new(admin, app.Route(parsed, AppDatabaseRoutes.Sql)))
                .RunAsync(parsed.GetValue(app)!, parsed.GetValue(sql), cancel), app, sql);
    }

    static Command Export(CliContext context, HistoryVerbs verbs)
    {
        var (app, at) = (new AppArgument(), HistoryVerbs.At());
        var file = new Argument<string>("file") { Description = "file to write" };
        return Verb.Ask(context, "export", "Write a database to a SQLite file", (parsed, admin, _, cancel) =>
        {
            var route = app.Route(parsed, AppDatabaseRoutes.Export).With(AppDatabaseRoutes.At, parsed.GetValue(at));
            return verbs.SaveAsync(parsed, parsed.GetValue(file)!, to => admin.DownloadAsync(route, to, cancel));
        }, app, file, at);
    }

    static Command Import(CliContext context, HistoryVerbs verbs)
    {
        var (app, file) = (new AppArgument(), new Argument<string>("file") { Description = "a SQLite file" });
        return Verb.Ask(context, "import", "Check a SQLite file, and restart the app on it",
            async (parsed, admin, _, cancel) =>
            {
                using var body = new StreamContent(LocalDatabase.OpenRead(parsed.GetValue(file)!));
                body.Headers.ContentType = new(AppDatabaseRoutes.FileType);
                var change = await admin.UploadAsync(app.Route(parsed, AppDatabaseRoutes.Import), body, cancel);
                verbs.Report(parsed, change, "imported");
            }, app, file);
    }
}
