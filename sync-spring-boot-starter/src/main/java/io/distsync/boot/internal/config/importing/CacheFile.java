package io.distsync.boot.internal.config.importing;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.config.ConfigSnapshot;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.log.LogEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A local copy of the last valid snapshot. On POSIX systems, only the owner can read it. */
public record CacheFile(Path file, String application) {

    private static final Logger log = LoggerFactory.getLogger(CacheFile.class);
    private static final PayloadFormat<Content> FORMAT = Codec.json().format(Content.class);

    public record Content(String application, ConfigSnapshot snapshot) {}

    /** Returns nothing if the file is missing or damaged, or belongs to another application or other profiles. */
    public Optional<ConfigSnapshot> read(List<String> profiles) {
        try {
            return Optional.of(FORMAT.decode(Files.readAllBytes(file)))
                    .filter(content -> application.equals(content.application()))
                    .map(Content::snapshot)
                    .filter(snapshot -> snapshot.profiles().equals(profiles));
        } catch (IOException | UndecodableStateException e) {
            log.debug("Failed to read {}", file, e);
            return Optional.empty();
        }
    }

    /** Replaces the file atomically. An empty store does not replace it, because the file may be the last copy. */
    void write(ConfigSnapshot snapshot) {
        if (snapshot.documents().stream().allMatch(document -> document.version() == 0)) {
            return;
        }
        try {
            Path directory = Files.createDirectories(
                    Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Path temporary = Files.createTempFile(directory, "sync-config", null);
            try {
                Files.write(temporary, FORMAT.encode(new Content(application, snapshot)), StandardOpenOption.SYNC);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            LogEvent.CONFIG_CACHE_FAILED.on(log).log("Failed to write the configuration to {}: {}", file, e.toString());
        }
    }
}
