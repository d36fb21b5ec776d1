package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.autoconfigure.declared.DeclaringApplication;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.File;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.aot.AbstractAotProcessor.Settings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests applications that start from AOT-generated code. */
@ServerTest
@FullBuildTest
class AheadOfTimeTest {

    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String ENABLED = "spring.aot.enabled";

    @TempDir
    private static Path outputDirectory;

    @BeforeAll
    static void process() throws Exception {
        process(AheadOfTimeApplication.class);
        process(DeclaringApplication.class);
        process(LateUseApplication.class);
    }

    @Test
    void recipesExistAfterTheStartAndCanBeReplaced() throws Exception {
        List<?> singletons = (List<?>) call(LateUseApplication.class, "singletons");
        Object[] recipes = {"syncJobs", "syncElections", "syncSemaphores", "syncShards"};

        assertThat(singletons)
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .contains(recipes)
                .contains("ownCounters")
                .doesNotContain("syncCounters");
    }

    @Test
    void applicationThatWasProcessedAheadOfTimeWorks() throws Exception {
        Map<?, ?> outcome = (Map<?, ?>) call(AheadOfTimeApplication.class, "outcome", (Object) new String[0]);
        assertThat(outcome)
                .asInstanceOf(InstanceOfAssertFactories.map(String.class, String.class))
                .containsEntry("leads", "true")
                .containsEntry("lock", "order:42")
                .containsEntry("counter", "1")
                .containsEntry("received", "1")
                .containsEntry("rooms", "room:lobby, room:attic, room:attic")
                .containsEntry("registration", "REGISTERED");
        JsonNode endpoint = JsonMapper.shared().readTree(String.valueOf(outcome.get("endpoint")));
        assertThat(endpoint.at("/value/counter").asInt()).isEqualTo(1);
        assertThat(endpoint.at("/listeners/0/name").asString()).isEqualTo("jobs.listen");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void startupReportKnowsTheStore(CapturedOutput output) throws Exception {
        call(AheadOfTimeApplication.class, "outcome", (Object) new String[] {
            "--logging.level.io.distsync.boot=info",
            "--sync.heartbeat=2s",
            "--sync.mod=redis",
            "--sync.retention=500",
            "--sync.lock.shedlock.enabled=off",
            "--sync.enabled=yes"
        });

        assertThat(output)
                .contains(
                        "Using mode local with the store in the memory",
                        "Ignoring sync.heartbeat, because sync.mode is local",
                        "Ignoring sync.mod, because distsync has no such setting",
                        "Ignoring sync.lock.shedlock.enabled, because it was true during AOT processing")
                .doesNotContain("sync.retention", "sync.enabled");
    }

    /** AOT processing fixes the beans of the mode that was configured at build time. */
    @Test
    void modeCannotChangeAfterAotProcessing() {
        assertThatThrownBy(() ->
                        call(AheadOfTimeApplication.class, "outcome", (Object) new String[] {"--sync.mode=redis"}))
                .isInstanceOf(InvocationTargetException.class)
                .rootCause()
                .hasMessage("sync.mode is 'redis', but AOT processing built the application for mode 'local'.")
                .extracting("action")
                .asString()
                .startsWith("Rebuild the application with sync.mode=redis");
    }

    /** A native image has no class path to scan. */
    @Test
    void annotatedTypesAreScannedAtBuildTime() throws Exception {
        assertThat(call(DeclaringApplication.class, "declared"))
                .isEqualTo("DeclaredTopics[names=[as-interface, as-nested, as-record]]");
    }

    /** Spring generates the proxy of a configuration class once in a JVM, so only the first application has it. */
    private static Path proxies() {
        return classesOf(AheadOfTimeApplication.class);
    }

    private static Path classesOf(Class<?> application) {
        return outputDirectory.resolve(application.getSimpleName()).resolve("classes");
    }

    private static void process(Class<?> application) throws Exception {
        Path classes = Files.createDirectories(classesOf(application));
        Path sources = classes.resolveSibling("sources");
        new SpringApplicationAotProcessor(
                        application,
                        Settings.builder()
                                .sourceOutput(sources)
                                .resourceOutput(classes.resolveSibling("resources"))
                                .classOutput(classes)
                                .groupId("io.distsync")
                                .artifactId("ahead-of-time")
                                .build(),
                        new String[0])
                .process();
        assertThat(compile(sources, classes)).isEmpty();
    }

    /** Returns the compiler's errors, or an empty string on success. */
    private static String compile(Path sources, Path classes) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter diagnostics = new StringWriter();
        try (StandardJavaFileManager files =
                        compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8);
                Stream<Path> all = Files.walk(sources)) {
            List<Path> generated =
                    all.filter(path -> path.toString().endsWith(".java")).toList();
            String classPath = CLASS_PATH + File.pathSeparator + proxies();
            List<String> options = List.of("-proc:none", "-nowarn", "-cp", classPath, "-d", classes.toString());
            boolean compiled = compiler.getTask(
                            diagnostics, files, null, options, null, files.getJavaFileObjectsFromPaths(generated))
                    .call();
            return compiled ? "" : diagnostics.toString();
        }
    }

    /** Uses one class loader for all classes, because generated classes need package access to library classes. */
    private static Object call(Class<?> application, String name, Object... arguments) throws Exception {
        List<URL> path = new ArrayList<>(List.of(
                classesOf(application).toUri().toURL(), proxies().toUri().toURL()));
        for (String each : CLASS_PATH.split(File.pathSeparator, -1)) {
            path.add(new File(each).toURI().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        System.setProperty(ENABLED, "true");
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            Method method = Stream.of(loader.loadClass(application.getName()).getMethods())
                    .filter(it -> it.getName().equals(name))
                    .findFirst()
                    .orElseThrow();
            return method.invoke(null, arguments);
        } finally {
            System.clearProperty(ENABLED);
            thread.setContextClassLoader(before);
        }
    }
}
