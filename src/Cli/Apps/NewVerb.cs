using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app new</c>: copies one of the samples that the build embeds.</summary>
static partial class NewVerb
{
    /// <summary>The path and resource name of each file, by sample.</summary>
    static readonly ILookup<string, (string Path, string Resource)> Samples = typeof(NewVerb).Assembly
        .GetManifestResourceNames().Order(StringComparer.Ordinal)
        .Select(static resource => (Parts: resource.Replace('\\', '/').Split('/', 3), Resource: resource))
        .Where(static file => file.Parts is ["apps", _, _])
        .ToLookup(static file => file.Parts[1], static file => (file.Parts[2], file.Resource),
            StringComparer.OrdinalIgnoreCase);

    public static IEnumerable<string> SampleNames => Samples.Select(static sample => sample.Key);

    public static Command Build(CliContext context)
    {
        var target = new Argument<string>("name") { Description = "app name, or a folder path that ends in it" };
        var from = new Option<string>("--from")
        { Description = string.Join(", ", SampleNames), HelpName = "sample", DefaultValueFactory = _ => "js" };
        return Verb.Plain("new", "Create an app from a sample", async (parsed, cancel) =>
        {
            var (given, sample) = (parsed.GetValue(target)!, parsed.GetValue(from)!.Trim());
            var folder = AppProject.FullPath(given);
            var name = Path.GetFileName(folder).ToLowerInvariant();
            Validate(name, folder, sample);
            await CopyAsync(name, folder, sample, cancel);
            var print = context.Printer(parsed);
            var quoted = given.Contains(' ', StringComparison.Ordinal) ? $"\"{given}\"" : given;
            var flags = File.Exists(Path.Combine(folder, AppConf.FileName)) ? "" : " --public";
            if (print.IsTable)
                context.Say(parsed, $"created {given}; deploy it with `quil app deploy {quoted}{flags}`");
            else
                print.Document(new JsonObject { ["name"] = name, ["folder"] = folder, ["sample"] = sample });
            return ExitCode.Ok;
        }, target, from);
    }

    static void Validate(string name, string folder, string sample)
    {
        if (!AppNames.IsValid(name))
            throw new CliException(ExitCode.Usage, "Usage", $"'{name}' is not a valid app name",
                "use up to 60 letters, digits and inner hyphens, as in my-shop");
        if (!Samples.Contains(sample))
            throw new CliException(ExitCode.Usage, "Usage", $"there is no sample '{sample}'",
                $"choose one of {string.Join(", ", SampleNames)}");
        if (File.Exists(folder) || Directory.Exists(folder)
            && Directory.EnumerateFileSystemEntries(folder).Any(static entry => Path.GetFileName(entry) != ".git"))
            throw new CliException(ExitCode.Conflict, "Exists", $"{folder} exists and is not an empty folder",
                "choose another name");
    }

    static async Task CopyAsync(string name, string folder, string sample, CancellationToken cancel)
    {
        try
        {
            foreach (var (path, resource) in Samples[sample])
            {
                var file = new FileInfo(Path.Combine(folder, path));
                file.Directory!.Create();
                await using var content = typeof(NewVerb).Assembly.GetManifestResourceStream(resource)!;
                await using var copy = file.Open(FileMode.CreateNew);
                await content.CopyToAsync(copy, cancel);
            }
            var conf = Path.Combine(folder, AppConf.FileName);
            if (!File.Exists(conf))
                return;
            var text = NameValue().Replace(await File.ReadAllTextAsync(conf, cancel), $"\"{name}\"", 1);
            await File.WriteAllTextAsync(conf, text, cancel);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Failed, "NoFile", $"cannot write {folder}: {e.Message}",
                "check the permissions and the free space");
        }
    }

    [GeneratedRegex(@"(?<=^name = )\S+", RegexOptions.Multiline)]
    private static partial Regex NameValue();
}
