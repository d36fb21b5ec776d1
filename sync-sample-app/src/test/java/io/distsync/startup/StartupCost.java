package io.distsync.startup;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the processor time that the starter adds to the start of {@link StateOnlyApplication}. It starts pairs of JVMs with
 * and without the starter's jars, in alternating order. It takes the libraries from the sample's jar, and itself needs only the JDK.
 */
public final class StartupCost {

    /** The artifacts of {@code spring-boot-starter-webmvc}. */
    private static final String WEB = "spring-(core|beans|context|aop|expression|web|webmvc)"
            + "|spring-boot(-(autoconfigure|jackson|tomcat|http-converter|webmvc|servlet|web-server))?"
            + "|tomcat-embed-.*|jackson-(annotations|(core|databind)(?=-3))|micrometer-(observation|commons)"
            + "|.*slf4j.*|log4j-api|logback-.*|commons-logging|jspecify|snakeyaml|jakarta.annotation-api";

    private static final String ACTUATOR = "spring-boot-(actuator.*|health|micrometer-(metrics|observation))"
            + "|micrometer-(core|jakarta9)|HdrHistogram";

    private static final String STARTER = "sync-core|sync-recipes|sync-spring-boot-starter";

    private final Path directory;

    private StartupCost(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws Exception {
        if (args.length != 2 || !args[1].matches("[1-9]\\d{0,3}")) {
            throw new IllegalArgumentException(
                    "expected the sample's jar and a number of pairs, but got " + List.of(args));
        }
        Path sample = Path.of(args[0]).toAbsolutePath();
        int pairs = Integer.parseInt(args[1]);
        StartupCost cost = new StartupCost(Files.createTempDirectory(sample.resolveSibling("."), "startup-cost"));
        cost.extractLibraries(sample);
        cost.packApplication();
        cost.compare("Web", WEB, pairs);
        cost.compare("Web and Actuator", WEB + "|" + ACTUATOR, pairs);
    }

    private void extractLibraries(Path sample) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(sample)) {
            for (Path library : jars(jar.getPath("BOOT-INF/lib"), String.join("|", WEB, ACTUATOR, STARTER))) {
                Files.copy(library, directory.resolve(library.getFileName().toString()));
            }
        }
    }

    /** Leaves out the other test classes and their resources, which would configure the application. */
    private void packApplication() throws URISyntaxException {
        Path classes = Path.of(StartupCost.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String[] arguments = {
            "cf", directory.resolve("application-1.jar").toString(), "-C", classes.toString(), "io/distsync/startup"
        };
        if (ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments) != 0) {
            throw new IllegalStateException("cannot pack the application in " + classes);
        }
    }

    private void compare(String name, String artifacts, int pairs) throws IOException {
        double[] without = new double[pairs];
        double[] with = new double[pairs];
        double[] ratios = new double[pairs];
        for (int i = 0; i < pairs; i++) {
            if (i % 2 == 0) {
                without[i] = secondsToStart(artifacts);
                with[i] = secondsToStart(artifacts + "|" + STARTER);
            } else {
                with[i] = secondsToStart(artifacts + "|" + STARTER);
                without[i] = secondsToStart(artifacts);
            }
            ratios[i] = with[i] / without[i];
        }
        System.out.printf(
                "%s: %s s without the starter, %s s with it, ratio %s%n",
                name, medianAndRange(without), medianAndRange(with), medianAndRange(ratios));
    }

    private double secondsToStart(String artifacts) throws IOException {
        String classPath = jars(directory, "application|" + artifacts).stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(java, "-cp", classPath, StateOnlyApplication.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher result = Pattern.compile(StateOnlyApplication.RESULT + "(\\d+)").matcher(output);
        if (!result.find() || output.contains("Using mode local") != artifacts.contains(STARTER)) {
            throw new IllegalStateException("the application did not start as expected:\n" + output);
        }
        return Long.parseLong(result.group(1)) / 1000.0;
    }

    private static List<Path> jars(Path parent, String artifacts) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().matches("(" + artifacts + ")-\\d.*\\.jar"))
                    .sorted()
                    .toList();
        }
    }

    private static String medianAndRange(double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, sorted[0], sorted[sorted.length - 1]);
    }
}
