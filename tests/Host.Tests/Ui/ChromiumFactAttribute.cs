namespace QuilActors.Host.Tests.Ui;

/// <summary>Skipped with a reason where the browser, node or the page's packages are missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class ChromiumFactAttribute : FactAttribute
{
    public ChromiumFactAttribute()
    {
        if (Browser is null)
            Skip = "chromium is not installed (apt-get install chromium)";
        else if (!Directory.Exists(Playwright) || !Directory.Exists(Path.Combine(UiFolder, "dist")))
            Skip = "npm was missing when the dashboard was built";
    }

    public static string UiFolder => Path.Combine(Root, "src", "Host", "ui");

    public static string Script => ScriptOf("dashboard");

    public static string ScriptOf(string page) => Path.Combine(Root, "tests", "Host.Tests", "Ui", $"{page}.mjs");

    public static string Playwright => Path.Combine(UiFolder, "node_modules", "playwright-core");

    public static string? Browser
        => new[] { "/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome" }
            .FirstOrDefault(File.Exists);

    static string Root
    {
        get
        {
            var folder = new DirectoryInfo(AppContext.BaseDirectory);
            while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "QuilActors.sln")))
                folder = folder.Parent;
            return folder?.FullName ?? throw new DirectoryNotFoundException("no solution above the tests");
        }
    }
}
