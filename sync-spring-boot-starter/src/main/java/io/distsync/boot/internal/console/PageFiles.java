package io.distsync.boot.internal.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.MimeType;

/** The files of the page. They are not below {@code static}, where an application would serve them to everyone. */
public final class PageFiles implements RuntimeHintsRegistrar {

    private static final String DIRECTORY = "io/distsync/boot/internal/console/page/";

    /** A name has no separator and only one dot, so it cannot leave the directory. */
    private static final Pattern NAME = Pattern.compile("[a-z-]{1,40}\\.(js|css|svg)");

    static String index() {
        return new String(load("index.html").orElseThrow(), StandardCharsets.UTF_8);
    }

    static Optional<byte[]> read(String name) {
        return NAME.matcher(name).matches() ? load(name) : Optional.empty();
    }

    static MimeType type(String name) {
        if (name.endsWith(".svg")) {
            return new MimeType("image", "svg+xml");
        }
        return new MimeType("text", name.endsWith(".css") ? "css" : "javascript", StandardCharsets.UTF_8);
    }

    private static Optional<byte[]> load(String name) {
        try (InputStream input = PageFiles.class.getResourceAsStream("/" + DIRECTORY + name)) {
            return input == null ? Optional.empty() : Optional.of(input.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources().registerPattern(DIRECTORY + "*");
    }
}
