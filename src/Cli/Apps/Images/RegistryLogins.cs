using System.Text;
using System.Text.Json;
using OrasProject.Oras.Registry.Remote.Auth;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>The logins that <c>docker login</c> and <c>podman login</c> have stored. One that cannot be read gets only
/// a warning, because most images are public.</summary>
sealed class RegistryLogins(Func<string, string?> environment, string repository, Action<string> say)
{
    const string DockerHubKey = "https://index.docker.io/v1/", TokenUser = "<token>";

    readonly Dictionary<string, Credential> _resolved = [];

    public string DockerFolder
        => environment("DOCKER_CONFIG") is { Length: > 0 } chosen ? chosen : Path.Join(Home, ".docker");

    string Home => environment("HOME") ?? environment("USERPROFILE") ?? "/";

    string[] Files => environment("REGISTRY_AUTH_FILE") is { Length: > 0 } chosen ? [chosen] :
    [
        Path.Join(DockerFolder, "config.json"),
        Path.Join(environment("XDG_RUNTIME_DIR") ?? Home, "containers", "auth.json"),
        Path.Join(Home, ".config", "containers", "auth.json"),
    ];

    /// <summary>How the user stores a login. A build on a member has only those of its app.</summary>
    public string CommandFor(string host)
        => Files is [BuildCommand.LoginsFile] ? $"quil app source APP --login {ImageName.RegistryOf(host)}"
            : host == ImageName.DockerHubApi ? "docker login" : $"docker login {host}";

    public bool WasUsedFor(string host) => _resolved.GetValueOrDefault(host) != default;

    public async Task<Credential> ResolveCredentialAsync(string hostname, CancellationToken cancellationToken = default)
    {
        if (!_resolved.TryGetValue(hostname, out var login))
            _resolved[hostname] = login = await FindAsync(ImageName.RegistryOf(hostname), cancellationToken);
        return login;
    }

    static Credential Decode(Entry entry)
        => Encoding.UTF8.GetString(Convert.FromBase64String(entry.Auth ?? "")).Split(':', 2) is [var user, var password]
            ? new(user, password, entry.IdentityToken, entry.RegistryToken)
            : new(entry.Username, entry.Password, entry.IdentityToken, entry.RegistryToken);

    /// <summary>A key is a URL, a host, or a host with a namespace. The longest match is taken.</summary>
    T? EntryOf<T>(Dictionary<string, T>? entries, string registry) where T : class => (
        from entry in entries ?? []
        let parts = entry.Key.Split("://") is [_, var url] ? url.Split('/')[..1] : entry.Key.TrimEnd('/').Split('/')
        where ImageName.RegistryOf(parts[0]) == registry
            && parts.Skip(1).SequenceEqual(repository.Split('/').Take(parts.Length - 1))
        orderby parts.Length descending
        select entry.Value).FirstOrDefault();

    async Task<Credential> FindAsync(string registry, CancellationToken cancel)
    {
        foreach (var file in Files.Where(File.Exists))
        {
            try
            {
                var text = await File.ReadAllTextAsync(file, cancel);
                var config = JsonSerializer.Deserialize<Config>(text, JsonSerializerOptions.Web);
                var login = (EntryOf(config?.CredHelpers, registry) ?? config?.CredsStore) is { Length: > 0 } helper
                    ? await AskAsync($"docker-credential-{helper}", registry, cancel) : default;
                if (login == default && EntryOf(config?.Auths, registry) is { } entry)
                    login = Decode(entry);
                if (login != default)
                    return login;
            }
            catch (Exception e) when (e is JsonException or FormatException || FileTree.IsFileError(e))
            {
                // The parser's message could quote a password.
                say($"warning: the logins of {file} are invalid or cannot be read, so they are not used");
            }
        }
        return default;
    }

    async Task<Credential> AskAsync(string helper, string registry, CancellationToken cancel)
    {
        if (Programs.Find(helper, environment("PATH") ?? "").FirstOrDefault() is not { } program)
        {
            say($"warning: {helper} is not on your PATH, so its logins are not used");
            return default;
        }
        // A helper also fails if it has no login for the registry.
        var key = registry == ImageName.DockerHub ? DockerHubKey : registry;
        var lines = await Programs.QueryAsync(program, ["get"], key, cancel) ?? ["null"];
        return JsonSerializer.Deserialize<HelperAnswer>(string.Concat(lines), JsonSerializerOptions.Web) switch
        {
            (TokenUser, var token) => new(RefreshToken: token),
            (var user, { Length: > 0 } password) => new(user, password),
            _ => default,
        };
    }

    sealed record Config(Dictionary<string, Entry>? Auths, Dictionary<string, string>? CredHelpers, string? CredsStore);

    sealed record Entry(string? Auth, string? Username, string? Password, string? IdentityToken, string? RegistryToken);

    sealed record HelperAnswer(string? Username, string? Secret);
}
