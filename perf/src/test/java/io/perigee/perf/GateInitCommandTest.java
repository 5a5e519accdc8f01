package io.perigee.perf;

import io.perigee.perf.process.TextFiles;
import io.perigee.process.Shell;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class GateInitCommandTest
{
    private static final int INSTALL = 2;
    private static final int COMPARE = 3;

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;
    private Path repository;
    private Path workflow;

    @BeforeEach
    void createRepository() throws IOException
    {
        repository = directory.resolve("repository");
        Files.createDirectories(repository.resolve(".git"));
        workflow = repository.resolve(".github/workflows/perf-gate.yml");
    }

    @Test
    void shouldChangeOnlySourceAndRevisionOfAnExistingWorkflow() throws IOException
    {
        assertEquals(0, init("."));
        assertTrue(out.toString().contains("not for pull requests from forks"), out.toString());
        final String edited = Files.readString(workflow).replace("ubuntu-latest", "self-hosted");
        Files.writeString(workflow, edited);

        assertEquals(0, init(".", "--source", "/a/old.git"));
        assertEquals(0, init(".", "--source", "/a/new.git", "--revision", "1.10"));
        assertEquals(0, init("."));

        assertEquals(edited.replace("${{ vars.PERIGEE_SOURCE }}", "\"/a/new.git\"")
            .replace("REVISION: \"\"", "REVISION: \"1.10\""), Files.readString(workflow));
    }

    @Test
    void shouldGiveEachProjectAWorkflowAtTheRootOfTheRepository() throws IOException
    {
        for (final String project : List.of("a b", "c/d", "c-d", ".", "c/d", "c-d", "a b"))
        {
            Files.createDirectories(repository.resolve(project));
            assertEquals(0, init(project), out.toString());
            assertTrue(Files.exists(repository.resolve(project).resolve(GateInitCommand.SCENARIO)));
        }

        assertFalse(Files.exists(repository.resolve("a b/.github")));
        assertEquals(4, workflow.getParent().toFile().list().length);
        for (final Map.Entry<String, String> file :
            Map.of("", "a b", "-c-d", "c/d", "-c-d-2", "c-d", "-root", ".").entrySet())
        {
            assertEquals(file.getValue(), steps(workflow.resolveSibling("perf-gate" + file.getKey() + ".yml"))
                .path(COMPARE).path("working-directory").asString());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        own | --source   | /a.git         | has no line 'SOURCE:' to change
            | --source   | $(a)           | --source must be
            | --source   | a.org/b.git    | --source must be
            | --revision | 821a835        | --revision must be
            | --revision | --upload-pack  | --revision must be
            | --source   | /a.tar.gz?b=c  | names its version
        """)
    void shouldRejectWhatItCannotWrite(
        final String existing, final String option, final String value, final String sentence)
    {
        if (null != existing)
        {
            TextFiles.replace(workflow, existing);
        }

        assertEquals(GateOptions.USAGE,
            init(".", option + "=" + value, "--source".equals(option) ? "--revision=v1" : "--source=/a.git"));
        assertTrue(out.toString().contains(sentence), out.toString());
        assertFalse(Files.exists(repository.resolve("perf")));
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"origin, '', new", "origin, v1, old", "origin, commit, old", "perigee.tar.gz, '', new"})
    void shouldInstallTheNamedVersionAndCompareInTheProject(
        final String source, final String revision, final String version) throws IOException
    {
        assumeTrue(Stream.of("git", "curl", "bash").allMatch(Shell::has) && !Shell.has("perigee"));
        final String commit = bash("""
            git init -q origin; cd origin; mkdir scripts
            for version in old new
            do
                printf '#!/bin/sh\\nmkdir "$6"; echo %s "${PWD##*/}" "$4" > "$6/gate.md"; exit 1\\n' $version > a
                mv a scripts/perigee
                chmod +x scripts/perigee; git add scripts
                git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -q -m $version
            done
            git -c tag.gpgsign=false tag v1 HEAD^; cp -r scripts bin; tar -czf ../perigee.tar.gz -C .. origin/bin
            git rev-parse HEAD^
            """, directory, List.of()).output().strip();
        Files.createDirectories(repository.resolve("app"));
        assertEquals(0, init("app", "--source", directory.resolve(source).toString(),
            "--revision", revision.replace("commit", commit)), out.toString());

        final Shell.Result install = runStep(INSTALL, "");
        assertEquals(0, install.exitCode(), install.output());
        assertEquals(1, runStep(COMPARE, Files.readString(directory.resolve("path")).strip() + ":").exitCode());
        assertEquals(version + " app git:HEAD^1\n", Files.readString(directory.resolve("summary")));
    }

    @Test
    @Tag("system")
    void shouldNameTheFixIfAForkGetsNoVariable() throws IOException
    {
        assumeTrue(Shell.has("bash") && !Shell.has("perigee"));
        assertEquals(0, init("."));

        final Shell.Result result = runStep(INSTALL, "");

        assertEquals(1, result.exitCode());
        assertTrue(result.output().matches("(?s)::error::.*init --source URL.*forks.*"), result.output());
    }

    @Test
    @Tag("system")
    @Tag("long")
    void shouldWriteWorkflowsThatActionlintAccepts() throws IOException
    {
        assumeTrue(Shell.has("actionlint"), "actionlint is not installed");
        Files.createDirectories(repository.resolve("app"));
        assertEquals(0, init(".") + init("app", "--source", "/a.git", "--revision", "v1"));

        final Shell.Result result = Shell.execute(List.of("actionlint", workflow.toString(),
            workflow.resolveSibling("perf-gate-app.yml").toString(), "gate/github-actions.yml"), Duration.ofMinutes(1));

        assertEquals(0, result.exitCode(), result.output());
    }

    /** As a runner does it, with empty variables of the repository. */
    private Shell.Result runStep(final int index, final String path) throws IOException
    {
        final JsonNode step = steps(workflow).path(index);
        final List<String> variables = new ArrayList<>(List.of("RUNNER_TEMP=" + directory,
            "GITHUB_PATH=" + directory.resolve("path"), "GITHUB_STEP_SUMMARY=" + directory.resolve("summary"),
            "PATH=" + path + System.getenv("PATH")));
        step.path("env").forEachEntry(
            (name, value) -> variables.add(name + "=" + value.asString().replaceAll("\\$\\{\\{.*}}", "")));
        return bash(step.path("run").asString(), repository.resolve(step.path("working-directory").asString("")),
            variables);
    }

    private static Shell.Result bash(final String script, final Path place, final List<String> variables)
    {
        return Shell.execute(Stream.of(List.of("env", "-C", place.toString()), variables,
            List.of("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script)).flatMap(List::stream).toList(),
            Duration.ofMinutes(1));
    }

    private static JsonNode steps(final Path file) throws IOException
    {
        final Map<Object, Object> yaml = new Yaml().load(Files.readString(file));
        return JsonMapper.shared().valueToTree(yaml.get("jobs")).at("/gate/steps");
    }

    private int init(final String project, final String... options)
    {
        return PerfCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out)).execute(
            Stream.concat(Stream.of("gate", "init", repository.resolve(project).toString()), Stream.of(options))
            .toArray(String[]::new));
    }
}
