namespace QuilActors.Cli.Apps;

/// <summary>The options of one <c>RUN --mount</c>, in the spelling that every Buildah reads. Unknown ones are kept.
/// </summary>
sealed class RunMount
{
    readonly OrderedDictionary<string, string?> _options = new() { ["type"] = "bind" };

    /// <param name="options">The flag's value, with its variables resolved.</param>
    public RunMount(string options)
    {
        foreach (var pair in options.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split('=', 2)))
        {
            var (name, value) = (pair[0], pair is [_, var text] ? text : null);
            if (name is "ro" or "readonly" or "rw" or "readwrite")
                IsWritable = name is "rw" or "readwrite" == IsTrue(value);
            else
                _options[name switch { "src" => "source", "dst" or "destination" => "target", _ => name }] = value;
        }
    }

    public string Type => this["type"] ?? "";

    /// <summary>Null for the default of its type.</summary>
    public bool? IsWritable { get; set; }

    /// <summary>A read-only mount repeats two flags of the sandbox's folders. Buildah 1.28 would drop them when it
    /// remounts, which the kernel refuses.</summary>
    public string Flag
    {
        get
        {
            string[] access = IsWritable switch
            {
                false when Type is "bind" or "cache" => ["ro", "nosuid", "nodev"],
                false when Type is "tmpfs" => ["ro"],
                true when Type is "bind" => ["rw"],
                _ => [],
            };
            var options = string.Join(
                ',', _options.Select(one => one.Value is null ? one.Key : $"{one.Key}={one.Value}").Union(access));
            return options.Any(char.IsWhiteSpace) ? $"--mount=\"{options}\"" : $"--mount={options}";
        }
    }

    /// <summary>Null removes an option.</summary>
    public string? this[string name]
    {
        get => _options.GetValueOrDefault(name);
        set
        {
            if (value is null)
                _options.Remove(name);
            else
                _options[name] = value;
        }
    }

    /// <summary>Removes a switch, and says whether it was on.</summary>
    public bool TakeSwitch(string name) => _options.Remove(name, out var value) && IsTrue(value);

    static bool IsTrue(string? value) => value?.ToLowerInvariant() is null or "true" or "t" or "1";
}
