namespace QuilActors.Cli.Apps;

/// <summary>Runs Django and Flask apps under Gunicorn. The frameworks' own servers show code and variables to
/// visitors.</summary>
static class PythonServer
{
    const string Gunicorn = "python3 -m gunicorn --bind 127.0.0.1:$PORT --threads 8", Loader = "quil_wsgi";
    const string WithLoader = $"{Gunicorn} --pythonpath {ServerFiles.Folder}";

    public const string Django = $"{WithLoader} '{Loader}:django()'";

    /// <summary>Both scripts may prepare the app before they start a server, so they run up to that point.</summary>
    const string LoaderCode = """
        import runpy
        import sys


        class Started(BaseException):
            pass


        def run_script(path):
            sys.argv = [path]
            try:
                return runpy.run_path(path, run_name="__main__").get("app")
            except Started as start:
                return start.args[0]


        def stop(subject=None, *arguments, **options):
            raise Started(subject)


        def django():
            import quil_django
            from django.core import management
            execute, management.execute_from_command_line = management.execute_from_command_line, stop
            run_script("manage.py")
            management.execute_from_command_line = execute
            from django.core.servers.basehttp import get_internal_wsgi_application
            return get_internal_wsgi_application()


        def flask(path):
            from flask import Flask
            Flask.run = stop
            return run_script(path)
        """;

    /// <param name="app">As in <c>shop:app</c> or <c>shop:create_app()</c>.</param>
    public static string For(string app) => $"{Gunicorn} {(app.EndsWith(')') ? $"'{app}'" : app)}";

    /// <summary>For a script that calls <c>app.run</c>. It expects to run once, so it gets one worker.</summary>
    public static string ForFlaskScript(string file) => $"{WithLoader} --workers 1 '{Loader}:flask(\"{file}\")'";

    /// <summary>Whether the web command is one of these, so that the build has to install Gunicorn.</summary>
    public static bool IsUsedBy(string? web) => web?.Contains(Gunicorn, StringComparison.Ordinal) == true;

    public static void AddLoader(SourceFolder copy, string? web)
    {
        if (web?.Contains(WithLoader, StringComparison.Ordinal) == true)
            ServerFiles.Add(copy, $"{Loader}.py", LoaderCode);
    }
}
