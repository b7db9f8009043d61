using QuilActors.Cli.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class DockerfileRewriterTests
{
    const string ReadOnly = "ro,nosuid,nodev";

    static readonly Version Old = new(1, 28, 2), New = new(1, 39, 3);

    [Theory]
    [InlineData("RUN <<EOF|a \\|# b||EOF", "a \\|# b||")]
    [InlineData("run <<-'E F'|\t\ta|\tE F", "a|")]
    [InlineData("RUN << EOF|a|EOF", "a|")]
    [InlineData("RUN cat <<A >a \\|# why| && cat 3<<-\"B\"|1|A|\t2|\tB", "cat <<A >a  && cat 3<<-\"B\"|1|A|2|B|")]
    public void A_here_document_becomes_the_script_of_the_shell(string text, string script)
        => Assert.Equal(["bash", "-c", script.Replace('|', '\n')], Last($"SHELL [\"bash\", \"-c\"]|{text}").Json!);

    [Theory]
    [InlineData("RUN echo $((1 << 2)) '<<A' <<<B|A")]
    [InlineData("RUN [\"cat\", \"<<A\"]|COPY --chmod=755 --from=x a b|RUNN it's")]
    public void Other_text_needs_no_rewriting(string text)
        => Assert.False(Rewrite($"FROM base|{text}").IsChanged);

    [Theory]
    [InlineData("EOF", "$A ${B} $PATH '$C' \\$A $none. $", "given 2 /bin:/more 'given-2' $A . $")]
    [InlineData("EOF", "${none:-d}${A:+p}${none+q} ${PATH#*:} ${PATH%%/m*} ${A/i/a}", "dp /more /bin: gaven")]
    [InlineData("'EOF'", "$A \\n", "$A \\n")]
    public void A_copied_document_has_the_variables_of_its_stage(string marker, string content, string expected)
    {
        var file = Rewrite("ARG B=2|FROM base AS a|ARG A=1 B|ENV PATH=$PATH:/more|FROM a|ENV C \"$A\"-$B|"
            + $"COPY --link <<{marker} other /out/|{content}|EOF");

        var (path, (text, _)) = Assert.Single(file.Files);
        Assert.Equal(expected + "\n", text);
        Assert.EndsWith($"COPY other /out/\nCOPY --from=quil-documents {path} /out/\n", file.Text);
    }

    [Fact]
    public void A_script_with_a_shebang_is_mounted_outside_dev()
    {
        var file = Rewrite("FROM base|RUN <<EOF|#!/bin/perl|EOF");

        Assert.Equal(("#!/bin/perl\n", true), Assert.Single(file.Files).Value);
        Assert.Contains($"target=/.quil-script,{ReadOnly} [\"/bin/sh\",\"-c\",\"/.quil-script\"]", file.Text);
    }

    [Theory]
    [InlineData("src=file,dst=../$A", $"type=bind,source=file,target=/given,consistency=hash,{ReadOnly}")]
    [InlineData("target=.", $"type=bind,target=/work,consistency=unique,{ReadOnly}")]
    [InlineData("target=/a,rw=true", "type=bind,target=/a,from=quil-mount-0,consistency=unique,rw")]
    [InlineData("type=cache,target=c,sharing=locked", "type=cache,target=/work/c")]
    [InlineData("type=tmpfs,target=/t,size=1m", "type=tmpfs,target=/t,tmpfs-size=1m")]
    [InlineData("type=secret,target=/key,required", "type=secret,target=/key,id=key")]
    public void A_mount_gets_the_spelling_of_the_oldest_Buildah(string options, string expected)
        => Assert.Equal([$"--mount={expected}"], Last($"ARG A|RUN --mount={options} true").Flags);

    [Theory]
    [InlineData("COPY --link --chmod=u=rwx,go=rx a b", "COPY --chmod=755 a b", "COPY --chmod=755 a b")]
    [InlineData("FROM base AS one|FROM base|COPY --from=ONE a b", "COPY --from=one a b", "COPY --from=one a b")]
    [InlineData("COPY --chmod=a+rX a b", "COPY a b", "COPY a b")]
    [InlineData("RUN --network=host --mount=type=secret,id=none a", "RUN a", "RUN --network=host a")]
    [InlineData("HEALTHCHECK --start-interval=1s NONE", "HEALTHCHECK NONE", "HEALTHCHECK --start-interval=1s NONE")]
    public void A_flag_is_replaced_only_where_Buildah_lacks_it(string text, string forOld, string forNew)
        => Assert.Equal((forOld, forNew), (Last(text).Text, Last(text, New).Text));

    [Theory]
    [InlineData("ARG A=1 B='x \"$y' C=3|ENV C=4|FROM a", """ARG A|ARG B="x \"\$y"|""")]
    [InlineData("ARG B=$PATH|FROM a AS b|FROM b", "FROM b|ARG B=\"/bin\"|")]
    [InlineData("ARG B=1|FROM base", "ARG B=1|FROM base|")]
    public void A_stage_has_the_arguments_of_its_parent(string text, string end)
        => Assert.EndsWith(end.Replace('|', '\n'), Rewrite($"FROM base AS a|{text}").Text);

    [Fact]
    public void A_volume_is_declared_after_the_steps_that_write_to_it()
    {
        const string Text = "FROM base AS a|ARG D=/data|VOLUME $D|RUN a|FROM a|RUN b";

        Assert.EndsWith("RUN b\nVOLUME [\"/data\"]\n", Rewrite(Text).Text);
        Assert.DoesNotContain("VOLUME $D", Rewrite(Text).Text);
        Assert.Contains("VOLUME $D\nRUN a", Rewrite(Text, New).Text);
        Assert.False(Rewrite("FROM base|RUN a|VOLUME /data").IsChanged);
    }

    [Theory]
    [InlineData("COPY a none* b* ./", "COPY a b* ./")]
    [InlineData("""COPY ["a", "none?", "./"]""", """COPY ["a","./"]""")]
    [InlineData("COPY none* ./", "FROM base")]
    [InlineData("COPY none ./", "COPY none ./")]
    [InlineData("COPY --from=x none* ./", "COPY --from=x none* ./")]
    public void A_pattern_without_a_match_is_left_out(string text, string expected)
        => Assert.Equal(expected, Last(text).Text);

    [Theory]
    [InlineData("ARG V=v1.2|ENV W=${V#v} X='${V#v}'", """ARG (\w+)="1.2"|ENV W=\$\{\1} X='\$\{V#v}'""")]
    [InlineData("ARG V=v1.2 W=${V%.*}", """ARG V=v1.2|ARG (\w+)="v1"|ARG W=\$\{\1}""")]
    [InlineData("RUN echo ${V#v}", @"base|RUN echo \$\{V#v}")]
    public void A_reference_with_an_operator_gets_its_value(string text, string pattern)
        => Assert.Matches(pattern.Replace('|', '\n'), Rewrite($"FROM base|{text}").Text);

    [Fact]
    public void An_added_stage_moves_the_indexes_of_the_others()
    {
        var text = Rewrite("FROM base|FROM base|COPY --from=0 a b|RUN --mount=from=tool,target=/t true").Text;

        Assert.Contains("FROM tool AS quil-mount-0\nFROM base\nFROM base\nCOPY --from=1 a b\n", text);
    }

    [Theory]
    [InlineData("RUN <<EOF|a", "has no end")]
    [InlineData("COPY <<EOF a|${a.b}|EOF", "write <<\"EOF\"")]
    [InlineData("COPY <<EOF|a|EOF", "needs a destination")]
    [InlineData("COPY --chmod=g+w a b", "octal")]
    [InlineData("RUN --mount=type=secret,id=none,required=true a", "requires the secret none")]
    public void A_fault_has_its_line_and_counts_only_in_a_stage_that_is_built(string text, string fault)
    {
        var start = $"# syntax=docker/dockerfile:1|FROM base AS a||{text}|FROM base";

        Assert.Empty(Rewrite(start).FindBuilt().SelectMany(stage => stage.Faults));
        var found = Assert.Single(Rewrite($"{start}|COPY --from=A a b").FindBuilt().SelectMany(stage => stage.Faults));
        Assert.StartsWith("4: ", found);
        Assert.Contains(fault, found);
    }

    [Fact]
    public void The_log_shows_the_instructions_as_they_were_written()
    {
        var log = new BuildahLog(Rewrite("FROM base|FROM base||RUN <<EOF|echo \"a\": b|EOF"), Old);
        string[] lines =
        [
            "[2/2] STEP 2/2: RUN [\"/bin/sh\"]", "a: b",
            "Error: building at STEP \"RUN /bin/sh -c echo \"a\": b", "\": exit status 1",
        ];

        Assert.Equal(["[2/2] STEP 2/2: RUN <<EOF", "a: b", "Error: building at STEP \"RUN <<EOF\": exit status 1"],
            lines.Select(log.Translate).OfType<string>());
        Assert.Equal((4, null), (log.Current!.Line, log.Note));
    }

    [Fact]
    public void Only_a_step_that_needs_a_newer_Buildah_gets_a_note()
    {
        var file = Rewrite("FROM base|COPY --exclude=x a b");

        Assert.Equal([true, false], new[] { Old, New }.Select(version =>
        {
            var log = new BuildahLog(file, version);
            log.Translate("STEP 2/2: COPY");
            return log.Note is not null;
        }));
    }

    static Instruction Last(string text, Version? buildah = null)
        => Rewrite($"FROM base|{text}", buildah).Stages[^1].Steps[^1].Written;

    static RewrittenDockerfile Rewrite(string text, Version? buildah = null)
    {
        var build = new ImageSource.Build("/project")
        {
            Args = new Dictionary<string, string> { ["A"] = "given" },
            Secrets = new Dictionary<string, string> { ["key"] = "secret" },
        };
        var image = BuildahInput.StateIn("""{"Docker":{"config":{"Env":["PATH=/bin"],"WorkingDir":"/work"}}}""");
        return DockerfileRewriter.Rewrite(Dockerfile.Parse(text.Replace("|", "\r\n")),
            new(build, buildah ?? Old, "linux/amd64", path => path == "file" ? "hash" : null, "unique")
            {
                Bases = new Dictionary<BaseImage, StageState> { [new("base", "linux/amd64")] = image },
                MayMatch = pattern => !pattern.StartsWith("none", StringComparison.Ordinal),
            });
    }
}
