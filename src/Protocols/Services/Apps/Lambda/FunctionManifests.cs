namespace QuilActors.Protocols.Services.Apps;

/// <summary>Translates a function's configuration into an app manifest.</summary>
static class FunctionManifests
{
    public const string DefaultArchitecture = "x86_64", Bootstrap = "bootstrap";

    const long FuelPerSecond = 2_000_000_000;
    const int DefaultTimeoutSeconds = 3;
    const string Offered = "this network runs zip files with the runtime nodejs* (on QuickJS or Node.js), python3.* "
        + "or provided* (a native or WASI program named bootstrap)";

    static readonly string[] ScriptExtensions = [".js", ".mjs", ".cjs", ".ts"];
    static readonly string[] PythonEndings = [".py", ".pyc", "/__init__.py"];

    /// <summary>Settings that promise a behavior that is not implemented, so ignoring them would mislead.</summary>
    static readonly string[] Unsupported =
        ["Layers", "ImageUri", "ImageConfig", "VpcConfig", "FileSystemConfigs", "DeadLetterConfig", "KMSKeyArn",
        "CodeSigningConfigArn"];

    /// <summary>Settings of which only Lambda's default is accepted, because deployment tools spell it out.</summary>
    static readonly (string Setting, string Field, string Value)[] Defaults =
    [
        ("TracingConfig", "Mode", "PassThrough"), ("LoggingConfig", "LogFormat", "Text"),
        ("EphemeralStorage", "Size", "512"), ("SnapStart", "ApplyOn", "None"),
    ];

    /// <summary>The manifest of a new function, still without code.</summary>
    public static AppManifest Create(FunctionArn function, Input input)
    {
        if (input.OneOf("PackageType", "Zip", "Image") == "Image")
            throw new Refusal(Refusal.Invalid, $"container images are not supported: {Offered}");
        if (!AppNames.IsValid(function.App))
            throw Input.Wrong("FunctionName", "at most 60 characters, with a letter or digit at both ends");
        var settings = new FunctionSettings(
            input.Required("Runtime"), input.Required("Handler"), input.Required("Role"), "", new AppFile("", "", 0));
        return Configure(new()
        {
            Name = function.App,
            Function = settings with { Name = function.Name },
            Limits = WithTimeout(AppLimits.Default, DefaultTimeoutSeconds),
        }, input);
    }

    /// <summary>Applies the settings that the request has, and keeps the others.</summary>
    public static AppManifest Configure(AppManifest manifest, Input input)
    {
        RejectUnsupported(input);
        RequireDefaults(input);
        var (before, limits) = (SettingsOf(WithArchitecture(manifest, input)), manifest.Limits);
        var settings = before with
        {
            Runtime = input.Text("Runtime", 64) ?? before.Runtime,
            Handler = input.Text("Handler", 128) ?? before.Handler,
            Role = input.Text("Role") ?? before.Role,
            Description = input.Text("Description", 256) ?? before.Description,
        };
        if (settings is { IsJavaScript: false, IsPython: false }
            && !settings.Runtime.StartsWith("provided", StringComparison.Ordinal))
            throw new Refusal(Refusal.Invalid, $"the runtime '{settings.Runtime}' is not supported: {Offered}");
        if (input.Number("Timeout", 1, (long)AppLimits.Highest.Time.TotalSeconds) is { } seconds)
            limits = WithTimeout(limits, seconds);
        if (input.Number("MemorySize", 128, AppLimits.Highest.MemoryBytes >> 20) is { } mebibytes)
            limits = limits with { MemoryBytes = mebibytes << 20 };
        return manifest with
        {
            Function = settings,
            Limits = limits,
            Vars = input.Has("Environment") ? input.Object("Environment").Map("Variables", 4_096) : manifest.Vars,
        };
    }

    public static AppManifest WithArchitecture(AppManifest manifest, Input input)
    {
        var architecture = input.Texts("Architectures") switch
        {
            [] => SettingsOf(manifest).Architecture,
            [DefaultArchitecture] => null,
            ["arm64"] => "arm64",
            _ => throw Input.Wrong("Architectures", $"either {DefaultArchitecture} or arm64"),
        };
        return manifest with { Function = SettingsOf(manifest) with { Architecture = architecture } };
    }

    /// <summary>Sets the entry point to the file that the runtime and handler name.</summary>
    public static AppManifest WithMain(AppManifest manifest, Func<string, bool> exists)
    {
        var candidates = MainCandidates(SettingsOf(manifest));
        return manifest with
        {
            Main = candidates.FirstOrDefault(exists) ?? throw new Refusal(Refusal.Invalid,
                $"the code has no {string.Join(" or ", candidates)}; zip the folder's contents, not the folder"),
        };
    }

    public static string[] MainCandidates(FunctionSettings settings)
    {
        if (settings is { IsJavaScript: false, IsPython: false })
            return [Bootstrap];
        var handler = settings.Handler is ['.', '/', .. var rest] ? rest : settings.Handler;
        var dot = handler.LastIndexOf('.');
        if (dot <= 0 || dot == handler.Length - 1)
            throw Input.Wrong($"the handler '{settings.Handler}'", "a file and an export, as in index.handler");
        if (settings.IsPython)
            return [.. PythonEndings.Select(ending => handler[..dot].Replace('.', '/') + ending)];
        if (settings.Engine is null)
            return [.. ScriptExtensions.Select(extension => handler[..dot] + extension)];
        // Node.js also finds a nested export, as in index.routes.get.
        string[] modules = [handler[..dot], handler[..handler.IndexOf('.', handler.LastIndexOf('/', dot) + 1)]];
        return [.. modules.Distinct().SelectMany(_ => ScriptExtensions.Except([".ts"]), string.Concat)];
    }

    /// <summary>Takes the settings that the Lambda API lacks from the zip's app.conf.</summary>
    /// <param name="conf">Null if the zip has none.</param>
    public static AppManifest WithConf(AppManifest manifest, AppManifest? conf)
    {
        conf ??= new() { Name = manifest.Name };
        if (conf.Site is not null || conf.Vars.Count > 0 || conf.Limits != AppLimits.Default
            || conf.Http is not { IsPublic: false, Hosts: [], Routes: [] })
            throw new Refusal(Refusal.Invalid, "a function's app.conf must not set site, vars, limits or http; "
                + "use Environment, Timeout, MemorySize and a function URL");
        return manifest with
        {
            Bindings = conf.Bindings,
            Outbound = conf.Outbound,
            HasReceipts = conf.HasReceipts,
            WarmUp = conf.WarmUp,
            Runtime = conf.Runtime,
            Triggers = [.. conf.Triggers, .. manifest.Triggers.Where(trigger => trigger.Id is not null)],
        };
    }

    /// <exception cref="Refusal">The app was not created through the Lambda API.</exception>
    public static FunctionSettings SettingsOf(AppManifest manifest) => manifest.Function ?? throw new Refusal(
        FunctionNames.Conflict, $"the app '{manifest.Name}' is configured by its app.conf; use `quil app deploy`");

    public static void RejectUnsupported(Input input) => input.Reject(Offered, Unsupported);

    static void RequireDefaults(Input input)
    {
        foreach (var (setting, name, value) in Defaults)
        {
            if (input.Object(setting).Accept(setting, name).Text(name) is { } given && given != value)
                throw new Refusal(Refusal.Invalid, $"{setting}.{name} '{given}' is not supported; use {value}");
        }
    }

    static AppLimits WithTimeout(AppLimits limits, long seconds)
        => limits with { Time = TimeSpan.FromSeconds(seconds), Fuel = seconds * FuelPerSecond };
}
