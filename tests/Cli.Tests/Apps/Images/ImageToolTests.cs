using System.Buffers.Text;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Sandbox;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Trait("speed", "slow")]
public sealed class ImageToolTests : IDisposable
{
    readonly ImageDeveloper _user = new();

    public void Dispose() => _user.Dispose();

    [ClientFact("type docker-registry skopeo umoci openssl php")]
    public async Task A_real_registry_is_read_over_TLS_with_a_password_or_with_tokens()
    {
        await ShellAsync("""
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert \
                -subj /CN=registry -addext subjectAltName=IP:127.0.0.1
            php -r 'echo "ann:", password_hash("right", PASSWORD_BCRYPT, ["cost" => 4]);' > users
            tar cf layer.tar users
            umoci init --layout oci; umoci new --image oci:v; umoci raw add-layer --image oci:v layer.tar
            """);
        using var certificate = X509Certificate2.CreateFromPemFile($"{_user.Home}/cert", $"{_user.Home}/key");
        await using var tokens = new FakeRegistry(certificate);
        tokens.Intercept = http => http.Request.Headers.Authorization == $"Basic {ImageDeveloper.Basic("right")}"
            ? http.Response.WriteAsJsonAsync(new { token = Token(certificate) })
            : Results.Unauthorized().ExecuteAsync(http);
        await tokens.StartAsync();

        await WithRegistryAsync("htpasswd: { realm: r, path: users }", "--format v2s2");
        await WithRegistryAsync(
            $"token: {{ realm: 'https://{tokens.Host}', service: s, issuer: i, rootcertbundle: cert }}",
            "--dest-compress-format zstd");
    }

    [ClientFact("type buildah && [ $(id -u) = 0 ]")]
    public async Task Buildah_builds_a_Dockerfile_with_its_owners_and_settings_if_docker_has_no_engine()
    {
        _user.Write("docker", "#!/bin/sh\nexit 1");
        InstallBuildah();
        _user.Write("my app/Dockerfile", """
            FROM scratch AS wanted
            ARG WORD
            COPY --chown=70:71 Dockerfile /file
            USER 70
            ENV WORD=$WORD
            EXPOSE 22 3000 53/udp
            VOLUME /data
            STOPSIGNAL SIGINT
            HEALTHCHECK --interval=2s CMD check it
            FROM scratch
            """);
        var source = Assert.IsType<ImageSource.Build>(ImageSource.Of($"{_user.Home}/my app")) with
        {
            Target = "wanted",
            Args = new Dictionary<string, string> { ["WORD"] = "it's secret" },
        };

        var first = await _user.ImportAsync(source, "linux-arm64");
        var image = await _user.ImportAsync(source, "linux-arm64");

        Assert.Equal(first.Archives, image.Archives);
        Assert.DoesNotMatch("packing|secret", _user.Log);
        var config = image.Config;
        Assert.Equal(("linux-arm64", "70", "SIGINT", "/data", "it's secret"),
            (config.Platform, config.User, config.StopSignal, config.Volumes!.Single(), config.Environment["WORD"]));
        Assert.Equal([22, 3000], image.Ports);
        Assert.Equal(["/bin/sh", "-c", "check it"], config.Health!.Command!);
        Assert.Equal(TimeSpan.FromSeconds(2), config.Health.Interval);
        Assert.Contains(ImageDeveloper.FilesOf(image), file => file is { Path: "file", Uid: 70, Gid: 71 });
    }

    [ClientFact("type buildah && [ $(id -u) = 0 ]")]
    public async Task Buildah_builds_here_documents_and_mounts_and_notices_a_changed_file()
    {
        InstallBuildah();
        await ShellAsync("mkdir -p app/shell; cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') app/shell");
        _user.Write("app/.dockerignore", "ignored");
        _user.Write("app/ignored", "");
        _user.Write("app/Dockerfile", """
            FROM scratch AS shell
            COPY --link shell /
            FROM shell
            WORKDIR /work
            ARG A=1 B=2
            COPY <<EOF first
            $A$B
            EOF
            RUN --mount=target=src,rw --mount=type=secret,id=key,env=KEY <<EOF
            #!/bin/sh -e
            test ! -e src/ignored -a "$KEY" = hunter2
            echo changed >src/page
            EOF
            FROM shell
            RUN --mount=source=page,target=/page --mount=from=1,source=/work,target=/work <<EOF
            read -r page </page; read -r first </work/first
            : >"/$page-$first"
            exit ${page#page}
            EOF
            """);
        var source = new ImageSource.Build($"{_user.Home}/app")
        { Secrets = new Dictionary<string, string> { ["key"] = "hunter2" } };

        var page = _user.Write("app/page", "page0\n");
        Assert.Contains(ImageDeveloper.FilesOf(await _user.ImportAsync(source)), file => file.Path == "page0-12");
        Assert.Equal("page0\n", await File.ReadAllTextAsync(page));
        Assert.DoesNotContain("hunter2", _user.Log);

        _user.Write("app/page", "page3\n");
        var failure = await Assert.ThrowsAsync<CliException>(() => _user.ImportAsync(source));
        Assert.StartsWith("Dockerfile:15: the step `RUN --mount=source=page", failure.Message);
        Assert.DoesNotContain("read -r", _user.Log);
    }

    [ClientFact("type buildah && [ $(id -u) = 0 ]")]
    public async Task Buildah_builds_arguments_volumes_and_patterns_as_Docker_does()
    {
        InstallBuildah();
        await ShellAsync("mkdir -p app/shell; cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') app/shell");
        _user.Write("app/package.json", "");
        _user.Write("app/Dockerfile", """
            ARG BASE=my-base
            FROM scratch AS base
            COPY shell /
            ARG V=v1.2 TEXT='a "$b" \c' GIVEN=no CHANGED=old
            WORKDIR /data
            VOLUME /data
            RUN echo kept >/data/file
            FROM ${BASE#my-}
            ARG CHANGED=new
            ENV W=${V#v} ALL="$TEXT $GIVEN $CHANGED"
            COPY yarn.lock* ./
            COPY package.json yarn.lock* ./
            RUN read -r word </data/file && test "$word $V $GIVEN" = "kept v1.2 yes" -a -e package.json
            """);
        var source = new ImageSource.Build($"{_user.Home}/app")
        { Args = new Dictionary<string, string> { ["GIVEN"] = "yes" } };

        var config = (await _user.ImportAsync(source)).Config;

        Assert.Equal(("1.2", """a "$b" \c yes new""", "/data"),
            (config.Environment["W"], config.Environment["ALL"], config.Volumes!.Single()));
    }

    void InstallBuildah() => _user.Write("buildah", $"""
        #!/bin/sh
        export BUILDAH_ISOLATION=chroot
        exec buildah --root {_user.Home}/store --runroot {_user.Home}/run --storage-driver vfs "$@"
        """);

    static string Token(X509Certificate2 signer)
    {
        string[] actions = ["pull", "push"];
        object[] access = [new { type = "repository", name = "shop", actions }];
        var signed = Encode(new { alg = "ES256", x5c = new[] { signer.RawData } })
            + "." + Encode(new { iss = "i", aud = "s", exp = uint.MaxValue, access });
        using var key = signer.GetECDsaPrivateKey()!;
        var signature = key.SignData(Encoding.UTF8.GetBytes(signed), HashAlgorithmName.SHA256);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";

        static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
    }

    async Task WithRegistryAsync(string auth, string format)
    {
        FileTree.Delete($"{_user.Home}/.cache");
        var settings = _user.Write("registry.yml", $$"""
            version: 0.1
            log: { accesslog: { disabled: true } }
            storage: { inmemory: {} }
            http: { addr: '127.0.0.1:0', tls: { certificate: cert, key: key } }
            auth: { {{auth}} }
            """);
        using var registry = Process.Start(new ProcessStartInfo("docker-registry", ["serve", settings])
        { WorkingDirectory = _user.Home, RedirectStandardError = true })!;
        var listening = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        registry.ErrorDataReceived += (_, line) =>
        {
            if (line.Data?.Split("listening on ") is [_, var rest])
                listening.SetResult(rest.Split(',')[0]);
        };
        registry.BeginErrorReadLine();
        try
        {
            var host = await listening.Task.WaitAsync(Hang.Limit);
            await ShellAsync($"skopeo --insecure-policy copy {format} --dest-tls-verify=false --dest-creds ann:right "
                + $"oci:oci:v docker://{host}/shop");
            await LogInAndPullAsync(host, $"{host}/shop");
        }
        finally
        {
            registry.Kill();
        }
    }

    async Task LogInAndPullAsync(string host, string name)
    {
        await _user.AssertRefusedAsync(name, ExitCode.Failed, "certificate");
        _user.Write($".docker/certs.d/{host}/ca.crt", await File.ReadAllTextAsync($"{_user.Home}/cert"));
        await _user.AssertRefusedAsync(name, ExitCode.Denied, "a login");
        _user.LogIn(host, "wrong");
        await _user.AssertRefusedAsync(name, ExitCode.Denied, "your login");
        _user.LogIn(host, "right");
        var image = await _user.PullAsync(name);
        Assert.Equal("users", Assert.Single(ImageDeveloper.FilesOf(image)).Path);

        _user.Write(".docker/config.json", """{ "credsStore": "test" }""");
        _user.Write("docker-credential-test", $$"""
            #!/bin/sh
            [ "$1 $(cat)" = "get {{host}}" ] && echo '{ "Username": "ann", "Secret": "right" }'
            """);
        Assert.Equal(image.Pinned, (await _user.PullAsync(name)).Pinned);
    }

    Task<string> ShellAsync(string script) => Tool.RunAsync("sh", "-ec", $"cd {_user.Home}\n{script}");
}
