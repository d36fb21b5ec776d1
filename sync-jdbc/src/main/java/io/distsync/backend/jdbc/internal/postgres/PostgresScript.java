package io.distsync.backend.jdbc.internal.postgres;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The script that creates a store or migrates an earlier layout. The build assembles it from {@code src/main/sql}. */
public final class PostgresScript {

    private static final String RESOURCE = "io/distsync/backend/jdbc/distsync.sql";

    static final String LOCATION = "classpath:" + RESOURCE;

    private PostgresScript() {}

    public static String text() {
        try (InputStream script = requireNonNull(PostgresScript.class.getResourceAsStream("/" + RESOURCE), RESOURCE)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names of all objects of a kind as SQL literals. The application may have others with the same prefix. */
    static String namesOf(String kind) {
        return Pattern.compile("CREATE (?:OR REPLACE |UNLOGGED )?" + kind + " (\\w+)")
                .matcher(text())
                .results()
                .map(name -> "'" + name.group(1) + "'")
                .collect(Collectors.joining(", "));
    }
}
