using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a Dockerfile says about a project that is built without it.</summary>
static class DockerfileStatements
{
    public static FinalStage StageIn(SourceFolder source)
        => ImageSource.DockerfileIn(source.Root) is { } file ? FinalStage.Of(source.Read(file)) : new();

    public static IEnumerable<Statement> Read(ProjectLayout layout)
    {
        if (layout.IsImage || ImageSource.DockerfileIn(layout.Source.Root) is not { } file)
            return [];
        var stage = layout.Stage;
        var all = stage.Volumes.SelectMany(path => layout.Keep(file, path, stage.Environment)).ToList();
        all.AddRange(MigrationOf(layout, file, StartOf(stage)));
        if (stage.HasStandaloneServer && layout.Project.IsDetected)
        {
            all.Add(new Statement.Unused(file, "the standalone server of Next.js gets its static files only in the "
                + $"image; build that with {layout.DockerfileFlag}"));
        }
        return all;
    }

    /// <summary>Turns the migrations of a start command that is not used into the release command.</summary>
    public static IEnumerable<Statement> MigrationOf(ProjectLayout layout, string origin, string command)
    {
        if (!AddsMigration(layout.Project, command))
            return [];
        var steps = new StartScripts(layout.Source).MigrationsIn(command);
        return steps is [_, ..] && steps.TrueForAll(layout.CanRun)
            ? [layout.Release(origin, string.Join(" && ", steps))]
            : [new Statement.Unused(origin, $"`{command}` migrates, but does not run; set process.release in app.conf"
                + (layout.IsImage ? "" : $", or deploy with {layout.DockerfileFlag}"))];
    }

    /// <summary>Why a project whose command was derived needs its Dockerfile; null if it does not.</summary>
    public static string? Advantage(ProcessProject project)
    {
        var stage = StageIn(project.Source);
        // In any other folder, the app would no longer find the volumes that an earlier deploy has given it.
        if (!project.IsDetected || project.Build is not null || stage.Workdir != ProcessSpec.AppPath
            || StartScripts.IsForDevelopment(StartOf(stage))
            || ProcessProject.Detect(Toolchain.All(project.Source))?.Migration is not null
            || SqliteStores.Read(new(project, stage, IsImage: false)).Any(static one => one is Statement.LinkedFile))
            return null;
        return stage.HasStandaloneServer ? "it assembles the standalone server of Next.js"
            : AddsMigration(project, StartOf(stage)) ? "it migrates before it starts the app" : null;
    }

    static string StartOf(FinalStage stage) => $"{stage.Entrypoint} {stage.Command}".Trim();

    static bool AddsMigration(ProcessProject project, string command)
    {
        var scripts = new StartScripts(project.Source);
        return !project.NamesRelease && scripts.Migrates(command)
            && !scripts.Migrates(project.Manifest.Process!.Web ?? "");
    }
}
