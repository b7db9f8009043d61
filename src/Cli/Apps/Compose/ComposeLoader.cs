namespace QuilActors.Cli.Apps;

/// <summary>Turns the files of a project into one tree, in the order of Docker Compose: it interpolates each file,
/// resolves its <c>extends</c> and <c>include</c>, and merges it over the earlier ones.</summary>
sealed class ComposeLoader(ComposeFolder folder, Diagnostics report, StoredValues stored, ReferenceMarks? marks = null)
{
    public const string ProjectNameVariable = "COMPOSE_PROJECT_NAME";

    const int NestingMax = 16;

    readonly YamlReader _yaml = new(report);

    /// <summary>The variables of the project and of those that it includes, by folder.</summary>
    readonly Dictionary<string, Variables> _variables = [];

    /// <summary>Whether volumes need no declaration, as in the templates of other platforms.</summary>
    public bool AcceptsTemplates { get; init; }

    public Interpolator Interpolator { get; } = new(report) { ForStep = stored.ForStep, Marks = marks };

    public StoredValues Stored => stored;

    /// <summary>The value that a variable has in a line of the loaded project; null if it is not set.</summary>
    public string? ValueOf(string name, SourceLine at)
        => _variables.GetValueOrDefault(at.Folder, _variables[folder.Root])(name);

    /// <summary>The same, for a key that names a variable instead of having a reference.</summary>
    public string? Insert(string name, SourceLine at)
    {
        if (ValueOf(name, at) is { } value)
            return marks is null ? value : ReferenceMarks.Around(name, value);
        marks?.Fix(name);
        return null;
    }

    /// <summary>Adds the variables of a file to <paramref name="values"/>.</summary>
    public void ReadEnvFile(
        string path, SourceLine at, Variables outer, Dictionary<string, string> values, bool isRaw = false)
    {
        if (folder.ReadText(path, at) is { } text)
            new EnvFile(Interpolator, report).Read(text, at with { File = folder.NameOf(path) }, outer, values, isRaw);
    }

    /// <summary>Adds the variables of a service's <c>env_file</c>, with the app's stored ones over them. On a member,
    /// those also take the place of a file that the source lacks.</summary>
    public void ReadServiceFile(
        string path, SourceLine at, Variables outer, Dictionary<string, string> values, bool isRaw, bool isOptional)
    {
        var file = new SourceLine(folder.NameOf(path), at.Folder);
        if (File.Exists(path) || (report.BuiltApp is null && !isOptional) || (!isOptional && !folder.Allows(path)))
        {
            ReadEnvFile(path, at, outer, values, isRaw);
            stored.Override(values, file, addsAll: path == Path.Combine(folder.Root, ".env"));
        }
        else if (isOptional || !stored.IsEmpty)
            stored.StandIn(values, file, isOptional);
        else
        {
            report.Refuse(at, $"the source has no file {file}; store its variables with "
                + $"`quil app source {report.BuiltApp} --env-file FILE`, or under Variables in the dashboard");
        }
    }

    /// <summary>The outer variables, and then those of the files, or else those of a folder's .env.</summary>
    public Variables WithEnvFiles(Variables outer, IReadOnlyList<string> files, string home)
    {
        var (values, usual) = (new Dictionary<string, string>(), Path.Combine(home, ".env"));
        foreach (var file in files is [] && File.Exists(usual) ? [usual] : files)
            ReadEnvFile(file, new(folder.NameOf(file), home), outer, values);
        return name => outer(name) ?? values.GetValueOrDefault(name);
    }

    /// <param name="files">Absolute paths.</param>
    /// <returns>The tree, and the variables with the project's name.</returns>
    public (YamlMap Tree, Variables Variables) Load(IReadOnlyList<string> files, Variables given)
    {
        var documents = files.SelectMany(file => Parse(file, folder.Root, at: null)).ToList();
        var named = documents.Select(static one => one["name"]).OfType<YamlScalar>().LastOrDefault();
        var project = given(ProjectNameVariable) is [_, ..] chosen ? chosen
            : named is not null && Interpolator.Expand(named.Text!, named.At, given) is [_, ..] written ? written
            : Path.GetFileName(folder.Root).ToLowerInvariant();
        string? Variables(string name) => name == ProjectNameVariable ? project : given(name);
        _variables[folder.Root] = Variables;
        return (Combine(documents, Variables, depth: 0), Variables);
    }

    static List<string> PathsIn(Field paths) => [.. (paths.IsList ? paths.Items() : paths.IsSet ? [paths] : [])
        .Select(static one => ComposeFolder.Resolve(one.Required() ?? ".", one.At.Folder))];

    /// <param name="home">The folder to which the file's paths refer.</param>
    /// <param name="at">The line that names the file; null for the command line.</param>
    List<YamlMap> Parse(string path, string home, SourceLine? at)
    {
        var file = new SourceLine(folder.NameOf(path), home);
        var text = folder.ReadText(path, at ?? file);
        if (text is null)
            report.ThrowIfRefused();
        var documents = _yaml.Read(text!, file).ConvertAll(document => document as YamlMap
            ?? throw report.Fatal(document.At, "a Compose file is a mapping with the key services"));
        return documents is [] ? [YamlMap.Of(file)] : documents;
    }

    YamlMap Combine(List<YamlMap> documents, Variables variables, int depth)
    {
        YamlValue? result = null;
        foreach (var document in documents.Select(one => (YamlMap)Interpolator.Expand(one, variables)))
        {
            foreach (var include in new Field(document, "", document.At, report)["include"].Items())
                result = ComposeMerge.Merge(result, Include(include, variables, depth + 1));
            var own = document.Where(static (key, _) => key != "include").Select((key, value)
                => key == "services" && value is YamlMap services
                    ? services.Select((_, service) => Extend(service, services, variables, depth: 0)) : value);
            result = ComposeMerge.Merge(result, own);
        }
        return (YamlMap)ComposeMerge.WithoutResets(result!);
    }

    YamlMap Include(Field include, Variables outer, int depth)
    {
        if (depth > NestingMax)
            throw report.Fatal(include.At, $"include forms a cycle, or is nested more than {NestingMax} times");
        if (PathsIn(include.IsMap ? include["path"] : include) is not [var first, ..] files)
            throw report.Fatal(include.At, "include needs a path");
        var (home, envFiles) = (Path.GetDirectoryName(first) ?? first, new List<string>());
        if (include.IsMap)
        {
            home = PathsIn(include["project_directory"]).FirstOrDefault(home);
            envFiles = PathsIn(include["env_file"]);
            include.Done();
        }
        var documents = files.SelectMany(file => Parse(file, home, include.At)).ToList();
        var variables = WithEnvFiles(outer, envFiles, home);
        _variables.TryAdd(home, variables);
        return Combine(documents, variables, depth);
    }

    YamlValue Extend(YamlValue service, YamlValue? siblings, Variables variables, int depth)
    {
        service = ComposeMerge.Normalize(service);
        if (service["extends"] is not { } reference)
            return service;
        if (depth > NestingMax)
            throw report.Fatal(reference.At, $"extends forms a cycle, or is nested more than {NestingMax} times");
        var extends = new Field(reference, "extends", reference.At, report);
        var name = (extends.IsMap ? extends["service"] : extends).Required() ?? "";
        if (extends.IsMap && PathsIn(extends["file"]) is [var file, ..])
        {
            var document = Parse(file, Path.GetDirectoryName(file) ?? file, extends.At)[0];
            siblings = Interpolator.Expand(document, variables)["services"];
        }
        if (extends.IsMap)
            extends.Done();
        var origin = (siblings as YamlMap)?.Entries.GetValueOrDefault(name)
            ?? throw report.Fatal(extends.At, $"extends: there is no service '{name}'");
        _yaml.CountCopy(origin, extends.At);
        var own = ((YamlMap)service).Where(static (key, _) => key != "extends");
        return ComposeMerge.Merge(Extend(origin, siblings, variables, depth + 1), own) with { At = service.At };
    }
}
