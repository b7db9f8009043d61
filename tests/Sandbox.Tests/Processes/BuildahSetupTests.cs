using QuilActors.Cli.Tests.Os;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class BuildahSetupTests(TestSandbox box) : IClassFixture<TestSandbox>
{
    [BuildahFact]
    public async Task A_step_mounts_a_secret_and_a_file_of_the_context()
    {
        var spec = TestSandbox.Shell("""
            set -e
            mkdir files; cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') files; echo page >page
            cat >Dockerfile <<'END'
            FROM scratch
            COPY files /
            RUN --mount=type=secret,id=key,target=/key --mount=type=bind,source=page,target=/page,ro,nosuid,nodev \
                read -r key </key; read -r page </page; echo "$key-$page"
            END
            KEY=value buildah build --secret id=key,env=KEY .
            """);

        Assert.Contains("value-page", await box.RunAsync(spec with
        {
            AllowsNesting = true,
            IsStrict = true,
            Files = new BuildahSetup(null, null, null).Files(),
            Environment = new Dictionary<string, string> { ["HOME"] = ProcessSpec.DataPath },
        }));
    }

    sealed class BuildahFactAttribute : FactAttribute
    {
        public BuildahFactAttribute()
            => Skip = new ContainerFactAttribute().Skip ?? ClientFactAttribute.SkipReason("type buildah");
    }
}
