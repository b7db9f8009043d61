using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;

namespace QuilActors.Tests.Shared;

/// <summary>Installs scripts and their locked packages below the build output, for tests and benchmarks.</summary>
static class NpmPackages
{
    /// <summary>Copies the folders' files into one folder, installs its packages and runs any bundle.mjs. The folder's
    /// name is a content hash, so this happens again only after a change.</summary>
    /// <param name="sources">Relative to the repository.</param>
    /// <exception cref="InvalidOperationException">Node.js or npm is missing or failed.</exception>
    public static string Install(params string[] sources)
    {
        string[] files = [.. sources.Select(InRepository).SelectMany(Directory.GetFiles).Order(StringComparer.Ordinal)];
        var digest = Convert.ToHexStringLower(SHA256.HashData([.. files.SelectMany(File.ReadAllBytes)]))[..12];
        var target = Path.Combine(AppContext.BaseDirectory, "npm-" + digest);
        var marker = Path.Combine(target, ".complete");
        if (File.Exists(marker))
            return target;
        Directory.CreateDirectory(target);
        foreach (var file in files)
            File.Copy(file, Path.Combine(target, Path.GetFileName(file)), overwrite: true);
        Run("npm", "ci --ignore-scripts --no-audit --no-fund --prefer-offline", target);
        if (File.Exists(Path.Combine(target, "bundle.mjs")))
            Run("node", "bundle.mjs", target);
        File.WriteAllText(marker, "");
        return target;
    }

    /// <summary>Returns the program's standard output.</summary>
    /// <exception cref="InvalidOperationException">The program is missing or failed.</exception>
    public static string Run(string program, string arguments, string folder = "")
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments)
            {
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var errors = new List<string?>();
            process.ErrorDataReceived += (_, line) => errors.Add(line.Data);
            process.BeginErrorReadLine();
            var output = process.StandardOutput.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0 ? output
                : throw new InvalidOperationException($"{program} {arguments} failed: {string.Join(' ', errors)}");
        }
        catch (Win32Exception missing)
        {
            throw new InvalidOperationException($"{program} is not installed", missing);
        }
    }

    public static string InRepository(string path)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "QuilActors.sln")))
            folder = folder.Parent ?? throw new InvalidOperationException($"{path} needs a checkout of the repository");
        return Path.Combine(folder.FullName, path);
    }
}
