namespace QuilActors.Cli.Tests.Reference;

/// <summary>Generates docs/reference/settings.md. It reads reference.conf by line, because the parser drops
/// comments.</summary>
static class SettingsPage
{
    const string Introduction = """
        Settings are written in HOCON. These sources apply in order, and later ones override earlier ones:

        1. The defaults on this page, and the environment variables that it names.
        2. Each `--config FILE` ([example](../../hocon/node.conf)), or without one the node's `node.conf` in the home.
        3. Each `--set path=value`, such as `--set quil.p2p.peers-max=64`.

        A node reads its settings at startup. `quil node config validate` reports all errors, including unknown keys,
        and `quil node config show` prints the effective values. `quil init` and `quil up` write a `node.conf` for each
        node, which overrides the default paths and ports.

        A relative path is resolved against the file that sets it, and a default path against the working directory.
        Durations need a unit (`ms`, `s`, `m`, `h`, `d`). Sizes are written like `64 KiB` or `100 GiB`. Switches are
        `on` or `off` (also `true` or `false`). Put a value in quotes if it contains a colon.
        """;

    /// <param name="Default">Null for a section.</param>
    sealed record Entry(string Path, string? Default, string Description);

    public static string Generate(string reference)
    {
        var entries = Parse(reference);
        var page = new MarkdownPage("Settings", "hocon/reference.conf");
        page.Add(Introduction);
        var sections = entries.Where(entry => entry.Default is null).ToArray();
        foreach (var section in sections)
        {
            page.Add($"{(sections.Any(parent => IsIn(parent, section)) ? "###" : "##")} {section.Path}");
            page.Add(section.Description);
            page.Table(["Setting", "Default", "Description"], entries
                .Where(entry => entry.Default is not null && IsIn(section, entry))
                .Select(entry => new[] { $"`{entry.Path}`", $"`{entry.Default}`", entry.Description }));
        }
        return page.ToString();
    }

    static bool IsIn(Entry section, Entry entry) => entry.Path[..entry.Path.LastIndexOf('.')] == section.Path;

    static List<Entry> Parse(string reference)
    {
        var (entries, open, comment) = (new List<Entry>(), new Stack<string>(), new List<string>());
        foreach (var line in reference.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('#'))
            {
                comment.Add(line[1..].Trim());
                continue;
            }
            switch (line.Split(' ', 3))
            {
                case ["quil", "{"]:
                    open.Push("quil");
                    break;
                case [var name, "{"]:
                    Add(name, null);
                    open.Push(entries[^1].Path);
                    break;
                case ["}"]:
                    open.Pop();
                    break;
                case [_, "=", ['$', '{', '?', .. var variable, '}']]:
                    var last = entries[^1];
                    entries[^1] = last with { Description = $"{last.Description} Environment: `{variable}`." };
                    break;
                case [var name, "=", var value]:
                    Add(name, value);
                    break;
                case not [""]:
                    throw new InvalidDataException($"write one setting or section per line: {line}");
            }
            comment.Clear();
        }
        return entries;

        void Add(string name, string? value) => entries.Add(comment.Count > 0
            ? new Entry($"{open.Peek()}.{name}", value, string.Join(' ', comment))
            : throw new InvalidDataException($"{open.Peek()}.{name} needs a comment above it"));
    }
}
