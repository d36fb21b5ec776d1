package io.distsync.boot.internal.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.boot.internal.OperatorName;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.http.HttpStatus;
import tools.jackson.databind.json.JsonMapper;

/** Writes the response to one request for a backup. A failure within the first buffer still gets a status of its own. */
final class Download {

    static final int BUFFER_BYTES = 64 << 10;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Receives the status and the headers, once and before the body. */
    interface Head {
        void set(int status, Map<String, String> headers);
    }

    private final SyncBackupEndpoint endpoint;
    private final String actor;
    private final String reason;
    private final boolean allowReadOnly;

    Download(
            SyncBackupEndpoint endpoint,
            SecurityContext security,
            @Nullable String actor,
            @Nullable String reason,
            @Nullable Boolean allowReadOnly) {
        this.endpoint = endpoint;
        this.actor = OperatorName.of(security.getPrincipal(), actor);
        this.reason = Objects.requireNonNullElse(reason, "");
        this.allowReadOnly = Boolean.TRUE.equals(allowReadOnly);
    }

    /**
     * Makes the backup, and blocks until it is written.
     *
     * @throws IOException if the response is incomplete; the server must abort the connection
     */
    void send(OutputStream body, Head head) throws IOException {
        String name = "distsync-" + TIME.format(endpoint.now()) + ".backup";
        FileBody file = new FileBody(body, head, name);
        try {
            endpoint.backUp(new BufferedOutputStream(file, BUFFER_BYTES), actor, reason, allowReadOnly);
        } catch (SyncBackupEndpoint.ClientGoneException e) {
            throw (IOException) requireNonNull(e.getCause());
        } catch (SyncException | IllegalArgumentException e) {
            if (file.started) {
                // Spring would mistake a cause such as "Connection reset" for a departed client, and complete the
                // response.
                throw new IOException("The backup failed, so its download is aborted. The endpoint has the reason");
            }
            head.set(status(e), Map.of("Content-Type", "application/json"));
            body.write(JsonMapper.shared()
                    .writeValueAsBytes(
                            Map.of("outcome", "not-applied", "problems", List.of(String.valueOf(e.getMessage())))));
        }
    }

    private static int status(RuntimeException failure) {
        if (failure instanceof IllegalArgumentException) {
            return HttpStatus.BAD_REQUEST.value();
        }
        return (failure instanceof RejectedException ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE).value();
    }

    /** Sets the head of a successful response at the first write. */
    private static final class FileBody extends OutputStream {

        private final OutputStream body;
        private final Head head;
        private final String name;
        private boolean started;

        FileBody(OutputStream body, Head head, String name) {
            this.body = body;
            this.head = head;
            this.name = name;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!started) {
                started = true;
                head.set(
                        HttpStatus.OK.value(),
                        Map.of(
                                "Content-Type", "application/octet-stream",
                                "Content-Disposition", "attachment; filename=\"" + name + "\"",
                                "Cache-Control", "no-store"));
            }
            body.write(bytes, offset, length);
        }
    }
}
