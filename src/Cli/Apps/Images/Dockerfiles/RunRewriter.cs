using System.Text.Json;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Rewrites the mounts and here-documents of one <c>RUN</c>.</summary>
sealed class RunRewriter(RewriteScope scope, RewrittenDockerfile result, BuildStage stage, Instruction run)
{
    const string ScriptPath = "/.quil-script", SecretPrefix = "/.quil-secret-";

    readonly List<string> _flags = [], _exports = [];

    StageState State => stage.State;

    /// <exception cref="FormatException">It cannot be built.</exception>
    public Instruction Rewrite()
    {
        foreach (var flag in run.Flags)
        {
            if (flag.Split('=', 2) is ["--mount", var options])
                AddMount(new(State.Expand(options)));
            else if (flag == "--network=none" && scope.IsBefore(30))
                stage.Warnings.Add($"{run.Line}: Buildah {scope.Buildah} lacks {flag}, so this step has a network");
            else if (flag != "--security=sandbox" && !(Instruction.NameOf(flag) == "--network" && scope.IsBefore(30)))
                _flags.Add(flag);
        }
        if (run.Documents is [] && _exports is [])
            return run with { Flags = _flags };
        // A shell that traces its commands must not print the secrets.
        var first = _exports is [] ? "" : $"{{ {string.Concat(_exports)}}} 2>/dev/null; ";
        string[] command = run.Json is { } words ? [first + "exec \"$@\"", "sh", .. words] : [first + Script()];
        var arguments = JsonSerializer.Serialize<string[]>([.. State.Shell, .. command]);
        return run with { Flags = _flags, Arguments = arguments, Documents = [] };
    }

    string Script()
    {
        if (run.Documents is not [var only] || Dockerfile.WordsOf(run.Arguments).Count > 1)
            return string.Concat([run.Arguments, "\n", .. run.Documents.Select(one => $"{one.Content}{one.Name}\n")]);
        if (!only.Content.StartsWith("#!", StringComparison.Ordinal))
            return only.Content;
        var source = result.AddFile(only.Name, only.Content, isProgram: true);
        _flags.Add(new RunMount($"from={RewrittenDockerfile.Context},source={source},target={ScriptPath},ro").Flag);
        return ScriptPath;
    }

    void AddMount(RunMount mount)
    {
        if (mount["target"] is { } target)
            mount["target"] = State.Resolve(target);
        if (mount["from"] is { } from && result.FindStage(from) is { } earlier)
        {
            stage.Needs.Add(earlier);
            mount["from"] = earlier.Name;
        }
        switch (mount.Type)
        {
            case "bind":
                Bind(mount);
                break;
            case "secret":
                AddSecret(mount);
                return;
            // Buildah 1.28 releases only the last lock of a step, and then waits forever at the next step.
            case "cache" when mount["sharing"] is "locked" or "private":
                mount["sharing"] = scope.IsBefore(29) ? null : "locked";
                break;
            case "tmpfs":
                (mount["tmpfs-size"], mount["size"]) = (mount["size"] ?? mount["tmpfs-size"], null);
                break;
        }
        _flags.Add(mount.Flag);
    }

    /// <summary>Buildah would take the step from its cache although the mounted files have changed, so an option
    /// without effect carries their identity.</summary>
    void Bind(RunMount mount)
    {
        var (from, source) = (mount["from"], mount["source"] ?? ".");
        mount.IsWritable ??= false;
        var hash = from is null ? scope.HashOf(source) : null;
        var identity = hash ?? scope.Unique;
        if (from is not null && result.FindStage(from) is null)
        {
            // Buildah 1.39 crashes on an image that no stage has used yet.
            (mount["from"], identity) = (result.AddStage(run, from), ImageCache.KeyOf(from));
        }
        else if (from is null && (mount.IsWritable == true || (hash is null && scope.IgnoresFiles)))
        {
            // A copy leaves out the ignored files, and takes the changes that must not reach the project.
            var path = new StageState().Resolve(source);
            mount["from"] = result.AddStage(run, "scratch", JsonSerializer.Serialize<string[]>([$".{path}", path]));
        }
        else if (from is null && hash is null && !scope.IsBefore(39))
        {
            return;
        }
        mount["consistency"] = identity[..Math.Min(identity.Length, 32)];
    }

    void AddSecret(RunMount mount)
    {
        var (variable, target, isRequired) = (mount["env"], mount["target"], mount.TakeSwitch("required"));
        var id = mount["source"] ?? mount["id"] ?? target?.Split('/')[^1]
            ?? throw new FormatException("a secret needs an id, as in --mount=type=secret,id=TOKEN");
        if (!scope.Build.Secrets.ContainsKey(id))
        {
            if (isRequired)
                throw new FormatException($"this step requires the secret {id}; give builds a variable of that name");
            return;
        }
        (mount["id"], mount["source"], mount["env"]) = (id, null, null);
        if (variable is null || target is not null)
            _flags.Add(mount.Flag);
        if (variable is null)
            return;
        var path = $"{SecretPrefix}{_exports.Count}";
        _flags.Add(new RunMount($"type=secret,id={id},target={path},mode=0444").Flag);
        // An image may have no other program than its shell.
        _exports.Add($"quil_all=; while IFS= read -r quil_line; do quil_all=\"$quil_all$quil_line\n\"; done <{path}; "
            + $"export {ShellWord.Quote(variable)}=\"$quil_all$quil_line\"; ");
    }
}
