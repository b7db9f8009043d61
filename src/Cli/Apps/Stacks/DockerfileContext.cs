using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Chooses the folder that a Dockerfile's build sees. That is its own, unless it could not be built there.
/// </summary>
static partial class DockerfileContext
{
    [GeneratedRegex(@"^\s*(COPY|ADD)\s(?!.*(--from=|<<))(?<words>.*)",
        RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex Copy();

    [GeneratedRegex(@"^\s*#.*\n|\\[ \t]*\n", RegexOptions.Multiline)]
    private static partial Regex CommentOrContinuation();

    /// <param name="project">The app's folder.</param>
    /// <param name="chosen">The value of <c>--context</c>, relative to that folder.</param>
    public static ImageSource.Build Apply(ImageSource.Build build, SourceFolder project, string? chosen)
    {
        var own = new SourceFolder(Path.TrimEndingDirectorySeparator(build.Context));
        var file = own.PathOf(build.Dockerfile ?? ImageSource.DockerfileIn(own.Root)!);
        var context = chosen is null ? Infer(own, file, project) : project.Folder(chosen);
        return context == own ? build : build with { Context = context.Root, Dockerfile = file };
    }

    static SourceFolder Infer(SourceFolder own, string file, SourceFolder project)
    {
        var text = CommentOrContinuation().Replace(File.ReadAllText(file).ReplaceLineEndings("\n"), "");
        var sources = Copy().Matches(text).SelectMany(static line => line.Groups["words"].Value
                .Split([' ', '\t', '[', ']', ',', '"'], StringSplitOptions.RemoveEmptyEntries).SkipLast(1))
            .Where(static word => word[0] != '-' && word.IndexOfAny(['$', '*', '?', ':']) < 0)
            .Select(static word => word.Trim('/')).ToList();
        // Nothing outside the project is offered to a build, except the workspace that lists it.
        List<SourceFolder> outer = own.Relative(project.Root).Split('/').All(static part => part == "..")
            ? [project] : [];
        if (NodeWorkspace.Around(project) is { } workspace && (own == project || outer is [_]))
            outer.Add(workspace.Root);
        if (!HasAll(own))
            return outer.Find(HasAll) ?? own;
        if (!sources.Contains("."))
            return own;
        var isBare = own.Walk(static one => one.Info.Name[0] == '.')
            .All(static one => one.Info.Name.Contains("dockerfile", StringComparison.OrdinalIgnoreCase));
        return outer.Find(one => HasAll(one) && (isBare || (one.Relative(own.Root) is var path
            && path.Contains('/', StringComparison.Ordinal) && text.Contains(path, StringComparison.Ordinal)))) ?? own;

        bool HasAll(SourceFolder folder) => sources.TrueForAll(one => Path.Exists(folder.PathOf(one)));
    }
}
