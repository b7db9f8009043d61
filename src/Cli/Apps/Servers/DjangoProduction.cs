namespace QuilActors.Cli.Apps;

/// <summary>Adapts Django's settings to production after the project's module has set them. A path configuration file
/// in the virtual environment loads the code, so it applies under every server and to every command.</summary>
static class DjangoProduction
{
    public const string Off = "DISABLE_PRODUCTION_SETTINGS";

    const string Module = "quil_django", PathFile = $"{Module}.pth";

    /// <summary>The counterpart of <see cref="Activate"/> in the official image.</summary>
    public const string ActivateInImage
        = $"cp {ServerFiles.Folder}/{PathFile} {PythonToolchain.Venv}/lib/python3*/site-packages/";

    const string PathLines = $"../../../../{ServerFiles.Folder}\nimport {Module}";

    const string Hook = $$"""
        import os
        import sys
        from importlib.machinery import PathFinder

        LOCAL = {"localhost", ".localhost", "127.0.0.1", "0.0.0.0", "[::1]", "::1", "testserver", ""}


        def adapt(settings):
            from urllib.parse import urlsplit
            settings.QUIL_HAD_DEBUG, settings.DEBUG = settings.DEBUG, False
            # The node passes on only the requests for the app's own names.
            named = set(settings.ALLOWED_HOSTS) - LOCAL
            own = ["localhost", urlsplit(os.environ.get("QUIL_URL", "")).hostname or "localhost"]
            settings.ALLOWED_HOSTS = [*settings.ALLOWED_HOSTS, *(own if named else ["*"])]
            settings.SECURE_PROXY_SSL_HEADER = settings.SECURE_PROXY_SSL_HEADER or ("HTTP_X_FORWARDED_PROTO", "https")
            settings.MIDDLEWARE = ["{{Module}}_files.Files", *(settings.MIDDLEWARE or [])]


        class Finder:
            def find_spec(self, name, path, target=None):
                spec = PathFinder.find_spec(name, path) if name == "django.conf" else None
                if spec is None:
                    return None
                load = spec.loader.exec_module

                def load_and_wrap(module):
                    load(module)
                    read = module.Settings.__init__

                    def read_and_adapt(settings, *arguments, **options):
                        read(settings, *arguments, **options)
                        adapt(settings)

                    module.Settings.__init__ = read_and_adapt

                spec.loader.exec_module = load_and_wrap
                return spec


        if not os.environ.get("{{Off}}"):
            sys.meta_path.insert(0, Finder())
        """;

    /// <summary>Does what Django stops doing without DEBUG: it logs errors, and serves files.</summary>
    const string Middleware = """
        import importlib
        import inspect
        import logging
        import os
        import re

        from django.apps import apps
        from django.conf import settings
        from django.core.exceptions import SuspiciousFileOperation
        from django.http import Http404
        from django.utils.deprecation import MiddlewareMixin
        from django.utils.log import RequireDebugTrue
        from django.views.static import serve


        def routes_media():
            # Uploads may be private, unless the project's URLs publish them.
            try:
                code = inspect.getsource(importlib.import_module(settings.ROOT_URLCONF))
            except (AttributeError, OSError, TypeError):
                return False
            return bool(re.search(r"(?m)^[^#\n]*\bstatic\(\s*settings\.MEDIA_URL", code))


        def from_sources(request, path):
            if not apps.is_installed("django.contrib.staticfiles"):
                raise Http404
            from django.contrib.staticfiles import views
            return views.serve(request, path, insecure=True)


        def from_folder(folder):
            return [lambda request, path: serve(request, path, document_root=folder)] if folder else []


        def find(request, prefix, views):
            if request.method not in ("GET", "HEAD") or not prefix or not request.path.startswith(prefix):
                return None
            path = request.path[len(prefix):]
            for view in [] if "/." in f"/{path}" else views:
                try:
                    return view(request, path)
                except (Http404, SuspiciousFileOperation):
                    pass
            return None


        class Files(MiddlewareMixin):
            def __init__(self, get_response):
                super().__init__(get_response)
                for handler in logging.getLogger("django").handlers:
                    handler.filters = [one for one in handler.filters if not isinstance(one, RequireDebugTrue)]
                # A STATIC_ROOT that is the project's own folder was never meant to be served.
                root = settings.STATIC_ROOT
                is_safe = root and not os.path.exists(os.path.join(root, "manage.py"))
                self.static = [*from_folder(root if is_safe else None), from_sources]
                self.has_whitenoise = any("whitenoise" in name for name in settings.MIDDLEWARE)
                self.media = from_folder(settings.MEDIA_ROOT) if settings.QUIL_HAD_DEBUG and routes_media() else []

            def process_request(self, request):
                return None if self.has_whitenoise else find(request, settings.STATIC_URL, self.static)

            def process_response(self, request, response):
                if response.status_code != 404:
                    return response
                static = self.has_whitenoise and find(request, settings.STATIC_URL, self.static)
                return static or find(request, settings.MEDIA_URL, self.media) or response
        """;

    public static void Add(SourceFolder copy, Action<string> say)
    {
        say($"Django runs with DEBUG off, and with the app's host names; `vars.{Off} = 1` in app.conf prevents that");
        ServerFiles.Add(copy, $"{Module}.py", Hook);
        ServerFiles.Add(copy, $"{Module}_files.py", Middleware);
        ServerFiles.Add(copy, PathFile, PathLines);
    }

    /// <param name="venv">A folder of the copy, and no link.</param>
    public static void Activate(SourceFolder venv)
    {
        var packages = venv.Walk(static entry => entry.Path.Count('/') > 2)
            .Where(static entry => entry.IsFolder && entry.Path.Split('/') is ["lib", _, "site-packages"]);
        foreach (var folder in packages.ToList())
            venv.Replace($"{folder.Path}/{PathFile}", PathLines);
    }
}
