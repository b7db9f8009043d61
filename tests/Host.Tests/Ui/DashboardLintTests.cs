using System.Diagnostics;

namespace QuilActors.Host.Tests.Ui;

public sealed class DashboardLintTests
{
    [NpmFact]
    public async Task All_TypeScript_passes_oxlint()
    {
        using var lint = Process.Start(new ProcessStartInfo("npm", ["run", "--silent", "--no-update-notifier", "lint"])
        {
            WorkingDirectory = ChromiumFactAttribute.UiFolder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = await Task.WhenAll(lint.StandardOutput.ReadToEndAsync(), lint.StandardError.ReadToEndAsync());
        await lint.WaitForExitAsync();
        Assert.True(lint.ExitCode == 0, string.Concat(output));
    }

    [AttributeUsage(AttributeTargets.Method)]
    sealed class NpmFactAttribute : FactAttribute
    {
        public NpmFactAttribute()
        {
            var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
            if (!folders.Any(folder => File.Exists(Path.Combine(folder, "npm"))))
                Skip = "npm is not installed (it comes with Node.js)";
            else if (!Directory.Exists(Path.Combine(ChromiumFactAttribute.UiFolder, "node_modules")))
                Skip = "the dashboard's packages are not installed (npm ci in src/Host/ui)";
        }
    }
}
