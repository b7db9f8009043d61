using System.Text.RegularExpressions;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Maven and Gradle projects, in Java or another language of the JVM. Nodes do not report their JVM, so the
/// official images are preferred.</summary>
sealed partial class JavaToolchain(SourceFolder source) : Toolchain
{
    const string Pom = "pom.xml", MavenSettings = "settings.xml", Wrapper = "gradle/wrapper/gradle-wrapper";

    /// <summary>Links to what the build has made, whose names are not known beforehand.</summary>
    const string Jar = "app.jar", Script = "start-app";

    const string Advice = "change that, or name the app's command in a Procfile";

    /// <summary>Of a module's executable archives, the largest has the dependencies. Quarkus keeps them beside its own.
    /// </summary>
    const string LinkJar = $$"""
        set -- $(find . -path '*/quarkus-app/quarkus-run.jar' -type f)
        [ $# -gt 0 ] || set -- $(for folder in $(find . -maxdepth 5 -type d -name target -o -path '*/build/libs'); do
          for file in $(ls -S "$folder"/*.[jw]ar 2>/dev/null); do
            (file=$PWD/$file; cd "$(mktemp -d)" && jar xf "$file" META-INF/MANIFEST.MF; grep -qs ^Main-Class: */*.MF
              found=$?; rm -rf "$PWD"; exit $found) && echo "$file" && break
          done
        done)
        [ $# = 1 ] || { echo "the build must make one executable jar, not ${*:-none}; {{Advice}}"; exit 1; }
        ln -sf "$1" {{Jar}}
        """;

    const string LinkScript = $$"""
        set -- $(find . -path '*/build/install/*/bin/*' -type f ! -name '*.bat')
        [ $# = 1 ] || { echo "the build must make one start script, not ${*:-none}; {{Advice}}"; exit 1; }
        ln -sf "$1" {{Script}}
        """;

    /// <summary>The releases with long-term support, which have images.</summary>
    static readonly int[] Releases = [8, 11, 17, 21, 25];

    /// <summary>The first Gradle that runs on each of the later ones.</summary>
    static readonly (string Gradle, int Java)[] GradleLimits = [("9.1", 25), ("8.5", 21), ("7.3", 17), ("5.0", 11)];

    static readonly (string Marker, string Title, string Port)[] Frameworks =
    [
        ("io.quarkus", "a Quarkus app", "quarkus.http.port"),
        ("io.micronaut", "a Micronaut app", "micronaut.server.port"),
        ("springframework.boot", "a Spring Boot app", "server.port"),
    ];

    public override bool Matches => IsMaven || GradleFiles(depth: 0).Any();

    public override bool MayBeTooling => All(source).Count(static one => one.Matches) > 1
        && !OtherLanguages.NamesOutput(Web ?? "") && Web != $"./{Script}";

    public override string[] Programs => ["java", "mvn", "mvnw", "gradle", "gradlew"];

    /// <summary>Otherwise redirects and cookies would use the scheme between the node and the app.</summary>
    public override Dictionary<string, string> Defaults => new()
    {
        ["SERVER_FORWARD_HEADERS_STRATEGY"] = "native",
        ["QUARKUS_HTTP_PROXY_PROXY_ADDRESS_FORWARDING"] = "true",
    };

    public override string Title => "Java";

    public override string Tool => "java";

    public override VersionDemand? Demand => Release is var (origin, number) ? new(origin, $">={number}") : null;

    /// <summary>A toolchain of Gradle accepts only its own release.</summary>
    public override string Tag => $"{(Release?.Number is not { } wanted ? NewestForWrapper
        : ExactRelease().IsMatch(BuildText) ? wanted : Releases.FirstOrDefault(one => one >= wanted, wanted))}";

    public override string Image => IsMaven ? $"maven:3-eclipse-temurin-{Tag}" : $"gradle:jdk{Tag}";

    bool IsMaven => source.Has(Pom);

    bool HasWrapper => source.Has($"{Wrapper}.jar");

    List<string> BuildFiles => field ??= IsMaven ? source.Find(Pom, depth: 2) : [.. GradleFiles(depth: 2)];

    /// <summary>The root's file comes first.</summary>
    string BuildText => field ??= Comment().Replace(string.Join('\n', BuildFiles.OrderBy(static file => file.Count('/'))
        .Append("gradle.properties").Append("gradle/libs.versions.toml").Select(source.Read)), "");

    /// <summary>The output of the developer's own builds is copied, since an app.conf may skip the steps.</summary>
    string Clean => "rm -rf " + string.Join(' ', BuildFiles
        .Select(file => ShellWord.Quote($"./{file[..(file.LastIndexOf('/') + 1)]}{(IsMaven ? "target" : "build")}"))
        .Distinct());

    /// <summary>Gradle's application plugin makes a start script, and no executable jar.</summary>
    bool HasStartScript => !IsMaven && ApplicationPlugin().IsMatch(BuildText) && !FatJarPlugin().IsMatch(BuildText);

    int NewestForWrapper => IsMaven || GradleRelease().Match(source.Read($"{Wrapper}.properties"))
        is not { Success: true } wrapper ? Releases[^1]
        : GradleLimits.Where(one => Version.Parse(wrapper.Value) >= Version.Parse(one.Gradle))
            .Select(static one => one.Java).FirstOrDefault(Releases[0]);

    (string Origin, int Number)? Release => new (string Origin, Regex Pattern, string Text)[]
    {
        ("system.properties", Setting(), source.Read("system.properties")),
        (".java-version", Number(), source.Read(".java-version")),
        (".sdkmanrc", Setting(), source.Read(".sdkmanrc")),
        (".tool-versions", Setting(), source.Read(".tool-versions")),
        (IsMaven ? Pom : "the Gradle build", ExactRelease(), BuildText),
        (IsMaven ? Pom : "the Gradle build", TargetRelease(), BuildText),
    }.Select(static one => (one.Origin, Found: one.Pattern.Match(one.Text).Groups["release"]))
        .Where(static one => one.Found.Success)
        .Select(static one => ((string, int)?)(one.Origin, int.Parse(one.Found.Value, CultureInfo.InvariantCulture)))
        .FirstOrDefault();

    [GeneratedRegex(@"(1\.)?(?<release>[0-9]{1,2})(?![0-9])")]
    private static partial Regex Number();

    [GeneratedRegex(@"^\s*java(\.runtime\.version)?[\s=:]+[a-z-]*(1\.)?(?<release>[0-9]{1,2})\b",
        RegexOptions.Multiline)]
    private static partial Regex Setting();

    [GeneratedRegex(@"(JavaLanguageVersion\.of|jvmToolchain)\W{1,3}(?<release>[0-9]{1,2})\b")]
    private static partial Regex ExactRelease();

    [GeneratedRegex("""
        ( <(java\.version | jdk\.version | (maven\.compiler\.)?(release|target|source))>\s*
        | (source|target)Compatibility [\s='"]+ (JavaVersion\.(VERSION_|toVersion\W+))? )
        (1[._])? (?<release>[0-9]{1,2}) \b
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex TargetRelease();

    [GeneratedRegex(@"(?<=gradle-)[0-9]{1,3}\.[0-9]{1,3}")]
    private static partial Regex GradleRelease();

    [GeneratedRegex(@"<!--(?s:.*?)-->|^\s*(//|#).*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex("""["']application["']|^\s*application\b|plugins\s*\{\s*application\b""", RegexOptions.Multiline)]
    private static partial Regex ApplicationPlugin();

    [GeneratedRegex(@"springframework\.boot|io\.quarkus|[.""']shadow[""']")]
    private static partial Regex FatJarPlugin();

    [GeneratedRegex("""task\W+stage\b|tasks\.(register|create)\W+stage\b""")]
    private static partial Regex StageTask();

    /// <summary>A Compose file or a Dockerfile says more about the app, so this is only a guess.</summary>
    public override StartCommand? FindCommand() => null;

    public override ProjectKind Infer()
    {
        var (_, title, port) = Array.Find(Frameworks, one => BuildText.Contains(one.Marker, StringComparison.Ordinal));
        return new($"{title ?? "a Java project"} ({(IsMaven ? "Maven" : "Gradle")})")
        { Web = HasStartScript ? $"./{Script}" : $"java {(port is null ? "" : $"-D{port}=$PORT ")}-jar {Jar}" };
    }

    public override bool IsInstalled(LocalTools tools, bool builds)
        => tools.Has(Tool) && (!builds || !Matches || MissingIn(tools) is null);

    public override string? MissingIn(LocalTools tools) => !tools.Has("javac") ? "a JDK"
        : IsMaven ? (tools.Has("mvn") || source.Has("mvnw") ? null : "Maven")
        : HasWrapper || tools.Has("gradle") ? null : "Gradle";

    public override void Require(LocalTools tools, FlagAdvice advice)
    {
        if (OperatingSystem.IsWindows() || !IsInstalled(tools, builds: true))
        {
            throw new CliException(ExitCode.Failed, BuildShell.NoTool,
                $"this machine builds Java only with {(OperatingSystem.IsWindows() ? "an image" : MissingIn(tools))}",
                advice.IsOnMember ? $"use {advice.Flag(BuildFlags.Build, "official")}"
                    : "add --remote, or install Docker, Podman or Buildah");
        }
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        await shell.RunAsync(Clean, cancel);
        await shell.RunAsync(BuildCommand(shell.Has("mvn") ? "mvn" : "sh mvnw"), cancel);
        if (LinkCommand() is { } link && await shell.AskAsync($"({link}\n) || :", cancel) is [_, ..] problem)
            throw new CliException(ExitCode.Failed, BuildShell.Failed, problem.Trim());
        File.Delete(source.PathOf(MavenSettings));
    }

    public override ImageSteps StepsInImage()
        => new(Clean, BuildCommand("mvn"), LinkCommand() ?? "", $"rm -rf .gradle {MavenSettings}")
        {
            // A JVM would size its heap by the machine, and not by the limit of the build.
            Variables = { ["MAVEN_OPTS"] = "-Xmx1g" },
            RunsIn = $"eclipse-temurin:{Tag}-jre",
        };

    IEnumerable<string> GradleFiles(int depth) =>
        from name in (string[])["build", "settings"]
        from file in source.Find($"{name}.gradle*", depth)
        where Path.GetExtension(file) is ".gradle" or ".kts"
        select file;

    /// <summary>The wrapper's script may have lost its mode, or have the line ends of Windows.</summary>
    string BuildCommand(string maven) => IsMaven
        ? $"{maven} --batch-mode -DskipTests{(source.Has(MavenSettings) ? $" -s {MavenSettings}" : "")} package"
        : (HasWrapper ? $"java -cp {Wrapper}.jar org.gradle.wrapper.GradleWrapperMain" : "gradle") + " --no-daemon "
            + (LinkCommand() is null && StageTask().IsMatch(BuildText) ? "stage"
                : HasStartScript || Web?.Contains("build/install/", StringComparison.Ordinal) == true ? "installDist"
                : "assemble");

    /// <returns>Null if the project names its own command.</returns>
    string? LinkCommand() => Web != Infer().Web ? null : HasStartScript ? LinkScript : LinkJar;
}
