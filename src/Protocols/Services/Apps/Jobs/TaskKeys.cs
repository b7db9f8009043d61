using System.Text;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The keys under which a command's job stores what it has made of one object.</summary>
sealed class TaskKeys(JobSpec spec, string inputKey)
{
    const string Bookkeeping = ".quil-tasks/";

    readonly string _name = spec.Over.NameOf(inputKey);

    /// <summary>The prefix of its outputs.</summary>
    public string Folder => $"{spec.Folder}{_name}/";

    public string Record => $"{spec.Folder}{Bookkeeping}records/{_name}.json";

    public string Error => $"{ErrorsOf(spec)}{_name}.txt";

    public string Log => $"{LogsOf(spec)}{_name}.txt";

    /// <summary>Why the object can have no output; null if it can. Clients resolve dots when they download.</summary>
    public string? Problem => _name.Split('/', '\\').Any(static part => part is "." or "..")
        ? "its key has '.' or '..' as a folder, which could lead out of the output; rename it"
        : LengthProblem(Record);

    public static string ErrorsOf(JobSpec spec) => $"{spec.Folder}{Bookkeeping}errors/";

    public static string LogsOf(JobSpec spec) => $"{spec.Folder}{Bookkeeping}logs/";

    /// <summary>Leaves out the bookkeeping of other jobs, so that one job can read the output of another.</summary>
    public static bool IsInput(AppObjectInfo item)
        => !item.IsFolder && !$"/{item.Key}".Contains($"/{Bookkeeping}", StringComparison.Ordinal);

    public string? ProblemOf(IEnumerable<TaskFile> outputs)
        => outputs.Select(file => LengthProblem(Folder + file.Path)).FirstOrDefault(static found => found is not null);

    static string? LengthProblem(string key) => Encoding.UTF8.GetByteCount(key) > ObjectRules.KeyBytesMax
        ? $"a key of its output would exceed {ObjectRules.KeyBytesMax} bytes; use shorter names"
        : null;
}
