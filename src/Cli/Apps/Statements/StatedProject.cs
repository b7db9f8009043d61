using System.Text.RegularExpressions;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Adds a project's statements to its draft, as flags would. Its app.conf, its Procfile and the app's
/// variables come first, and of two statements the earlier one.</summary>
sealed partial class StatedProject
{
    readonly ProjectLayout _layout;
    readonly List<(string Origin, string Text)> _used = [], _unused = [];
    readonly List<string> _links = [], _secrets = [];
    AppFacts _facts;

    /// <param name="plain">Without statements.</param>
    /// <param name="isImage">Whether it is built from its Dockerfile.</param>
    /// <exception cref="CliException">It stores data, and asks for several instances.</exception>
    public StatedProject(ProcessProject plain, bool isImage, AppFacts? facts = null)
    {
        (Project, _facts) = (plain, facts ?? AppFacts.Of(plain));
        _layout = new(plain, DockerfileStatements.StageIn(plain.Source), isImage);
        // Each reader sees the add-ons and variables of those before it.
        Apply(new FlyStatements(_layout).Read());
        Apply(new HerokuStatements(_layout, _facts).Read());
        Apply(ComposeStatements.Read(_layout, _facts));
        Apply(DockerfileStatements.Read(_layout));
        Apply([.. new FrameworkStores(_layout, _facts).Read()]);
        if (MayGuess)
            Apply(FileStores.Read(_layout));
        Apply([.. SqliteStores.Read(_layout, _facts)]);
        if (MayGuess && !_facts.HasSqlServer)
            Apply(FileStores.ReadSqlite(_layout));
    }

    public ProcessProject Project { get; private set; }

    /// <summary>The project without its statements.</summary>
    public ProcessProject Plain => _layout.Project;

    public bool IsEmpty => _used is [] && _unused is [];

    /// <inheritdoc cref="Statement.LinkedFile"/>
    public IReadOnlyList<string> Links => _links;

    /// <summary>The variables that lack their random value.</summary>
    public IReadOnlyList<string> Secrets => _secrets;

    AppProcess Draft => Project.Draft.Process;

    AppProcess Resolved => Project.Manifest.Process!;

    /// <summary>Whether nothing has said where its data lies. An app.conf with a command or several instances does.
    /// </summary>
    bool MayGuess => !_layout.IsImage && _facts.MayKeepApp && !new FrameworkStores(_layout, _facts).Applies
        && Resolved is { Volumes: null, HasDatabase: false, Instances: null or 1 } && Resolved.Web == Draft.Web;

    [GeneratedRegex(@"\.(fly\.dev|internal|flycast|herokuapp\.com)\b")]
    private static partial Regex OtherPlatform();

    public StatedProject Knowing(AppFacts facts) => new(Plain, _layout.IsImage, facts);

    /// <summary>The lines for the log.</summary>
    public IEnumerable<string> Remarks()
    {
        foreach (var file in _used.Distinct().GroupBy(static one => one.Origin, static one => one.Text))
            yield return $"from {file.Key}: {string.Join(", ", file)}";
        if (_used is [_, ..] && Resolved.IsStateful && Draft != Plain.Draft.Process)
        {
            yield return $"an app with data has one web instance; {AppConf.FileName} overrules the above, as with "
                + "`volume = off`, `database = off` or `with = off`";
        }
        foreach (var (origin, text) in _unused.Distinct())
            yield return $"note: {origin}: {text}";
    }

    void Apply(IEnumerable<Statement> statements)
    {
        foreach (var one in statements.Where(TryApply))
            Apply(one.Dependents);
    }

    bool TryApply(Statement statement)
    {
        try
        {
            return statement switch
            {
                Statement.Volume(_, var path) => Keep(statement, path, $"the volume {path}"),
                Statement.LinkedFile(_, var path) => Link(statement, path),
                Statement.Database => AddDatabase(statement),
                Statement.AddOn(_, var name) => AddService(statement, name),
                Statement.Release(_, var command) => AddRelease(statement, Project.InOwnFolder(command)),
                Statement.Worker(_, var type, var command) => Change(statement, $"the worker {type}", Draft with
                { Workers = new Dictionary<string, string>(Draft.Workers) { [type] = Project.InOwnFolder(command) } }),
                Statement.Variable(_, var name, var value) => AddVariable(statement, name, value),
                Statement.Secret(_, var name) => AddSecret(statement, name),
                _ => Skip(statement, ((Statement.Unused)statement).Text),
            };
        }
        catch (Refusal invalid)
        {
            if (Resolved.Instances > 1 && statement is Statement.Volume or Statement.LinkedFile or Statement.Database)
            {
                var key = statement is Statement.Database ? "database" : "volume";
                throw new CliException(ExitCode.Usage, "Settings",
                    $"by {statement.Origin}, the app keeps data on its disk, which several instances cannot share",
                    $"remove process.instances from {AppConf.FileName}, or add `{key} = off` to do without that data");
            }
            return Skip(statement, $"a setting is not used: {invalid.Message}");
        }
    }

    bool Use(Statement statement, string text)
    {
        _used.Add((statement.Origin, text));
        return true;
    }

    bool Skip(Statement statement, string text)
    {
        _unused.Add((statement.Origin, text));
        return false;
    }

    /// <param name="takesEffect">False for a result in which app.conf has overruled the change.</param>
    bool Change(Statement statement, string text, AppProcess process, Func<AppProcess, bool>? takesEffect = null)
    {
        var changed = Project.With(Project.Draft with { Process = process });
        if (takesEffect?.Invoke(changed.Manifest.Process!) == false)
            return Skip(statement, $"{AppConf.FileName} leaves out {text}");
        Project = changed;
        return Use(statement, text);
    }

    bool Keep(Statement statement, string path, string text)
        => VolumeFolders.Covers(Draft.Volumes, path) || Change(statement, text,
            Draft with { Volumes = VolumeFolders.Normalize([.. Draft.Volumes ?? [], path]) },
            result => VolumeFolders.Covers(ImageStack.VolumesOf(result), path));

    bool Link(Statement statement, string path)
    {
        if (_links.Contains(path) || Draft.Volumes?.Contains(ProcessSpec.AppPath) == true)
            return true;
        // The app's own list may keep the file where it is.
        var listed = Plain.With(Plain.Draft with { Process = Plain.Draft.Process with { Volumes = null } });
        if (VolumeFolders.Covers(listed.Manifest.Process!.Volumes, $"{ProcessSpec.AppPath}/{path}"))
            return true;
        if (!Keep(statement, LinkedFiles.Folder, $"the volume {LinkedFiles.Folder}"))
            return false;
        _links.Add(path);
        return Use(statement, $"a link from {path} into the volume");
    }

    bool AddDatabase(Statement statement)
    {
        if (Resolved.HasDatabase)
            return true;
        // An image that keeps folders runs as a stack, which cannot get a database.
        if (_layout.IsImage && (Resolved.HasVolumes || _layout.Stage.Volumes is [_, ..]))
        {
            return Skip(statement, "its SQLite file is kept only if it lies in one of the image's volumes; "
                + $"a new app can get a database with {_layout.Advice.Flag("--database")}");
        }
        // Without a web process, a database needs a volume.
        var volumes = Resolved.HasWeb ? Draft.Volumes
            : VolumeFolders.Normalize([.. Draft.Volumes ?? [], ProcessSpec.DataPath]);
        return Change(statement, "a SQLite database", Draft with { HasDatabase = true, Volumes = volumes },
            static result => result.HasDatabase);
    }

    bool AddService(Statement statement, string name)
    {
        var service = AddOns.Named(name);
        if (_facts.Services.Contains(name))
            return true;
        if (service.Exports.ContainsKey(AddOns.DatabaseVariable) ? _facts.HasSqlServer || _facts.HasDatabase
            : _facts.Variables.Intersect(service.Exports.Keys).Any())
        {
            return Skip(statement, $"{name} is not added, because the app has another database; to change to it, "
                + $"deploy with {_layout.Advice.Flag("--with", name)}");
        }
        if (!Change(statement, $"the service {name}",
            Draft with { Stack = AddOns.StackOf([.. AddOns.In(Draft), service]) },
            result => result.Stack?.Find(name) is not null))
            return false;
        _facts = _facts.With(service.Exports.Keys, [name]);
        return true;
    }

    bool AddRelease(Statement statement, string command) => !Project.NamesRelease
        && Change(statement, $"the release command `{command}`", Draft with { Release = command });

    bool AddVariable(Statement statement, string name, string value)
    {
        // The platform chooses the port, and an add-on's URL must lead to it.
        if (name is "PORT" or "PATH" or "HOME" || _facts.Variables.Contains(name)
            || _facts.Services.Any(one => AddOns.Named(one).Exports.ContainsKey(name)))
            return false;
        if (OtherPlatform().IsMatch(value) || !ManifestRules.IsIdentifier(name))
            return Skip(statement, $"{name} fits only another platform; set it with `quil app secret set`");
        var conf = ConfText.With(Project.Draft.Conf, ($"vars.{name}", value));
        Project = Project.With(Project.Draft with { Conf = conf });
        _facts = _facts.With([name], []);
        return Use(statement, $"the variable {name}");
    }

    bool AddSecret(Statement statement, string name)
    {
        if (_facts.Variables.Contains(name) || !ManifestRules.IsIdentifier(name))
            return false;
        _secrets.Add(name);
        return Use(statement, $"a random {name}");
    }
}
