using System.Net;
using System.Net.Mail;
using QuilActors.Cli.Node;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Server;

/// <summary>The options that make up <see cref="ServerSettings"/>. One that is left out keeps its value.</summary>
sealed class SettingsOptions
{
    const string LetsEncrypt = "https://acme-v02.api.letsencrypt.org/directory";

    /// <summary>A domain leaves room for an app's name, within the 253 characters of a DNS name.</summary>
    const int RootsBytesMax = 16 << 10, DomainCharsMax = 189;

    readonly Option<string> _domain = new("--domain")
    { Description = "each app gets NAME.DOMAIN; DOMAIN and *.DOMAIN must lead to this server", HelpName = "domain" };

    readonly Option<string> _email = new("--email")
    { Description = "your contact address for the certificate authority (CA)", HelpName = "address" };

    readonly Option<string> _directory = new("--acme-directory")
    { Description = "the ACME directory of the CA (default: Let's Encrypt)", HelpName = "url" };

    readonly Option<string> _roots = new("--acme-ca-file")
    { Description = "PEM certificates that verify the directory of a private CA", HelpName = "file" };

    readonly Option<string[]> _sets = ConfigOptions.SetOption("a setting, for all servers if shared; repeatable");

    public Symbol[] All => [_domain, _email, _directory, _roots, _sets];

    /// <param name="isNewNetwork">An existing network keeps its outbound list, also an empty one.</param>
    public async Task<ServerSettings> ReadAsync(
        ParseResult parsed, ServerSettings? stored, bool isNewNetwork, CancellationToken cancel)
    {
        var directory = DirectoryOf(parsed.GetValue(_directory) ?? stored?.AcmeDirectory.AbsoluteUri ?? LetsEncrypt);
        var roots = parsed.GetValue(_roots) is { } file ? await ReadRootsAsync(file, cancel)
            : directory == stored?.AcmeDirectory ? stored.AcmeRoots : null;
        string[] defaults = isNewNetwork ? [$"{OutboundRules.Setting}=[\"{OutboundOrigin.Public}\"]"] : [];
        var settings = new ServerSettings(
            DomainOf(parsed.GetValue(_domain) ?? stored?.Domain ?? throw Missing(_domain)),
            EmailOf(parsed.GetValue(_email) ?? stored?.Email ?? throw Missing(_email)),
            directory, roots, Merge((stored?.Sets ?? defaults).Concat(parsed.GetValue(_sets)!)));
        (Option<string> Option, string Path)[] options =
        [
            (_domain, SharedPaths.Domain), (_email, SharedPaths.Email), (_directory, SharedPaths.Directory),
            (_roots, SharedPaths.Roots),
        ];
        return settings.EditedFrom(stored, options.Where(one => parsed.GetValue(one.Option) is not null)
            .Select(static one => one.Path)
            .Concat(parsed.GetValue(_sets)!.Select(static pair => pair.Split('=', 2)[0].Trim())));
    }

    /// <summary>The last value of a path counts, and an empty one removes it. Objects merge, so each is kept.</summary>
    static string[] Merge(IEnumerable<string> pairs) => [.. pairs.Reverse()
        .DistinctBy(static pair => pair.Split('=', 2) is [var path, not ['{', ..]] ? path : pair)
        .Where(static pair => pair.Split('=', 2) is not [_, ""]).Reverse()];

    static string DomainOf(string text)
    {
        var host = text.Trim().Split("://", 2)[^1].TrimStart('*').Trim('.', '/').ToLowerInvariant();
        var domain = Uri.CheckHostName(host) == UriHostNameType.Dns ? new UriBuilder { Host = host }.Uri.IdnHost : "";
        var isValid = domain.Length <= DomainCharsMax && !IPAddress.IsValid(domain)
            && domain.Split('.') is [_, _, ..] labels && labels.All(AppNames.IsDnsLabel);
        return isValid ? domain : throw Usage($"'{text}' is not a domain name", "write it like --domain example.org");
    }

    static string EmailOf(string text) => MailAddress.TryCreate(text.Trim(), out var address) ? address.Address
        : throw Usage($"'{text}' is not an email address", "write it like --email ops@example.org");

    static Uri DirectoryOf(string text)
        => Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps ? url
            : throw Usage($"'{text}' is not an HTTPS URL", "give the URL of the ACME directory that your CA publishes");

    /// <summary>Only the certificates: the file may have a private key too.</summary>
    static async Task<string> ReadRootsAsync(string file, CancellationToken cancel)
        => TrustedRoots.PolicyOf(await NamedFile.ReadTextAsync(file, RootsBytesMax, cancel))
            ?.CustomTrustStore.ExportCertificatePems()
            ?? throw Usage($"{file} has no PEM certificate", "give the root certificate of the CA's HTTPS port");

    static CliException Missing(Option option) => Usage($"the first server needs {option.Name}",
        "run `quil server init --domain example.org --email ops@example.org`");

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
