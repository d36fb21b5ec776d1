package io.distsync.backend.jdbc.internal.postgres;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scripts that create the layouts, in their order. */
public enum PostgresScript {
    LAYOUT_1("postgresql/V1__distsync.sql"),
    LAYOUT_2("layouts/distsync-layout-2.sql"),
    LAYOUT_3("layouts/distsync-layout-3.sql"),
    LAYOUT_4("layouts/distsync-layout-4.sql");

    private static final String DIRECTORY = "io/distsync/backend/jdbc/";

    private final String resource;

    PostgresScript(String resource) {
        this.resource = resource;
    }

    /** Returns the scripts that a store with a layout still needs. */
    public static List<PostgresScript> after(int layout) {
        return Stream.of(values()).skip(layout).toList();
    }

    /** Names the scripts that a store with a layout still needs. */
    public static String locationsAfter(int layout) {
        return after(layout).stream().map(PostgresScript::location).collect(Collectors.joining(" and then "));
    }

    public String location() {
        return "classpath:" + DIRECTORY + resource;
    }

    public String text() {
        return read(resource);
    }

    /** Returns the script that drops what remains of a store without tables. */
    static String dropLeftovers() {
        return read("layouts/distsync-leftovers.sql");
    }

    private static String read(String resource) {
        try (InputStream script =
                requireNonNull(PostgresScript.class.getResourceAsStream("/" + DIRECTORY + resource), resource)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names of all objects of a kind as SQL literals. The application may have others with the same prefix. */
    static String namesOf(String kind) {
        Pattern creation = Pattern.compile("CREATE (?:OR REPLACE |UNLOGGED )?" + kind + " (\\w+)");
        return Stream.of(values())
                .flatMap(script -> creation.matcher(script.text()).results())
                .map(name -> "'" + name.group(1) + "'")
                .collect(Collectors.joining(", "));
    }
}
